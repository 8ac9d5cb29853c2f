#include "labs/analysis/fuzz/scenarios.h"

namespace catalog {

check::ScenarioGenerator coordination_scenario, election_scenario, lease_election_scenario;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "coordination",
                     .draw = coordination_scenario,
                     .flaws = own_flaws_of({"coordination"}, "raft")});
  targets.push_back(
      {.name = "election", .draw = election_scenario, .flaws = flaws_of({"elector"})});
  targets.push_back({.name = "lease-election",
                     .draw = lease_election_scenario,
                     .flaws = flaws_of({"lease-elector"})});
}

}  // namespace catalog
