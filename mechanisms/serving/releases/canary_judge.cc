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

std::string error_rate_text(ErrorCount count) {
  return count.requests == 0 ? "" : core::text(std::round(count.rate() * 1000) / 10) + " %";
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

bool fails_more_often(ErrorCount canary, ErrorCount baseline, double tolerance) {
  if (canary.requests == 0 || baseline.requests == 0) return false;
  const ErrorCount pooled{.requests = canary.requests + baseline.requests,
                          .errors = canary.errors + baseline.errors};
  const double scale =
      1 / static_cast<double>(canary.requests) + 1 / static_cast<double>(baseline.requests);
  const double deviation = std::sqrt(pooled.rate() * (1 - pooled.rate()) * scale);
  return canary.rate() - baseline.rate() - scale / 2 > kZ98 * deviation &&
         canary.rate() > baseline.rate() * (1 + tolerance / 100);
}

void CanaryJudge::add(bool is_canary, const Sample& sample) {
  Series& series = is_canary ? canary_ : baseline_;
  series.outcomes.requests += sample.requests + sample.refused;
  series.outcomes.errors += sample.errors + sample.refused;
  if (sample.requests == 0) return;
  ++series.total;
  append_sample(series.latency_ms,
                core::to_ms(sample.latency) / static_cast<double>(sample.requests));
}

std::uint64_t CanaryJudge::request_count() const {
  return canary_.outcomes.requests + baseline_.outcomes.requests;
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
           .baseline = error_rate_text(baseline_.outcomes),
           .candidate = error_rate_text(canary_.outcomes),
           .samples = sample_count()}};
}

std::vector<core::Comparison> CanaryJudge::judge(double tolerance) const {
  std::vector<core::Comparison> results = summary();
  if (!ignores_latency_)
    results[0].passes = !is_worse(canary_.latency_ms, baseline_.latency_ms, tolerance);
  results[1].passes = !fails_more_often(canary_.outcomes, baseline_.outcomes, tolerance);
  return results;
}

}  // namespace releases
