// Automatically slows playback during decisive moments, and says why. Durations are in viewing
// time, not run time: long enough to see the moment, and never twice within a few seconds.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "labs/output/charts/turning_points.h"

namespace window {

// A moment that is always worth slowing down for, even right after another: what a step waits for,
// or a broken promise.
struct SlowMotionCue {
  core::Time at{};
  core::Duration lead{};              // Time slows down this long before it.
  std::string before, after;          // What the stage says until then, and from then on.
  core::NodeId node = core::kNobody;  // Where it happens, if at one node.
};

// The moment that time is slow for.
struct MomentCaption {
  std::string words;                  // Empty: there is none.
  core::NodeId node = core::kNobody;  // Where it happens, if at one node.
};

class SlowMotion {
 public:
  static constexpr double kSpeed = 1.0 / 20;  // Relative to real time.
  // Lead time before the moment.
  static constexpr core::Duration kBefore = std::chrono::milliseconds(25);

  bool allowed = false;

  // Call after `seconds` of viewing at the user's speed, when playback is about to reach `until`.
  // Returns the moment that triggers slow motion, if any.
  std::optional<core::Time> find_trigger(const charts::TurningPoints& moments, core::Time until,
                                         double chosen, double seconds);
  // The run is about to be shown up to `until`. Returns the time to show it from if a cue starts
  // slow motion.
  std::optional<core::Time> consume_cue(const std::vector<SlowMotionCue>& cues, core::Time until,
                                        double chosen);
  bool is_active() const { return left_ > 0; }
  // "1/20 speed · election in term 5"; empty when off.
  std::string status_text(core::Time at) const;
  std::string caption(core::Time at) const;  // The same without the speed.
  core::NodeId node() const { return !is_active() ? core::kNobody : cue_ ? cue_->node : where_; }
  core::Time last_cue_time() const { return cued_; }  // Cues up to here are not taken again.
  // Call after a seek or a command: moments after `at` can trigger slow motion again.
  void rearm_from(core::Time at);

 private:
  bool applies_at_speed(double chosen) const;

  core::Time scanned_until_{};        // Moments up to here were shown or skipped.
  core::Time begun_{}, cued_{};       // The last rearm_from(), and the last cue since then.
  std::optional<SlowMotionCue> cue_;  // Why time is slow now. It takes precedence over `why_`.
  std::string why_;
  core::NodeId where_ = core::kNobody;
  // Viewing seconds: slow time left, slow time spent, cool-down left.
  double left_ = 0, spent_ = 0, rest_ = 0;
};

}  // namespace window
