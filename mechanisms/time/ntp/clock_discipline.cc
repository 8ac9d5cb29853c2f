#include "mechanisms/time/ntp/clock_discipline.h"

#include <algorithm>

#include "mechanisms/time/ntp/clock_filter.h"

namespace ntp {
namespace {

// A new interval has a weight of one quarter: AVG in section 11.3.
constexpr std::int64_t kAverage = 4;

}  // namespace

core::Duration ClockDiscipline::slewed_offset(core::Time local_time) const {
  // No slewing happens while the clock is behind after a backward jump.
  const core::Duration most = scale_ppb(std::max(local_time - since_, core::Duration{}), slew_ppb_);
  return std::clamp(left_, -most, most);
}

core::Duration ClockDiscipline::correction(core::Time local_time) const {
  return correction_ + scale_ppb(local_time - since_, drift_ppb_) + slewed_offset(local_time);
}

void ClockDiscipline::rebase(core::Time local_time, core::Duration goal) {
  correction_ = correction(local_time);
  left_ = goal - correction_;
  since_ = local_time;
}

bool ClockDiscipline::update(core::Time local_time, core::Duration offset,
                             const ClientSettings& settings) {
  learned_ = false;
  rebase(local_time, offset);
  const bool step = std::chrono::abs(left_) > settings.step_threshold;
  if (step) {
    correction_ = offset;
    left_ = {};
    reference_.reset();  // A jump is not drift.
  }
  estimate_drift(local_time, offset, settings);
  slew_ppb_ = std::int64_t{settings.slew_ppm} * 1000;
  return step;
}

void ClockDiscipline::estimate_drift(core::Time local_time, core::Duration offset,
                                     const ClientSettings& settings) {
  if (!reference_) reference_ = OffsetSample{local_time, offset};
  const core::Duration passed = local_time - reference_->own;
  if (!settings.compensate_drift || passed < settings.drift_interval) return;
  const std::int64_t most = std::int64_t{settings.max_drift_ppm} * 1000;
  const double slope = static_cast<double>((offset - reference_->offset).count()) /
                       static_cast<double>(passed.count()) * 1e9;
  const auto observed = static_cast<std::int64_t>(
      std::clamp(slope, -static_cast<double>(most), static_cast<double>(most)));
  drift_ppb_ = knows_drift_ ? drift_ppb_ + (observed - drift_ppb_) / kAverage : observed;
  knows_drift_ = learned_ = true;
  reference_ = OffsetSample{local_time, offset};
}

void ClockDiscipline::reconfigure(core::Time local_time, const ClientSettings& settings) {
  const core::Duration goal = correction(local_time) + remaining_offset(local_time);
  rebase(local_time, goal);
  const std::int64_t most =
      settings.compensate_drift ? std::int64_t{settings.max_drift_ppm} * 1000 : 0;
  drift_ppb_ = std::clamp(drift_ppb_, -most, most);
  slew_ppb_ = std::int64_t{settings.slew_ppm} * 1000;
  reference_.reset();
}

}  // namespace ntp
