#include "labs/analysis/fuzz/scenarios.h"
#include "mechanisms/core/local_store/engine/settings.h"

namespace catalog {

check::ScenarioGenerator single_leader_scenario, dynamo_scenario, multi_leader_scenario,
    storage_engine_scenario, local_quorums_scenario;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "single-leader",
                     .draw = single_leader_scenario,
                     .flaws = flaws_of({"replica", "monitor"})});
  std::vector<std::string> dynamo_flaws = flaws_of({"dynamo"}), engine_flaws;
  for (const core::Setting& flaw : storage::Flaws::kDeclared) engine_flaws.emplace_back(flaw.name);
  const std::vector<std::string> region_flaws{"count_remote_as_local", "ring_ignores_zones"};
  for (const std::string& flaw : region_flaws) std::erase(dynamo_flaws, flaw);
  targets.push_back({.name = "dynamo", .draw = dynamo_scenario, .flaws = dynamo_flaws});
  targets.push_back(
      {.name = "local-quorums", .draw = local_quorums_scenario, .flaws = region_flaws});
  targets.push_back(
      {.name = "storage-engine", .draw = storage_engine_scenario, .flaws = engine_flaws});
  targets.push_back(
      {.name = "multi-leader", .draw = multi_leader_scenario, .flaws = flaws_of({"multi-leader"})});
}

}  // namespace catalog
