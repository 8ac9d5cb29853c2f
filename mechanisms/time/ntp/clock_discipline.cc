#include "mechanisms/time/ntp/clock_discipline.h"

#include <algorithm>

#include "mechanisms/time/ntp/clock_filter.h"

namespace ntp {
namespace {

// A new interval has a weight of one quarter: AVG in section 11.3.
constexpr std::int64_t kAverage = 4;

}  // namespace

core::Duration ClockDiscipline::slewed_offset(core::Time own) const {
  // No slewing happens while the clock is behind after a backward jump.
  const core::Duration most = scale_ppb(std::max(own - since_, core::Duration{}), slew_ppb_);
  return std::clamp(left_, -most, most);
}

core::Duration ClockDiscipline::correction(core::Time own) const {
  return correction_ + scale_ppb(own - since_, drift_ppb_) + slewed_offset(own);
}

void ClockDiscipline::rebase(core::Time own, core::Duration goal) {
  correction_ = correction(own);
  left_ = goal - correction_;
  since_ = own;
}

bool ClockDiscipline::update(core::Time own, core::Duration offset,
                             const ClientSettings& settings) {
  learned_ = false;
  rebase(own, offset);
  const bool step = std::chrono::abs(left_) > settings.step_threshold;
  if (step) {
    correction_ = offset;
    left_ = {};
    reference_.reset();  // A jump is not drift.
  }
  estimate_drift(own, offset, settings);
  slew_ppb_ = std::int64_t{settings.slew_ppm} * 1000;
  return step;
}

void ClockDiscipline::estimate_drift(core::Time own, core::Duration offset,
                                     const ClientSettings& settings) {
  if (!reference_) reference_ = OffsetSample{own, offset};
  const core::Duration passed = own - reference_->own;
  if (!settings.compensate_drift || passed < settings.drift_interval) return;
  const std::int64_t most = std::int64_t{settings.max_drift_ppm} * 1000;
  const double slope = static_cast<double>((offset - reference_->offset).count()) /
                       static_cast<double>(passed.count()) * 1e9;
  const auto seen = static_cast<std::int64_t>(
      std::clamp(slope, -static_cast<double>(most), static_cast<double>(most)));
  drift_ppb_ = knows_drift_ ? drift_ppb_ + (seen - drift_ppb_) / kAverage : seen;
  knows_drift_ = learned_ = true;
  reference_ = OffsetSample{own, offset};
}

void ClockDiscipline::reconfigure(core::Time own, const ClientSettings& settings) {
  const core::Duration goal = correction(own) + remaining_offset(own);
  rebase(own, goal);
  const std::int64_t most =
      settings.compensate_drift ? std::int64_t{settings.max_drift_ppm} * 1000 : 0;
  drift_ppb_ = std::clamp(drift_ppb_, -most, most);
  slew_ppb_ = std::int64_t{settings.slew_ppm} * 1000;
  reference_.reset();
}

}  // namespace ntp
