#include "labs/analysis/fuzz/scenarios.h"

namespace catalog {

check::ScenarioGenerator path_scenario, gateway_scenario, releases_scenario;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "path",
                     .draw = path_scenario,
                     .flaws = {"leak_limit", "unlimited_ejection", "half_open_unlimited",
                               "count_rejections", "retry_without_budget", "forget_in_flight"}});
  targets.push_back({.name = "gateway",
                     .draw = gateway_scenario,
                     .flaws = {"cache_across_users", "shadow_writes"}});
  targets.push_back({.name = "releases", .draw = releases_scenario, .flaws = {"skip_readiness"}});
}

}  // namespace catalog
