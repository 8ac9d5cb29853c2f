#include "labs/analysis/fuzz/draws.h"

namespace catalog {

check::DrawFunction draw_cache;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "cache", .draw = draw_cache, .flaws = own_flaws_of({"cache"})});
}

}  // namespace catalog
