#include "app/window/shell/slow_motion.h"

#include <algorithm>

namespace window {
namespace {

constexpr double kWatched = 2.5, kMax = 6, kRest = 6;  // Seconds.
// At higher speeds the user does not want to see individual messages; at lower speeds they are
// already visible.
constexpr double kFastestSlowed = 10, kSlowestSlowed = 0.1;

}  // namespace

bool SlowMotion::applies_at_speed(double chosen) const {
  return allowed && chosen <= kFastestSlowed && chosen > kSlowestSlowed;
}

std::optional<core::Time> SlowMotion::consume_cue(const std::vector<SlowMotionCue>& cues,
                                                  core::Time until, double chosen) {
  if (!applies_at_speed(chosen)) return {};
  const SlowMotionCue* next = nullptr;
  for (const SlowMotionCue& cue : cues)
    if (cue.at > cued_ && cue.at - cue.lead <= until &&
        (next == nullptr || cue.at - cue.lead < next->at - next->lead))
      next = &cue;
  if (next == nullptr) return {};
  const bool was_on = is_active();
  cue_ = *next;
  cued_ = next->at;
  left_ = kWatched;
  spent_ = rest_ = 0;
  if (was_on) return {};
  return std::max(begun_, next->at - next->lead);
}

std::optional<core::Time> SlowMotion::find_trigger(const charts::TurningPoints& moments,
                                                   core::Time until, double chosen,
                                                   double seconds) {
  if (!applies_at_speed(chosen)) {
    rearm_from(std::max(scanned_until_, until));
    return {};
  }
  const bool was_on = is_active();
  left_ -= std::min(left_, seconds);
  rest_ -= std::min(rest_, seconds);
  spent_ += seconds;
  if (was_on && !is_active()) {
    rest_ = kRest;
    cue_.reset();
  }
  const charts::TurningPoint* const next = moments.next_between(scanned_until_, until);
  scanned_until_ = std::max(scanned_until_, next != nullptr && rest_ == 0 ? next->at : until);
  if (next == nullptr || rest_ > 0) return {};
  if (!is_active()) spent_ = 0;
  // A moment that follows immediately extends this one, as when an election ends with a leader.
  left_ = std::max(left_, std::min(kWatched, kMax - spent_));
  why_ = next->text;
  where_ = next->node;
  if (was_on) return {};
  return next->at;
}

std::string SlowMotion::status_text(core::Time at) const {
  return is_active() ? "1/20 speed \u00b7 " + caption(at) : "";
}

std::string SlowMotion::caption(core::Time at) const {
  if (!is_active()) return "";
  return !cue_ ? why_ : at < cue_->at ? cue_->before : cue_->after;
}

void SlowMotion::rearm_from(core::Time at) {
  scanned_until_ = begun_ = cued_ = at;
  left_ = rest_ = 0;
  cue_.reset();
}

}  // namespace window
