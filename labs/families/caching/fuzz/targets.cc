#include "labs/analysis/fuzz/scenarios.h"

namespace catalog {

check::ScenarioGenerator cache_scenario;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "cache", .draw = cache_scenario, .flaws = own_flaws_of({"cache"})});
}

}  // namespace catalog
