#include "labs/output/charts/close_up.h"

#include <algorithm>

namespace charts {

Stretch close_up(const timeline::Timeline& line, core::Time around, std::size_t events) {
  constexpr core::Duration kLeast = std::chrono::milliseconds(1), kMost = std::chrono::seconds(2);
  const std::size_t now = line.row_at(around), first = now - std::min(now, std::max<std::size_t>(events / 4, 1));
  const core::Duration since = first < line.rows() ? around - line.recording().at(first).event.at : kLeast;
  const core::Duration before = std::clamp(since, kLeast, kMost);
  const core::Time from = std::max(core::kStart, around - before);
  return {from, from + before * 4};
}

}  // namespace charts
