// Running totals, and what they were at earlier ticks. The difference between two readings describes
// the stretch between them. In a long run, the older ticks are thinned out evenly.
#pragma once
#include <cmath>
#include <cstdint>
#include <vector>

#include "labs/engine/outcome/account.h"

namespace outcome {

// Later times are cut to this, so that sums of a few times cannot overflow.
inline constexpr core::Time kEndOfTime{core::Duration(std::int64_t{1} << 60)};

inline core::Time floor_to(core::Time at, core::Duration unit) {
  return at - at.time_since_epoch() % unit;
}

// A count from a file, as one that can be added up.
inline double bounded_count(double count) { return std::abs(count) <= 1e9 ? count : 0; }

class Totals {
 public:
  // All columns at one moment. Valid until the totals change.
  class Reading {
   public:
    double operator[](std::size_t column) const;
    std::uint64_t count(std::size_t column) const;
    // 0 if it has decreased.
    std::uint64_t count_since(const Reading& earlier, std::size_t column) const;

   private:
    friend class Totals;
    const std::vector<double>*before_ = nullptr, *after_ = nullptr;
    double fraction_ = 0;
  };

  // Returns the first. They have been 0 so far.
  std::size_t add_columns(std::size_t count);
  double& operator[](std::size_t column) { return current_[column]; }
  double operator[](std::size_t column) const { return current_[column]; }

  // Keeps the current values as those of this tick, which is later than all others.
  void save(core::Time tick);
  core::Time last_tick() const { return saved_.back().at; }
  // `now` is the time of the current values.
  Reading read(core::Time at, core::Time now) const;
  std::size_t memory_usage() const;

 private:
  struct Snapshot {
    core::Time at{};
    std::vector<double> values{};
  };

  void thin_out();

  std::vector<double> current_;
  std::vector<Snapshot> saved_{Snapshot{}};  // The first is that of the start.
  core::Duration old_spacing_ = kTick;       // Between the older snapshots.
};

}  // namespace outcome
