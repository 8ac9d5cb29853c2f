// The stores' own scenarios, on a storage engine that takes a checkpoint every few writes.
#include "labs/analysis/fuzz/scenarios.h"

namespace catalog {

check::ScenarioGenerator single_leader_scenario, dynamo_scenario;

check::Scenario storage_engine_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  // A primary's log repairs its engine, so only the leaderless store has the engine's flaws.
  check::Scenario draw =
      rng.chance(0.7) ? dynamo_scenario(rng, flaws) : single_leader_scenario(rng, {});
  world::SettingValues& settings = draw.system.groups[0].settings;
  settings.insert(settings.end(), {{"storage.engine", pick_random(rng, {"btree", "lsm"})},
                                   {"storage.log_size", pick_random(rng, {"100", "400"})},
                                   {"storage.cache", pick_random(rng, {"0", "8"})},
                                   {"storage.filter",
                                    pick_random(rng, {"none", "bloom", "counting", "quotient"})}});
  draw.system.machine.page_read = std::chrono::microseconds(pick_random(rng, {0, 20}));
  draw.faults.insert(draw.faults.end(), 4, {"disk $ torn", "restart all"});
  draw.faults.push_back({"set $ storage.engine=map", "set $ storage.engine=btree"});
  draw.faults.push_back({"set $ storage.engine=lsm", ""});
  return draw;
}

}  // namespace catalog
