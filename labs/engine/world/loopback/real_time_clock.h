// The time of a loopback world: wall time, less the stalls of the machine that hosts it.
//
// All nodes share one thread and one disk. If the process gets no CPU for half a second, or the disk
// is busy with another program, every timeout of every node would end at once. Nobody injected that
// fault, and separate machines would not have it, so the clock stands still instead. The nodes' own
// work does count, because the clock is advanced after each piece of it.
#pragma once
#include <algorithm>
#include <chrono>

#include "mechanisms/core/time.h"

namespace world {

// What takes longer than this is a stall, and counts as if it had taken this long. The defaults are
// far above what a healthy machine needs, and far below the timeouts that detect failures.
struct StallLimits {
  core::Duration work = std::chrono::milliseconds(20);  // One event, or one read from a socket.
  core::Duration sync = std::chrono::milliseconds(20);  // One write to a disk file.
};

class RealTimeClock {
 public:
  using WallTime = std::chrono::steady_clock::time_point;

  explicit RealTimeClock(core::Duration longest_work) : longest_work_(longest_work) {}

  // Goes on from `now`. The wall time since the last advance was a pause, and is not a stall.
  void resume(core::Time now, WallTime wall) {
    now_ = now;
    wall_ = wall;
  }

  // Announces that the thread sleeps until `wake` at the latest, and returns that as a wall time.
  WallTime plan_sleep(core::Time wake) {
    planned_sleep_ = std::max(wake - now_, core::Duration{});
    return wall_ + planned_sleep_;
  }

  // Moves on to the wall time `wall`, but not past `latest`, and never backwards.
  void advance(WallTime wall, core::Time latest = core::Time::max()) {
    const core::Duration elapsed = wall - wall_;
    const core::Duration room = std::max(latest, now_) - now_;
    const core::Duration counted = std::min({elapsed, planned_sleep_ + longest_work_, room});
    now_ += counted;
    stalled_ += elapsed - counted;
    wall_ = wall;
    planned_sleep_ = {};
  }

  core::Time now() const { return now_; }
  core::Duration stalled() const { return stalled_; }

 private:
  core::Duration longest_work_;
  core::Time now_{};
  WallTime wall_{};                 // The wall time at which it was `now_`.
  core::Duration planned_sleep_{};  // Applies to the next advance only.
  core::Duration stalled_{};        // All the wall time that was left out.
};

}  // namespace world
