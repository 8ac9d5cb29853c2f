#include "labs/analysis/fuzz/draws.h"

namespace catalog {

check::DrawFunction draw_shards, draw_ranges;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "shards", .draw = draw_shards, .flaws = own_flaws_of({"shard", "placement"})});
  targets.push_back(
      {.name = "ranges", .draw = draw_ranges, .flaws = {"split_keeps_keys", "split_forgets_sessions", "merge_without_freeze"}});
}

}  // namespace catalog
