#include "labs/analysis/fuzz/scenarios.h"

namespace catalog {

check::ScenarioGenerator tls_scenario, mesh_scenario;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "tls", .draw = tls_scenario, .flaws = flaws_of({"ca"})});
  targets.push_back({.name = "mesh", .draw = mesh_scenario, .flaws = {"forget_in_flight"}});
}

}  // namespace catalog
