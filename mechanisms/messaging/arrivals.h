// Background load that a node generates for itself.
#pragma once
#include "mechanisms/core/step.h"

namespace messaging {

// Sets the timer for the next of `rate` arrivals per second, or cancels it if the rate is nearly 0.
// Gaps vary by half their mean.
template <class TimerKind>
void schedule_arrival(core::Step& step, TimerKind timer_kind, double rate) {
  if (rate < 1e-6) return step.cancel_timer(timer_kind);
  const auto gap = std::chrono::round<core::Duration>(std::chrono::duration<double>(1 / rate));
  step.set_timer(timer_kind, step.rng->between(gap / 2, gap * 3 / 2));
}

}  // namespace messaging
