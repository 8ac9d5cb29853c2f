#include "mechanisms/streams/sampling/traced_service.h"

namespace sampling {

void TracedService::on_timer(core::Step& step, core::Timer<TimerKind>) {
  const Policy& policy = settings_.policy;
  const auto requests =
      static_cast<std::uint32_t>(settings_.rate * kPeriod / std::chrono::seconds(1));
  Sampler sampler(policy);
  last_ = {.requests = requests};
  for (std::uint32_t i = 0; i < requests; ++i) {
    const bool stalled = i < settings_.stalled * requests;
    const std::uint32_t latency =
        (stalled ? 150 : 10) + static_cast<std::uint32_t>(step.rng->below(stalled ? 101 : 21));
    last_.slow += policy.is_slow(latency);
    sampler.offer(latency, *step.rng);
  }
  for (const Stratum& stratum : sampler.strata())
    for (const std::uint32_t latency : stratum.kept) {
      ++last_.kept;
      last_.slow_kept += policy.is_slow(latency);
    }
  step.count(metrics::kTraces, static_cast<double>(last_.kept));
  step.count(metrics::kSlowMissed, static_cast<double>(last_.slow - last_.slow_kept));
  const TraceReport report{.id = step.rng->next(), .strata = sampler.strata()};
  for (const core::NodeId collector : collectors_) step.send(collector, report);
  step.set_timer(TimerKind::period, kPeriod);
}

}  // namespace sampling
