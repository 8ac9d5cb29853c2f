#include "labs/analysis/fuzz/scenarios.h"

namespace catalog {

check::ScenarioGenerator board_scenario, ntp_scenario;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "board", .draw = board_scenario, .flaws = flaws_of({"board"})});
  targets.push_back({.name = "ntp", .draw = ntp_scenario, .flaws = flaws_of({"ntp"})});
}

}  // namespace catalog
