// A node's own clock: the world's time, skewed, drifting, jumping.
#pragma once
#include <cstdint>

#include "mechanisms/core/time.h"

namespace world {

class NodeClock {
 public:
  core::Time read(core::Time world) const { return local_ + apply_drift(world - world_); }

  // Sets the clock's current offset from world time.
  void set_skew(core::Time world, core::Duration skew) {
    ++times_set_;
    world_ = world;
    local_ = world + skew;
  }
  core::Duration skew(core::Time world) const { return read(world) - world; }
  void jump(core::Time world, core::Duration by) { rebase(world, by); }
  void set_drift(core::Time world, std::int64_t parts_per_million) {
    rebase(world, {});
    ppm_ = parts_per_million;
  }
  std::int64_t drift_ppm() const { return ppm_; }
  // The clock runs steadily as long as this is unchanged.
  std::uint64_t adjustment_count() const { return times_set_; }

  // The world time it takes this clock to advance by `local`, rounded up regardless of the clock's
  // phase. If a timer fired a nanosecond early, its owner would set it again for the remainder,
  // which is zero in world time, and loop forever.
  core::Duration to_world_duration(core::Duration local) const {
    if (ppm_ == 0 || local.count() == 0) return local;
    return core::Duration(mul_div(local.count() + 1, kMillion, kMillion + ppm_) + 1);
  }

 private:
  static constexpr std::int64_t kMillion = 1'000'000;

  // a * b / c without overflow, for b and c up to a few million.
  static std::int64_t mul_div(std::int64_t a, std::int64_t b, std::int64_t c) {
    return a / c * b + a % c * b / c;
  }
  core::Duration apply_drift(core::Duration world) const {
    if (ppm_ == 0) return world;
    return world + core::Duration(mul_div(world.count(), ppm_, kMillion));
  }
  void rebase(core::Time world, core::Duration by) {
    ++times_set_;
    local_ = read(world) + by;
    world_ = world;
  }

  core::Time world_{};    // A point in world time ...
  core::Time local_{};    // ... and the clock's reading then.
  std::int64_t ppm_ = 0;  // Since then it gains this many microseconds a second. Above -1,000,000.
  std::uint64_t times_set_ = 0;
};

}  // namespace world
