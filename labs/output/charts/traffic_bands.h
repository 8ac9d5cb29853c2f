// How many messages each node sent and received per time slice, and how many failed. Used when
// there are too many to draw.
#pragma once
#include <cstdint>
#include <map>
#include <vector>

#include "labs/engine/timeline/timeline.h"
#include "labs/output/charts/axis.h"

namespace charts {

struct TrafficSlice {
  struct Count {
    // Failed: lost in transit, or a reply that reports a failure.
    std::uint64_t all = 0, failed = 0;
  };
  core::Time from{}, to{};
  std::vector<Count> nodes;  // By id - 1.
};

// Caches the counts. Slices are aligned to round times, so they stay stable as a run grows or is
// scrolled.
class TrafficBands {
 public:
  // The slices that cover the visible range, each at least the given length. Valid until the next
  // call.
  const std::vector<const TrafficSlice*>& slices(const timeline::Timeline& line,
                                                 const TimeRange& shown, core::Duration least);
  std::size_t slices_built() const { return counted_; }  // So far, for tests.

 private:
  TrafficSlice build_slice(const timeline::Timeline& line, core::Time from);

  std::uint64_t line_ = 0;
  core::Duration length_{};
  std::map<std::int64_t, TrafficSlice> cache_;  // By number, from the start of the run.
  std::vector<const TrafficSlice*> visible_;
  std::size_t counted_ = 0;
};

}  // namespace charts
