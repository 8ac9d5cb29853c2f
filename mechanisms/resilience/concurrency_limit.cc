#include "mechanisms/resilience/concurrency_limit.h"

#include <algorithm>
#include <cmath>

#include "mechanisms/core/check.h"

namespace resilience {
namespace {

// The limit's integer logarithm, at least 1. concurrency-limits also rounds it to an integer.
double log10_of(double limit) {
  double digits = 0;
  for (double rest = limit; rest >= 10; rest /= 10) ++digits;
  return std::max(1.0, digits);
}

}  // namespace

bool ConcurrencyLimit::begin() {
  if (in_flight_ >= limit()) return false;
  ++in_flight_;
  return true;
}

void ConcurrencyLimit::on_ignored() {
  CHECK(in_flight_ > 0);
  --in_flight_;
}

void ConcurrencyLimit::end(core::Time now, core::Duration took, bool dropped) {
  const double used = in_flight_;  // Includes the request that is ending.
  on_ignored();
  switch (settings_.algorithm) {
    case LimitAlgorithm::fixed:
      return;
    case LimitAlgorithm::aimd:
      update_aimd(used, took, dropped);
      break;
    case LimitAlgorithm::vegas:
      update_vegas(now, used, took, dropped);
      break;
    case LimitAlgorithm::gradient2:
      update_gradient2(used, took);
      break;
  }
  limit_ = std::clamp<double>(limit_, settings_.min_limit, settings_.max_limit);
}

void ConcurrencyLimit::update_aimd(double used, core::Duration took, bool dropped) {
  if (dropped || took > settings_.timeout) limit_ = std::floor(limit_ * settings_.backoff);
  else if (2 * used >= limit_) limit_ += 1;
}

void ConcurrencyLimit::update_vegas(core::Time now, double used, core::Duration took,
                                    bool dropped) {
  // An old minimum may never be reached again (a different machine, a longer route), and would make
  // every latency look like queueing.
  if (min_rtt_.count() == 0 || took < min_rtt_ ||
      now >= min_rtt_since_ + settings_.min_rtt_window) {
    min_rtt_ = std::max(took, core::Duration(1));
    min_rtt_since_ = now;
    return;
  }
  const double step = log10_of(limit_);
  const double queue = std::ceil(
      limit_ * (1 - static_cast<double>(min_rtt_.count()) / static_cast<double>(took.count())));
  double wanted = limit_;
  if (dropped) wanted -= step;
  else if (2 * used < limit_) return;
  else if (queue <= step) wanted += 6 * step;
  else if (queue < 3 * step) wanted += step;
  else if (queue > 6 * step) wanted -= step;
  limit_ = limit_ * (1 - settings_.smoothing) + wanted * settings_.smoothing;
}

void ConcurrencyLimit::update_gradient2(double used, core::Duration took) {
  const double time = std::max(1.0, static_cast<double>(took.count()));
  // Use a plain average for the first ten samples and an exponential one afterwards.
  const double weight = samples_ < 10 ? 1.0 / ++samples_ : 2.0 / (settings_.long_window + 1);
  long_time_ += (time - long_time_) * weight;
  // After an overload the average is far too high, and would allow the next overload unless it
  // decays.
  if (long_time_ > 2 * time) long_time_ *= 0.95;
  if (2 * used < limit_) return;
  const double gradient = std::clamp(settings_.tolerance * long_time_ / time, 0.5, 1.0);
  limit_ = limit_ * (1 - settings_.smoothing) +
           (limit_ * gradient + settings_.queue) * settings_.smoothing;
}

}  // namespace resilience
