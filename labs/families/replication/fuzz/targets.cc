#include "labs/analysis/fuzz/draws.h"

namespace catalog {

check::DrawFunction draw_single_leader, draw_dynamo;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "single-leader", .draw = draw_single_leader, .flaws = flaws_of({"replica", "monitor"})});
  targets.push_back({.name = "dynamo", .draw = draw_dynamo, .flaws = flaws_of({"dynamo"})});
}

}  // namespace catalog
