// Gossiping nodes under every fault: no rumor is forgotten or confused with another, and after
// healing all nodes go quiet.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

check::Scenario gossip_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Scenario draw;
  const core::Duration interval = pick_random(rng, {20ms, 100ms, 500ms});
  world::Group nodes{
      "nodes", require_kind("gossip"), pick_random<std::size_t>(rng, {2, 3, 5, 8}), {}, {}};
  nodes.settings = {
      {"spread", pick_random(rng, {"rumors", "rumors", "anti_entropy", "flood"})},
      {"exchange", pick_random(rng, {"push", "pull", "push_pull"})},
      {"interval", core::text(interval)},
      {"fanout", pick_random(rng, {"1", "1", "3"})},
      {"stop_after", pick_random(rng, {"1", "2", "4"})},
      {"stop_rule", pick_random(rng, {"counter", "coin"})},
      {"feedback", pick_random(rng, {"on", "on", "off"})},
      {"backup", pick_random(rng, {"0", "5"})},
      {"update_interval", core::text(scale_duration(interval, pick_random(rng, {100.0, 400.0})))}};
  for (const auto& flaw : flaws) nodes.settings.emplace_back("flaw." + flaw, "on");
  draw.system.groups = {nodes};
  draw.system.link.delay = scale_duration(interval, pick_random(rng, {0.01, 0.1, 0.5}));
  draw.system.link.jitter = scale_duration(interval, pick_random(rng, {0.0, 0.1, 1.0}));
  if (rng.chance(0.3))
    draw.system.machine.sync = scale_duration(interval, pick_random(rng, {0.01, 0.2}));
  draw.faults = faults_not_targeting_leader(interval * 2);
  draw.gap = scale_duration(interval, pick_random(rng, {2.0, 10.0}));
  draw.undo = scale_duration(draw.gap, pick_random(rng, {0.3, 1.0, 2.0}));
  draw.safety = interval * 100;
  draw.converge = interval * 200;
  draw.promises = {};
  draw.unserved = {"spreading"};
  return draw;
}

}  // namespace catalog
