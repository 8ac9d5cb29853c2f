#include "mechanisms/observability/tracing/sampler.h"

namespace observability {

void Sampler::offer(const interfaces::Span& span, core::Rng& rng) {
  const auto latency = static_cast<std::uint32_t>(
      std::chrono::ceil<std::chrono::milliseconds>(span.latency).count());
  const bool must_keep = policy_.method == Method::tail && (span.failed || policy_.is_slow(span));
  Stratum& stratum = strata_[must_keep];
  ++stratum.seen;
  stratum.total += latency;
  stratum.slowest = std::max(stratum.slowest, latency);
  const bool has_reservoir = policy_.method == Method::reservoir;
  if (has_reservoir ? spans_.size() < policy_.reservoir
                    : must_keep || is_in_share(span.trace, policy_.share)) {
    stratum.kept.push_back(latency);
    return spans_.push_back(span);
  }
  if (!has_reservoir || policy_.flaws.keep_first) return;
  // The n-th request gets in with probability k/n, which leaves every earlier one with the same
  // chance.
  std::uint64_t slot = rng.below(stratum.seen);
  if (policy_.flaws.always_replace) slot %= policy_.reservoir;
  if (slot >= policy_.reservoir) return;
  stratum.kept[slot] = latency;
  spans_[slot] = span;
}

}  // namespace observability
