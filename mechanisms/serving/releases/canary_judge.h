// Decides whether a canary does worse than its baseline.
//
// Latency is judged by the rule of Netflix's Kayenta: the Mann-Whitney test, in the form of a
// confidence interval for how far the canary's samples are shifted (Hodges and Lehmann, Estimates
// of Location Based on Rank Tests, 1963). The test uses only ranks, so it needs no bell curve, and
// ignores a few outliers. With fewer than five samples on each side, even the widest interval has
// less than 98 % confidence: three against three raise a false alarm once in 20 times.
//
// Errors are counted over the whole trial. A sample has few requests, so most samples of a broken
// version have no error, and a rank test would take the others for outliers.
#pragma once
#include <span>
#include <vector>

#include "mechanisms/core/picture.h"

namespace releases {

struct Shift {
  double estimate{};     // The median of all differences.
  double low{}, high{};  // Its 98 % confidence interval.
};
// Neither may be empty.
Shift estimate_shift(std::span<const double> canary, std::span<const double> baseline);
// For a metric that should be low. `tolerance`: by how many percent its mean may rise in any case.
bool is_worse(std::span<const double> canary, std::span<const double> baseline, double tolerance);

struct ErrorCount {
  std::uint64_t requests{}, errors{};
  double rate() const { return static_cast<double>(errors) / static_cast<double>(requests); }
  friend bool operator==(const ErrorCount&, const ErrorCount&) = default;
};
// A one-sided test of two proportions at 99 %, with Yates's correction.
bool fails_more_often(ErrorCount canary, ErrorCount baseline, double tolerance);

// What one node has served in one interval.
struct Sample {
  std::uint64_t requests{}, errors{};
  core::Duration latency{};  // Their sum.
  std::uint64_t
      refused{};  // Further requests, which its queue did not take: errors without a latency.
  FIELDS(Sample, requests, errors, latency, refused)
};

class CanaryJudge {
 public:
  static constexpr std::size_t kMaxSamples = 300;  // The latest, on each side.

  // An interval in which no request was served has no latency, and does not count as a sample.
  void add(bool is_canary, const Sample& sample);
  std::size_t sample_count() const;     // On the side that has fewer.
  std::uint64_t request_count() const;  // On both sides together.
  // Whether the baseline has long had the samples that the canary still lacks.
  bool is_canary_starved(std::size_t min_samples) const;
  // For sides whose latencies differ in any version. Latency then gets no verdict.
  void ignore_latency() { ignores_latency_ = true; }
  // The means of latency and errors so far.
  std::vector<core::Comparison> summary() const;
  // The same with verdicts. It needs a sample.
  std::vector<core::Comparison> judge(double tolerance) const;
  friend bool operator==(const CanaryJudge&, const CanaryJudge&) = default;

 private:
  struct Series {
    std::vector<double> latency_ms;
    ErrorCount outcomes;    // Of the whole trial, including refused requests.
    std::size_t total = 0;  // Including the samples that it has dropped.
    friend bool operator==(const Series&, const Series&) = default;
  };
  Series canary_, baseline_;
  bool ignores_latency_ = false;
};

}  // namespace releases
