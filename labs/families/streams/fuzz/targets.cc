#include "labs/analysis/fuzz/scenarios.h"

namespace catalog {

check::ScenarioGenerator streams_scenario, sampling_scenario;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "streams",
                     .draw = streams_scenario,
                     .flaws = flaws_of({"stream-worker", "stream-job"})});
  targets.push_back(
      {.name = "sampling", .draw = sampling_scenario, .flaws = flaws_of({"trace-collector"})});
}

}  // namespace catalog
