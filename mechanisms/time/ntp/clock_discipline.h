// The adjusted clock that a client maintains on top of its local clock: corrected for offset and
// drift, and never set back unless necessary (RFC 5905, section 11.3). The local clock is never
// modified, so samples from before and after a correction remain comparable.
//
// Guarantees
//   1. Between steps it never runs backwards, and its rate is off by at most slew_ppm plus
//      max_drift_ppm.
//   2. An offset above the threshold is corrected at once (a step), a smaller one gradually (a
//      slew).
//
// Not implemented: the phase-locked loop, which suits poll intervals of many minutes, and the
// stepout timer (section 12), which requires a large offset to persist for 300 s. Here the clock
// filter and the majority suppress spikes instead.
#pragma once
#include <cstdint>
#include <optional>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/time.h"
#include "mechanisms/time/ntp/settings.h"

namespace ntp {

class ClockDiscipline {
 public:
  explicit ClockDiscipline(std::int64_t drift_ppb) : drift_ppb_(drift_ppb) {}

  // The adjusted time when the local clock reads `own`.
  core::Time read(core::Time local_time) const { return local_time + correction(local_time); }
  core::Duration correction(core::Time local_time) const;
  // The offset that remains to be slewed.
  core::Duration remaining_offset(core::Time local_time) const {
    return left_ - slewed_offset(local_time);
  }
  // The rate of the drift correction: the negative of the local clock's drift.
  std::int64_t drift_ppb() const { return drift_ppb_; }

  // `offset` is the servers' time minus the local time. Returns whether the adjusted clock was
  // stepped.
  bool update(core::Time local_time, core::Duration offset, const ClientSettings& settings);
  // The settings changed.
  void reconfigure(core::Time local_time, const ClientSettings& settings);
  // Whether the last update improved the drift estimate.
  bool learned_drift() const { return learned_; }
  friend bool operator==(const ClockDiscipline&, const ClockDiscipline&) = default;

 private:
  struct OffsetSample {
    core::Time own{};
    core::Duration offset{};
    friend bool operator==(const OffsetSample&, const OffsetSample&) = default;
  };

  core::Duration slewed_offset(core::Time local_time) const;
  void rebase(core::Time local_time, core::Duration goal);
  void estimate_drift(core::Time local_time, core::Duration offset, const ClientSettings& settings);

  core::Time since_{};  // The local time at which the correction was correction_,
  core::Duration correction_{};
  core::Duration left_{};  // and this much remained to be slewed.
  std::int64_t slew_ppb_ = 0;
  std::int64_t drift_ppb_ = 0;
  bool learned_ = false;
  bool knows_drift_ = false;               // An interval has been measured.
  std::optional<OffsetSample> reference_;  // Drift is measured from here on.
};

}  // namespace ntp
