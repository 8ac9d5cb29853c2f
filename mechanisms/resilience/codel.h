// CoDel: uses sojourn time to distinguish a standing queue from one that is absorbing a burst.
// Nichols and Jacobson, Controlling Delay (ACM Queue 2012), Appendix; RFC 8289, section 5.
//
// Guarantees
//   1. Nothing is dropped unless the delay has been at least `target` for a whole `interval`.
//   2. While that lasts, the nth drop is followed by a gap of interval / sqrt(n): the square-root
//      law.
//   3. A delay below `target` stops dropping immediately. If the queue builds up again soon,
//      dropping resumes near the old rate.
#pragma once
#include <cmath>
#include <cstdint>

#include "mechanisms/core/time.h"

namespace resilience {

class CoDel {
 public:
  CoDel(core::Duration target, core::Duration interval) : target_(target), interval_(interval) {}

  // Call for each dequeued item, with its delay and whether it was the last. Returns true to drop
  // it and take the next.
  bool should_drop(core::Time now, core::Duration delay, bool last) {
    const bool standing_queue = is_standing_queue(now, delay, last);
    if (dropping_) {
      dropping_ = standing_queue;
      if (!standing_queue || now < next_) return false;
      ++count_;
      next_ = control_law(next_);
      return true;
    }
    if (!standing_queue) return false;
    dropping_ = true;
    // Section 5.5: within 16 intervals, the rate that last controlled the queue is a better start
    // than the slowest rate.
    const std::uint32_t recent = count_ - last_count_;
    count_ = recent > 1 && now - next_ < 16 * interval_ ? recent : 1;
    last_count_ = count_;
    next_ = control_law(now);
    return true;
  }
  bool dropping() const { return dropping_; }

  friend bool operator==(const CoDel&, const CoDel&) = default;

 private:
  bool is_standing_queue(core::Time now, core::Duration delay, bool last) {
    // The last item always passes, however late: an empty queue is not a standing queue.
    if (delay < target_ || last) {
      above_ = false;
      return false;
    }
    if (!above_) {
      above_ = true;
      stands_at_ = now + interval_;
      return false;
    }
    return now >= stands_at_;
  }
  core::Time control_law(core::Time from) const {
    return from +
           core::Duration(static_cast<core::Duration::rep>(static_cast<double>(interval_.count()) /
                                                           std::sqrt(static_cast<double>(count_))));
  }

  core::Duration target_, interval_;
  bool above_ = false;  // The delay has exceeded the target since one interval before stands_at_.
  core::Time stands_at_{};
  bool dropping_ = false;
  core::Time next_{};  // Drop.
  // The current drop count, and its value when dropping last started.
  std::uint32_t count_ = 0, last_count_ = 0;
};

}  // namespace resilience
