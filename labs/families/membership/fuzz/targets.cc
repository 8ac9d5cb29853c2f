#include "labs/analysis/fuzz/scenarios.h"

namespace catalog {

check::ScenarioGenerator membership_scenario, gossip_scenario, discovery_scenario,
    steering_scenario;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back(
      {.name = "membership", .draw = membership_scenario, .flaws = flaws_of({"member"})});
  targets.push_back({.name = "gossip", .draw = gossip_scenario, .flaws = flaws_of({"gossip"})});
  targets.push_back({.name = "discovery",
                     .draw = discovery_scenario,
                     .flaws = {"never_expire", "ignore_health"}});
  targets.push_back({.name = "steering",
                     .draw = steering_scenario,
                     .flaws = {"weights_only_by_weight", "fall_back_abroad"}});
}

}  // namespace catalog
