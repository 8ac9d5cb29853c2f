#include "labs/analysis/fuzz/scenarios.h"

namespace catalog {

check::ScenarioGenerator streams_scenario;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "streams",
                     .draw = streams_scenario,
                     .flaws = flaws_of({"stream-worker", "stream-job"})});
}

}  // namespace catalog
