// The one definition of a percentile, for goals, plots, SQL, reports, sweeps and benchmarks. Of n
// sorted samples, it is the one at index floor(part * (n - 1)), as with NumPy's method "lower".
// That is the nearest rank or the rank just below it, and for the median always the nearest rank.
// Nothing is interpolated.
#pragma once
#include <algorithm>
#include <cstddef>
#include <vector>

namespace timeline {

// `count` must not be 0. `part` is clamped to [0, 1]; a NaN counts as 0.
inline std::size_t percentile_index(double part, std::size_t count) {
  const double clamped = part >= 0 ? std::min(part, 1.0) : 0.0;
  return static_cast<std::size_t>(clamped * static_cast<double>(count - 1));
}

// Reorders `samples`, which must not contain a NaN. Returns 0 if there are none.
inline double percentile(std::vector<double>& samples, double part) {
  if (samples.empty()) return 0;
  const auto at =
      samples.begin() + static_cast<std::ptrdiff_t>(percentile_index(part, samples.size()));
  std::nth_element(samples.begin(), at, samples.end());
  return *at;
}

}  // namespace timeline
