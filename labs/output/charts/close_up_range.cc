#include "labs/output/charts/close_up_range.h"

#include <algorithm>

namespace charts {

TimeRange close_up_range(const timeline::Timeline& line, core::Time around, std::size_t events) {
  constexpr core::Duration kMin = std::chrono::milliseconds(1), kMax = std::chrono::seconds(2);
  const std::size_t now = line.first_row_after(around),
                    first = now - std::min(now, std::max<std::size_t>(events / 4, 1));
  const core::Duration since =
      first < line.rows() ? around - line.recording().at(first).event.at : kMin;
  core::Duration before = std::clamp(since, kMin, kMax);
  if (const std::size_t last = now + 4 * events; last < line.rows())
    before = std::clamp((line.recording().at(last).event.at - around) / 3, kMin, before);
  const core::Time from = std::max(core::kStart, around - before);
  return {from, from + before * 4};
}

}  // namespace charts
