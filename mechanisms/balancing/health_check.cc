#include "mechanisms/balancing/health_check.h"

#include <algorithm>

namespace balancing {

bool HealthCheck::on_check(core::Time now, bool passed) {
  if (passed == up_) {
    in_a_row_ = 0;
    return false;
  }
  // Keep the count at the threshold during the hold-down, so that the first passed check afterwards
  // brings it up.
  in_a_row_ = std::min(in_a_row_ + 1, up_ ? settings_.fall : settings_.rise);
  if (in_a_row_ < (up_ ? settings_.fall : settings_.rise)) return false;
  if (!up_ && now < since_ + hold_) return false;
  if (up_) {
    const bool forgiven = hold_.count() == 0 || now >= since_ + settings_.hold_down_reset;
    hold_ = std::min(forgiven ? settings_.hold_down : hold_ * 2, settings_.max_hold_down);
  }
  up_ = !up_;
  since_ = now;
  in_a_row_ = 0;
  return true;
}

}  // namespace balancing
