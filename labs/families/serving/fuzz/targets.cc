#include "labs/analysis/fuzz/draws.h"

namespace catalog {

check::DrawFunction draw_path;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "path", .draw = draw_path, .flaws = flaws_of({"proxy", "service"})});
}

}  // namespace catalog
