#include "mechanisms/streams/sampling/collector.h"

#include <cmath>

namespace sampling {

namespace {

constexpr std::uint32_t kMissesForBias = 5;
constexpr double kRounding = 1e-6;

std::string format_tenths(double value) { return core::text(std::round(value * 10) / 10); }
std::string format_estimate(const Estimate& estimate) {
  return format_tenths(estimate.mean) + " ± " + format_tenths(estimate.margin) + " ms";
}

}  // namespace

void Collector::on_settings(core::Step& step, const Settings& settings) {
  if (std::exchange(settings_, settings).policy == settings.policy) return;
  for (const core::NodeId tracer : tracers_) step.send(tracer, SamplingPolicy{settings.policy});
}

void Collector::on_message(core::Step& step, core::NodeId from, const TraceReport& m) {
  for (const Stratum& stratum : m.strata)
    if (stratum.kept.size() > stratum.seen) core::throw_malformed("more traces than requests");
  if (reports_.insert(m.id).second) strata_.insert(strata_.end(), m.strata.begin(), m.strata.end());
  tracers_.insert(from);
  step.send(from, SamplingPolicy{settings_.policy});
}

void Collector::on_timer(core::Step& step, core::Timer<TimerKind>) {
  step.set_timer(TimerKind::period, kPeriod);
  estimate_ = estimate_mean(strata_, settings_.weighted);
  tolerated_ = settings_.weighted ? std::optional(hoeffding_bound(strata_)) : std::nullopt;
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

std::string Collector::Invariants::after(std::span<const Collector* const> nodes,
                                         std::size_t stepped) {
  const Collector* const collector = nodes[stepped];
  if (collector == nullptr || !collector->estimate_ || !collector->tolerated_) return "";
  const Estimate& estimate = *collector->estimate_;
  if (std::abs(estimate.mean - estimate.truth) <= *collector->tolerated_) return "";
  return "A weighted sample is unbiased: the estimate is " + format_estimate(estimate) +
         ", but the true mean is " + format_tenths(estimate.truth) + " ms";
}

core::Picture picture(const Collector::Insides& shown) {
  if (!shown.estimate) return {};
  return {.estimate = core::ErrorBar{shown.estimate->mean, shown.estimate->margin,
                                     shown.estimate->truth, "ms"}};
}

}  // namespace sampling
