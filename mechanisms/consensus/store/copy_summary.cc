#include "mechanisms/consensus/store/copy_summary.h"

#include <algorithm>

namespace consensus {

void CopySummary::update(const Entry& entry) {
  auto at = std::ranges::lower_bound(entries_, entry.range, {}, &Entry::range);
  const bool is_new = at == entries_.end() || at->range != entry.range;
  if (is_new) at = entries_.insert(at, Entry{});
  else if (*at == entry) return;
  ++changes_;
  if (is_new || at->leader != entry.leader || at->epoch != entry.epoch) ++route_changes_;
  keys_ = keys_ - at->keys + entry.keys;
  *at = entry;
}

void CopySummary::erase(RangeId range) {
  const auto at = std::ranges::find(entries_, range, &Entry::range);
  if (at == entries_.end()) return;
  ++changes_;
  ++route_changes_;
  keys_ -= at->keys;
  entries_.erase(at);
}

std::vector<core::ShardCopy> CopySummary::placement() const {
  std::vector<core::ShardCopy> shown(std::min(entries_.size(), core::ShardCopy::kMaxShown));
  for (std::size_t i = 0; i < shown.size(); ++i) {
    shown[i].id = entries_[i].range;
    shown[i].role = entries_[i].role;
    shown[i].load = entries_[i].load;
  }
  return shown;
}

}  // namespace consensus
