#include "labs/analysis/fuzz/scenarios.h"

namespace catalog {

check::ScenarioGenerator tokens_scenario, encryption_scenario;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back(
      {.name = "tokens", .draw = tokens_scenario, .flaws = flaws_of({"auth-server"})});
  targets.push_back({.name = "encryption",
                     .draw = encryption_scenario,
                     .flaws = {"save_plain_keys", "destroy_at_once"}});
}

}  // namespace catalog
