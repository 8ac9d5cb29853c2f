// A sum over a sliding time window, kept as a ring of ten partial sums. resilience4j calls this a
// time-based sliding window (CircuitBreaker, "Time-based sliding window"), and Finagle a windowed
// adder. Memory and time are constant, because an expired slice is subtracted from the total as a
// whole.
//
// Guarantees
//   1. total() includes everything from the last nine tenths of the window, and nothing older than
//      the window.
//   2. Nothing is lost if the clock jumps back: additions then go to the newest slice.
#pragma once
#include <algorithm>
#include <array>
#include <cstdint>

#include "mechanisms/core/time.h"

namespace resilience {

// Tally: a zero-initialized value with += and -=.
template <class Tally>
class SlidingSum {
 public:
  static constexpr int kSlices = 10;

  explicit SlidingSum(core::Duration window)
      : slice_(std::max(window / kSlices, core::Duration(1))) {}

  void add(core::Time now, const Tally& more) {
    advance(now);
    slices_[newest_] += more;
    total_ += more;
  }
  const Tally& total(core::Time now) {
    advance(now);
    return total_;
  }
  void clear() {
    slices_ = {};
    total_ = {};
  }

  friend bool operator==(const SlidingSum&, const SlidingSum&) = default;

 private:
  void advance(core::Time now) {
    if (now < begins_ + slice_) return;
    const std::int64_t behind = (now - begins_) / slice_;
    begins_ += behind * slice_;
    for (std::int64_t i = 0; i < std::min<std::int64_t>(behind, kSlices); ++i) {
      newest_ = (newest_ + 1) % kSlices;
      total_ -= slices_[newest_];
      slices_[newest_] = {};
    }
  }

  core::Duration slice_;
  core::Time begins_{};  // The start of the newest slice.
  std::size_t newest_ = 0;
  std::array<Tally, kSlices> slices_{};
  Tally total_{};  // The sum of all slices.
};

}  // namespace resilience
