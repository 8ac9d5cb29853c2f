// What the two trees have in common. Each is opened from a manifest's levels, and has
//
//   Value get(TreeContext&, key)
//   void write(TreeContext&, Row)              in memory only
//   void checkpoint(TreeContext&, Step&)       commits all writes to files
//   void rebuild_filters(const TreeContext&)
//   KeyValues scan(const Pager&)
//   std::vector<LevelSummary> summarize(const Pager&)
#pragma once
#include "mechanisms/core/local_store/engine/key_filter.h"
#include "mechanisms/core/local_store/engine/pager.h"

namespace storage {

struct TreeContext {
  Pager pager;
  Settings settings{};
  Flaws flaws{};
  FilterStats filter_stats{};
  friend bool operator==(const TreeContext&, const TreeContext&) = default;
};

}  // namespace storage
