// A range of time cut into equal parts, such as the pixel columns of a plot.
#pragma once
#include <cstddef>
#include <cstdint>

#include "mechanisms/core/time.h"

namespace timeline {

class TimeBuckets {
 public:
  // An empty range has empty parts.
  TimeBuckets(core::Time from, core::Time to, std::size_t count)
      : from_(static_cast<std::uint64_t>(from.time_since_epoch().count())),
        span_(to > from ? static_cast<std::uint64_t>(to.time_since_epoch().count()) - from_ : 0),
        count_(count == 0 ? 1 : count) {}

  // The start of part i; for i equal to the count, the end of the last part. Uses unsigned
  // arithmetic, so that the full time range does not overflow.
  std::int64_t begin(std::size_t i) const {
    return static_cast<std::int64_t>(from_ + span_ / count_ * i + span_ % count_ * i / count_);
  }

 private:
  std::uint64_t from_, span_, count_;
};

}  // namespace timeline
