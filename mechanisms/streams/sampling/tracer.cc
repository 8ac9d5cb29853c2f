#include "mechanisms/streams/sampling/tracer.h"

#include <algorithm>

namespace sampling {

void Tracer::on_message(core::Step& step, core::NodeId, const interfaces::Span& m) {
  if (!sampler_) return;
  const auto rounded = std::chrono::ceil<std::chrono::milliseconds>(
      std::clamp<core::Duration>(m.latency, {}, std::chrono::hours(1)));
  const auto latency = static_cast<std::uint32_t>(rounded.count());
  slow_ += sampler_->policy().is_slow(latency);
  sampler_->offer(latency, *step.rng);
}

void Tracer::on_message(core::Step&, core::NodeId, const SamplingPolicy& m) {
  if (m.policy.reservoir == 0) core::throw_malformed("a reservoir without room");
  next_policy_ = m.policy;
  if (!sampler_) sampler_.emplace(next_policy_);
}

void Tracer::on_timer(core::Step& step, core::Timer<TimerKind>) {
  TraceReport report{.id = step.rng->next(), .strata = {}};
  if (sampler_) {
    count_traces(step);
    report.strata = sampler_->strata();
    sampler_.emplace(next_policy_);
    slow_ = 0;
  }
  for (const core::NodeId collector : collectors_) step.send(collector, report);
  step.set_timer(TimerKind::period, kPeriod);
}

void Tracer::count_traces(core::Step& step) const {
  std::uint64_t kept = 0, slow_kept = 0;
  for (const Stratum& stratum : sampler_->strata())
    for (const std::uint32_t latency : stratum.kept) {
      ++kept;
      slow_kept += sampler_->policy().is_slow(latency);
    }
  step.count(metrics::kTraces, static_cast<double>(kept));
  step.count(metrics::kSlowMissed, static_cast<double>(slow_ - slow_kept));
}

}  // namespace sampling
