#include "labs/analysis/fuzz/scenarios.h"

namespace catalog {

check::ScenarioGenerator path_scenario;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back(
      {.name = "path", .draw = path_scenario, .flaws = flaws_of({"proxy", "service"})});
}

}  // namespace catalog
