#include "mechanisms/serving/releases/canary_judge.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "mechanisms/core/check.h"
#include "mechanisms/core/text.h"

namespace releases {
namespace {

constexpr double kZ98 = 2.3263478740408408;  // 1 % of a normal distribution lies above it.
constexpr double kDeadBand = 0.25;           // Of the estimate.

double mean_of(std::span<const double> values) {
  return std::accumulate(values.begin(), values.end(), 0.0) / static_cast<double>(values.size());
}

std::string mean_text(std::span<const double> values, const char* unit) {
  return values.empty() ? "" : core::text(std::round(mean_of(values) * 10) / 10) + unit;
}

void append_sample(std::vector<double>& values, double value) {
  if (values.size() == CanaryJudge::kMaxSamples) values.erase(values.begin());
  values.push_back(value);
}

}  // namespace

Shift estimate_shift(std::span<const double> canary, std::span<const double> baseline) {
  CHECK(!canary.empty() && !baseline.empty());
  std::vector<double> differences;
  for (const double x : canary)
    for (const double y : baseline) differences.push_back(x - y);
  std::ranges::sort(differences);
  // The critical value of U, by the normal approximation with a continuity correction.
  const auto pairs = static_cast<double>(differences.size());
  const double deviation =
      std::sqrt(pairs * static_cast<double>(canary.size() + baseline.size() + 1) / 12);
  const auto outside = static_cast<std::size_t>(std::max(0.0, pairs / 2 - kZ98 * deviation - 0.5));
  const std::size_t last = differences.size() - 1;
  return {.estimate = (differences[last / 2] + differences[(last + 1) / 2]) / 2,
          .low = differences[outside],
          .high = differences[last - outside]};
}

bool is_worse(std::span<const double> canary, std::span<const double> baseline, double tolerance) {
  const Shift shift = estimate_shift(canary, baseline);
  return shift.low > kDeadBand * std::abs(shift.estimate) &&
         mean_of(canary) > mean_of(baseline) * (1 + tolerance / 100);
}

void CanaryJudge::add(bool is_canary, const Sample& sample) {
  if (sample.requests == 0) return;
  Series& series = is_canary ? canary_ : baseline_;
  ++series.total;
  const auto requests = static_cast<double>(sample.requests);
  append_sample(series.latency_ms, core::to_ms(sample.latency) / requests);
  const auto refused = static_cast<double>(sample.refused);
  append_sample(series.error_percent,
                100 * (static_cast<double>(sample.errors) + refused) / (requests + refused));
}

std::size_t CanaryJudge::sample_count() const {
  return std::min(canary_.latency_ms.size(), baseline_.latency_ms.size());
}

bool CanaryJudge::is_canary_starved(std::size_t min_samples) const {
  constexpr std::size_t kMargin =
      20;  // With few samples, one side may get twice as many by chance.
  return canary_.total < min_samples && baseline_.total >= 2 * min_samples + kMargin;
}

std::vector<core::Comparison> CanaryJudge::summary() const {
  return {{.name = "latency",
           .baseline = mean_text(baseline_.latency_ms, " ms"),
           .candidate = mean_text(canary_.latency_ms, " ms"),
           .samples = sample_count()},
          {.name = "error rate",
           .baseline = mean_text(baseline_.error_percent, " %"),
           .candidate = mean_text(canary_.error_percent, " %"),
           .samples = sample_count()}};
}

std::vector<core::Comparison> CanaryJudge::judge(double tolerance) const {
  std::vector<core::Comparison> results = summary();
  if (!ignores_latency_)
    results[0].passes = !is_worse(canary_.latency_ms, baseline_.latency_ms, tolerance);
  results[1].passes = !is_worse(canary_.error_percent, baseline_.error_percent, tolerance);
  return results;
}

}  // namespace releases
