// Measures how fast a simulation can go. That shows only while it works without a break.
#pragma once
#include <chrono>
#include <optional>

#include "mechanisms/core/time.h"

namespace session {

class TopSpeedMeter {
 public:
  using WallTime = std::chrono::steady_clock::time_point;

  // Simulated seconds per real second. It changes once a second, so that it can be read.
  std::optional<double> update(WallTime wall, core::Time simulated, bool is_behind) {
    const bool is_continuous = is_behind && was_behind_;
    was_behind_ = is_behind;
    const std::chrono::duration<double> passed = wall - wall_;
    if (is_continuous && passed < std::chrono::seconds(1)) return speed_;
    speed_.reset();
    if (is_continuous) speed_ = (simulated - simulated_) / passed;
    wall_ = wall;
    simulated_ = simulated;
    return speed_;
  }

 private:
  bool was_behind_ = false;
  WallTime wall_{};  // When this second began.
  core::Time simulated_{};
  std::optional<double> speed_;
};

}  // namespace session
