#include "labs/analysis/fuzz/draws.h"

namespace catalog {

check::DrawFunction draw_streams, draw_sampling;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "streams", .draw = draw_streams, .flaws = flaws_of({"stream-worker", "stream-job"})});
  targets.push_back({.name = "sampling", .draw = draw_sampling, .flaws = flaws_of({"traced-service"})});
}

}  // namespace catalog
