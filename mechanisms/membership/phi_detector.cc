#include "mechanisms/membership/phi_detector.h"

#include <algorithm>
#include <cmath>

#include "mechanisms/core/portable_math.h"

namespace membership {
namespace {

constexpr std::size_t kFewGaps = 10;  // Fewer gaps give no useful variance.
constexpr double kLn10 = 2.302585092994046;
constexpr double kLnSqrt2Pi = 0.9189385332046727;

// The inverse of phi_of, which is monotonically increasing.
double deviations_for_phi(double phi) {
  double low = -5, high = 30;  // phi_of(30) is 197.
  for (int i = 0; i < 60; ++i) {
    const double middle = (low + high) / 2;
    (phi_of(middle) < phi ? low : high) = middle;
  }
  return high;
}

}  // namespace

double phi_of(double deviations) {
  const double x = std::max(deviations, -5.0);
  if (x < 3) {
    // The series of the normal distribution around its mean (Abramowitz and Stegun, 26.2.11).
    double term = x, sum = x;
    for (int k = 1; k < 60; ++k) sum += term *= x * x / (2 * k + 1);
    return -core::log(0.5 - sum * core::exp(-x * x / 2 - kLnSqrt2Pi)) / kLn10;
  }
  // The tail as a continued fraction (26.2.14): subtracting from 1 would lose all precision.
  double fraction = x;
  for (int k = 60; k >= 1; --k) fraction = x + k / fraction;
  return (x * x / 2 + kLnSqrt2Pi + core::log(fraction)) / kLn10;
}

PhiDetector::PhiDetector(const Settings& settings, core::Duration expected, core::Time now)
    : settings_(settings),
      last_(now),
      mean_(static_cast<double>(expected.count())),
      deviation_(std::max(mean_, static_cast<double>(settings.min_deviation.count()))),
      threshold_deviations_(deviations_for_phi(settings.threshold)) {}

void PhiDetector::on_heartbeat(core::Time now) {
  // Cap gaps far above the tolerated silence: the node was down or isolated, which says little
  // about the network.
  const core::Duration most = 2 * (deadline() - last_);
  const double gap = static_cast<double>(std::clamp(now - last_, core::Duration{}, most).count());
  last_ = now;
  if (gaps_.size() < settings_.window) gaps_.push_back(gap);
  else {
    gaps_[next_] = gap;
    next_ = (next_ + 1) % gaps_.size();
  }
  if (gaps_.size() >= std::min<std::size_t>(kFewGaps, settings_.window)) update_estimate();
}

void PhiDetector::update_estimate() {
  const double count = static_cast<double>(gaps_.size());
  double sum = 0, squares = 0;
  for (const double gap : gaps_) sum += gap;
  mean_ = sum / count;
  for (const double gap : gaps_) squares += (gap - mean_) * (gap - mean_);
  deviation_ =
      std::max(std::sqrt(squares / count), static_cast<double>(settings_.min_deviation.count()));
}

double PhiDetector::phi(core::Time now) const {
  return phi_of((static_cast<double>((now - last_).count()) - mean_) / deviation_);
}

core::Time PhiDetector::deadline() const {
  return last_ + core::Duration(static_cast<core::Duration::rep>(
                     std::max(0.0, mean_ + threshold_deviations_ * deviation_)));
}

}  // namespace membership
