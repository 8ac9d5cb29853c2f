#include "labs/analysis/fuzz/scenarios.h"

namespace catalog {

check::ScenarioGenerator coordination_scenario, local_reads_scenario, election_scenario,
    lease_election_scenario;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  const std::string flaw_of_local_reads = "ignore_seen_index";
  std::vector<std::string> flaws = own_flaws_of({"coordination"}, "raft");
  std::erase(flaws, flaw_of_local_reads);
  targets.push_back({.name = "coordination", .draw = coordination_scenario, .flaws = flaws});
  targets.push_back(
      {.name = "local-reads", .draw = local_reads_scenario, .flaws = {flaw_of_local_reads}});
  targets.push_back(
      {.name = "election", .draw = election_scenario, .flaws = flaws_of({"elector"})});
  targets.push_back({.name = "lease-election",
                     .draw = lease_election_scenario,
                     .flaws = flaws_of({"lease-elector"})});
}

}  // namespace catalog
