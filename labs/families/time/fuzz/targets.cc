#include "labs/analysis/fuzz/draws.h"

namespace catalog {

check::DrawFunction draw_board, draw_ntp;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "board", .draw = draw_board, .flaws = flaws_of({"board"})});
  targets.push_back({.name = "ntp", .draw = draw_ntp, .flaws = flaws_of({"ntp-client"})});
}

}  // namespace catalog
