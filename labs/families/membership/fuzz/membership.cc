// Failure-detecting groups under every fault. Members may suspect live nodes at any time, but their
// views must only move forward, and after healing every member must consider every other alive.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

check::Scenario membership_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Scenario draw;
  const core::Duration interval = pick_random(rng, {50ms, 200ms, 500ms});
  const auto about = [&](std::initializer_list<double> factors) {
    return core::text(scale_duration(interval, pick_random(rng, factors)));
  };
  world::Group members{
      "nodes", require_kind("member"), pick_random<std::size_t>(rng, {2, 3, 4, 5, 8}), {}, {}};
  members.settings = {{"detector", pick_random(rng, {"heartbeat", "phi", "swim", "swim"})},
                      {"interval", core::text(interval)},
                      {"timeout", about({2.0, 5.0})},
                      {"phi.threshold", pick_random(rng, {"3", "8"})},
                      {"phi.min_deviation", about({0.05, 0.3})},
                      {"swim.ping_timeout", about({0.2, 0.4})},
                      {"swim.indirect_probes", pick_random(rng, {"0", "1", "3"})},
                      {"swim.suspicion", pick_random(rng, {"0", "2", "4"})},
                      {"swim.updates", pick_random(rng, {"1", "3", "8"})}};
  for (const char* correction : {"swim.self_awareness", "swim.dogpile", "swim.buddy"})
    members.settings.emplace_back(correction, pick_random(rng, {"on", "off"}));
  for (const auto& flaw : flaws) members.settings.emplace_back("flaw." + flaw, "on");
  draw.system.groups = {members};
  draw.system.link.delay = scale_duration(interval, pick_random(rng, {0.001, 0.02}));
  draw.system.link.jitter = scale_duration(interval, pick_random(rng, {0.0, 0.02}));
  if (rng.chance(0.3))
    draw.system.machine.sync = scale_duration(interval, pick_random(rng, {0.01, 0.2}));
  draw.faults = faults_not_targeting_leader(interval);
  for (const char* fault : {"skew $ +10s", "skew $ -10s"})
    draw.faults.push_back({fault, "skew $ off"});
  draw.faults.push_back({"jump $ -5s", ""});
  draw.gap = scale_duration(interval, pick_random(rng, {0.5, 2.0, 8.0}));
  draw.undo = scale_duration(draw.gap, pick_random(rng, {0.3, 1.0, 3.0}));
  draw.safety = interval * 80;
  draw.converge = interval * 300;
  draw.promises = {};
  draw.unserved = {"alarmed"};
  return draw;
}

}  // namespace catalog
