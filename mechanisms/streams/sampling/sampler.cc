#include "mechanisms/streams/sampling/sampler.h"

namespace sampling {

void Sampler::offer(std::uint32_t latency, core::Rng& rng) {
  const bool must_keep = policy_.method == Method::tail && policy_.is_slow(latency);
  Stratum& stratum = strata_[must_keep];
  ++stratum.seen;
  stratum.total += latency;
  stratum.slowest = std::max(stratum.slowest, latency);
  if (policy_.method != Method::reservoir) {
    if (must_keep || rng.chance(policy_.share)) stratum.kept.push_back(latency);
    return;
  }
  if (stratum.kept.size() < policy_.reservoir) return stratum.kept.push_back(latency);
  if (policy_.flaws.keep_first) return;
  // The n-th request gets in with probability k/n, which leaves every earlier one with the same
  // chance.
  std::uint64_t slot = rng.below(stratum.seen);
  if (policy_.flaws.always_replace) slot %= policy_.reservoir;
  if (slot < policy_.reservoir) stratum.kept[slot] = latency;
}

}  // namespace sampling
