// A collector under every fault: no log line is doubled, no count falls, and no estimate is biased.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {
namespace {

// A background task blocks each service's only worker at the start of every period, so it matters
// when a sampler looks.
check::Scenario collector_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  world::Group services{"services", require_kind("service"), 2, {"collector"}, {}};
  services.settings = {{"workers", "1"},
                       {"time", varying("20us")},
                       {"queue.length", "1000"},
                       {"on.view", "work 10us"},
                       {"on.every-500ms", pick_random(rng, {"work 80ms", "work 300ms"})}};
  world::Group collector{"collector", require_kind("collector"), 1, {}, {}};
  collector.settings = {{"method", pick_random(rng, {"head", "tail", "reservoir"})},
                        {"share", pick_random(rng, {"0.05", "0.5"})},
                        {"reservoir", pick_random(rng, {"5", "50"})},
                        {"scrape_every", "200ms"},
                        {"retention.records", "500"}};
  const world::Group users{"users",
                           require_kind("users"),
                           1,
                           {"services"},
                           {{"rate", pick_random(rng, {"100", "1500"})}}};
  check::Scenario draw =
      make_scenario({services, collector, users}, std::chrono::milliseconds(100), rng, flaws);
  draw.unserved = {"waiting"};
  draw.faults.insert(draw.faults.end(),
                     {{"set collector.method=tail", "set collector.method=reservoir"},
                      {"set services.running=1", "set services.running=0"},
                      {"set services.errors=0.2", "set services.errors=0"}});
  return draw;
}

}  // namespace

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back(
      {.name = "collector", .draw = collector_scenario, .flaws = flaws_of({"collector"})});
}

}  // namespace catalog
