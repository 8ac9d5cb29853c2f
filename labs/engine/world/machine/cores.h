// A first-come, first-served queue in front of equal cores. It keeps no jobs, only the time at which
// each core is free, so the end of a job is known as soon as it arrives (Kiefer and Wolfowitz, On
// the Theory of Queues with Many Servers, 1955).
#pragma once
#include <algorithm>
#include <vector>

#include "mechanisms/core/time.h"

namespace world {

class Cores {
 public:
  // 0: as many as are needed.
  explicit Cores(std::size_t count = 0) : free_at_(count, core::kStart) {}

  core::Time next_free() const { return free_at_.empty() ? core::kStart : free_at_.front(); }

  // Returns when a job ends that could begin at `ready`.
  core::Time occupy(core::Time ready, core::Duration length) {
    if (free_at_.empty()) return ready + length;
    const core::Time end = std::max(ready, free_at_.front()) + length;
    std::size_t hole = 0;
    for (std::size_t child = 1; child < free_at_.size(); child = 2 * hole + 1) {
      if (child + 1 < free_at_.size() && free_at_[child + 1] < free_at_[child]) ++child;
      if (free_at_[child] >= end) break;
      free_at_[hole] = free_at_[child];
      hole = child;
    }
    return free_at_[hole] = end;
  }

  // Of all jobs together.
  core::Duration time_left(core::Time now) const {
    core::Duration left{};
    for (const core::Time free_at : free_at_) left += std::max(free_at, now) - now;
    return left;
  }

 private:
  std::vector<core::Time> free_at_;  // A heap, with the earliest in front.
};

}  // namespace world
