// A stream job under every fault, while it is rescaled and changed: its results are those of a
// single machine.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {

check::Scenario streams_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  world::Group workers{"workers",
                       require_kind("stream-worker"),
                       pick_random<std::size_t>(rng, {3, 4}),
                       {"sources"},
                       {}};
  workers.settings = {{"time", pick_random(rng, {"1ms", "10us"})}};
  world::Group sources{"sources",
                       require_kind("stream-source"),
                       pick_random<std::size_t>(rng, {1, 2, 2, 3}),
                       {},
                       {}};
  sources.settings = {{"rate", pick_random(rng, {"40", "200"})},
                      {"keys", pick_random(rng, {"2", "7"})},
                      {"delayed", pick_random(rng, {"0", "0.3"})},
                      {"delay", "200ms"}};
  world::Group job{"job", require_kind("stream-job"), 1, {"workers"}, {}};
  job.settings = {{"window", pick_random(rng, {"tumbling", "sliding", "session"})},
                  {"size", "200ms"},
                  {"slide", pick_random(rng, {"70ms", "300ms"})},
                  {"join", pick_random(rng, {"off", "off", "on"})},
                  {"min_amount", pick_random(rng, {"1", "30"})},
                  {"multiply", "3"},
                  {"buffer", pick_random(rng, {"20", "100"})},
                  {"checkpoint_every", pick_random(rng, {"50ms", "200ms"})},
                  {"timeout", "300ms"}};
  check::Scenario draw =
      make_scenario({workers, sources, job}, std::chrono::milliseconds(200), rng, flaws);
  draw.unserved = {"recovering", "lagging"};
  for (const std::string node : {"sources-1", "job-1"})
    draw.faults.insert(draw.faults.end(), {{"crash " + node, "restart all"},
                                           {"disk " + node + " torn", "restart all"},
                                           {"pause " + node, "resume all"},
                                           {"skew " + node + " +300ms", "skew all off"}});
  draw.faults.insert(draw.faults.end(), {{"set job.parallelism=3", ""},
                                         {"set job.parallelism=1", "set job.parallelism=2"},
                                         {"set job.tolerance=0s", "set job.tolerance=300ms"},
                                         {"set job.size=130ms", "set job.gap=20ms"},
                                         {"set job.window=session", "set job.window=sliding"},
                                         {"set sources-1 rate=0", "set sources-1 rate=100"}});
  return draw;
}

}  // namespace catalog
