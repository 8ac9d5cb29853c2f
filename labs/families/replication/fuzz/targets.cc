#include "labs/analysis/fuzz/scenarios.h"

namespace catalog {

check::ScenarioGenerator single_leader_scenario, dynamo_scenario;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "single-leader",
                     .draw = single_leader_scenario,
                     .flaws = flaws_of({"replica", "monitor"})});
  targets.push_back({.name = "dynamo", .draw = dynamo_scenario, .flaws = flaws_of({"dynamo"})});
}

}  // namespace catalog
