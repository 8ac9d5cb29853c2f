// Estimating a mean from a stratified sample, with its error bar (Cochran, Sampling Techniques,
// 1977, chapter 5).
#pragma once
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "mechanisms/core/fields.h"

namespace observability {

// Requests that all had the same chance of being sampled. Latencies are in milliseconds.
struct Stratum {
  std::uint32_t seen{};
  // The latencies of all that were seen. Only for the true mean: the estimate does not use it.
  std::uint64_t total{};
  std::uint32_t slowest{};  // Among all that were seen.
  std::vector<std::uint32_t> kept{};
  FIELDS(Stratum, seen, total, slowest, kept)
};

struct Estimate {
  double mean{};
  double margin{};  // Half of the 95% confidence interval.
  double truth{};
  std::uint64_t kept{}, seen{};
  FIELDS(Estimate, mean, margin, truth, kept, seen)
};

// `weighted`: a trace counts for as many requests as it represents; otherwise all count the same.
// Nothing if there are no traces.
std::optional<Estimate> estimate_mean(std::span<const Stratum> strata, bool weighted);

// An error that the weighted mean of a fair sample exceeds less than once in ten billion times,
// whatever the distribution (Hoeffding, 1963, theorems 2 and 4). Unlike the error bar, it does not
// rely on the sample's own variance.
double hoeffding_bound(std::span<const Stratum> strata);

}  // namespace observability
