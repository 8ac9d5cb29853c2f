#include "labs/analysis/fuzz/scenarios.h"
#include "mechanisms/storage/engine/settings.h"

namespace catalog {

check::ScenarioGenerator single_leader_scenario, dynamo_scenario, multi_leader_scenario,
    storage_engine_scenario;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "single-leader",
                     .draw = single_leader_scenario,
                     .flaws = flaws_of({"replica", "monitor"})});
  std::vector<std::string> dynamo_flaws = flaws_of({"dynamo"}), engine_flaws;
  for (const core::Setting& flaw : storage::Flaws::kDeclared)
    std::erase(dynamo_flaws, engine_flaws.emplace_back(flaw.name));
  targets.push_back({.name = "dynamo", .draw = dynamo_scenario, .flaws = dynamo_flaws});
  targets.push_back(
      {.name = "storage-engine", .draw = storage_engine_scenario, .flaws = engine_flaws});
  targets.push_back(
      {.name = "multi-leader", .draw = multi_leader_scenario, .flaws = flaws_of({"multi-leader"})});
}

}  // namespace catalog
