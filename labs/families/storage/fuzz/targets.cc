#include "labs/analysis/fuzz/scenarios.h"

namespace catalog {

check::ScenarioGenerator backup_scenario;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "backup", .draw = backup_scenario, .flaws = own_flaws_of({"backup"})});
}

}  // namespace catalog
