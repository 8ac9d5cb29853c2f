#include "mechanisms/observability/tracing/estimate.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>

namespace observability {

namespace {

struct Moments {
  double mean, variance_of_mean;
};

Moments moments_of(const std::vector<std::uint32_t>& sample, double population) {
  const auto size = static_cast<double>(sample.size());
  const double mean = std::accumulate(sample.begin(), sample.end(), 0.0) / size;
  double squares = 0;
  for (const double value : sample) squares += (value - mean) * (value - mean);
  // The last factor is the finite population correction: a sample of everything has no error.
  return {mean, squares / std::max(1.0, size - 1) / size * (1 - size / population)};
}

Moments pooled_moments(std::span<const Stratum> strata, double population) {
  std::vector<std::uint32_t> pooled;
  for (const Stratum& stratum : strata)
    pooled.insert(pooled.end(), stratum.kept.begin(), stratum.kept.end());
  return moments_of(pooled, population);
}

Moments weighted_moments(std::span<const Stratum> strata) {
  double represented = 0, total = 0, variance = 0;
  for (const Stratum& stratum : strata) {
    if (stratum.kept.empty()) continue;
    const double weight = stratum.seen;
    const Moments stratum_moments = moments_of(stratum.kept, weight);
    represented += weight;
    total += weight * stratum_moments.mean;
    variance += weight * weight * stratum_moments.variance_of_mean;
  }
  return {total / represented, variance / represented / represented};
}

}  // namespace

std::optional<Estimate> estimate_mean(std::span<const Stratum> strata, bool weighted) {
  std::uint64_t kept_count = 0, seen_count = 0, total = 0;
  for (const Stratum& stratum : strata) {
    kept_count += stratum.kept.size();
    seen_count += stratum.seen;
    total += stratum.total;
  }
  if (kept_count == 0) return std::nullopt;
  const auto population = static_cast<double>(seen_count);
  const Moments moments = weighted ? weighted_moments(strata) : pooled_moments(strata, population);
  return Estimate{moments.mean, 1.96 * std::sqrt(moments.variance_of_mean),
                  static_cast<double>(total) / population, kept_count, seen_count};
}

double hoeffding_bound(std::span<const Stratum> strata) {
  constexpr double kExponent = 24;  // 2 exp(-24) < 1e-10
  double seen_count = 0, squares = 0;
  for (const Stratum& stratum : strata) {
    if (stratum.seen == 0) continue;
    if (stratum.kept.empty()) return std::numeric_limits<double>::infinity();
    const double range = static_cast<double>(stratum.seen) * stratum.slowest;
    seen_count += stratum.seen;
    squares += range * range / static_cast<double>(stratum.kept.size());
  }
  return std::sqrt(kExponent / 2 * squares) / std::max(1.0, seen_count);
}

}  // namespace observability
