#include "mechanisms/observability/collector/latency_estimator.h"

#include <cmath>

namespace observability {

namespace {

constexpr std::uint32_t kMissesForBias = 5;
constexpr double kRounding = 1e-6;

std::string format_tenths(double value) { return core::text(std::round(value * 10) / 10); }
std::string format_estimate(const Estimate& estimate) {
  return format_tenths(estimate.mean) + " ± " + format_tenths(estimate.margin) + " ms";
}

}  // namespace

bool LatencyEstimator::add(const TraceReport& report) {
  for (const Stratum& stratum : report.strata)
    if (stratum.kept.size() > stratum.seen) core::throw_malformed("more traces than requests");
  if (!reports_.insert(report.id).second) return false;
  strata_.insert(strata_.end(), report.strata.begin(), report.strata.end());
  for (const interfaces::Span& span : report.spans) ++spans_of_trace_[span.trace];
  return true;
}

void LatencyEstimator::end_period(core::Step& step, bool weighted) {
  estimate_ = estimate_mean(strata_, weighted);
  // The spans of a trace are sampled together, which gives chance more room (Janson, Large Deviations
  // for Sums of Partly Dependent Random Variables, 2004, theorem 2.1).
  double dependent = 1;
  for (const auto& [trace, spans] : std::exchange(spans_of_trace_, {}))
    dependent = std::max(dependent, spans);
  tolerated_ =
      weighted ? std::optional(hoeffding_bound(strata_) * std::sqrt(dependent)) : std::nullopt;
  strata_.clear();
  reports_.clear();
  if (!estimate_) return;
  const double error = estimate_->mean - estimate_->truth;
  too_high_ = error > estimate_->margin + kRounding ? too_high_ + 1 : 0;
  too_low_ = -error > estimate_->margin + kRounding ? too_low_ + 1 : 0;
  const std::uint32_t misses = std::max(too_high_, too_low_);
  if (misses == kMissesForBias)
    step.log("the sample is biased: it says " + format_estimate(*estimate_) +
             ", the counters say " + format_tenths(estimate_->truth) + " ms");
  step.gauge(metrics::kMean, estimate_->mean);
  step.gauge(metrics::kTruth, estimate_->truth);
  step.gauge(metrics::kMargin, estimate_->margin);
  step.gauge(metrics::kError, std::abs(error));
  step.gauge(metrics::kBiased, misses >= kMissesForBias);
}

std::string LatencyEstimator::violation() const {
  if (!estimate_ || !tolerated_ || std::abs(estimate_->mean - estimate_->truth) <= *tolerated_)
    return "";
  return "A weighted sample is unbiased: the estimate is " + format_estimate(*estimate_) +
         ", but the true mean is " + format_tenths(estimate_->truth) + " ms";
}

}  // namespace observability
