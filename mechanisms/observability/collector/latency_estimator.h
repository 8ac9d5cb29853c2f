// Estimates the mean latency from sampled traces, and compares it with the services' exact counters
// to detect a biased sample.
#pragma once
#include "mechanisms/observability/collector/messages.h"
#include "mechanisms/observability/collector/metrics.h"

namespace observability {

class LatencyEstimator {
 public:
  // False if it has this report already.
  bool add(const TraceReport& report);
  void end_period(core::Step& step, bool weighted);
  const std::optional<Estimate>& estimate() const { return estimate_; }
  // Empty unless a weighted estimate is further from the truth than chance can explain.
  std::string violation() const;

 private:
  std::set<std::uint64_t> reports_;  // Those of this period,
  std::vector<Stratum> strata_;      // and their contents.
  std::map<std::uint64_t, double> spans_of_trace_;
  std::optional<Estimate> estimate_;
  std::optional<double> tolerated_;  // The largest error that chance can explain, if weighted.
  std::uint32_t too_high_ = 0, too_low_ = 0;  // Consecutive error bars that missed the true mean.
};

}  // namespace observability
