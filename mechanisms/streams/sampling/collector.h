// Estimates the mean latency from sampled traces, and compares it with the services' exact counters
// to detect a biased sample.
//
// Guarantee: a weighted estimate differs from the true mean by no more than chance can explain.
#pragma once
#include <set>

#include "mechanisms/core/picture.h"
#include "mechanisms/streams/sampling/tracer.h"

namespace sampling {

struct CollectorSettings {
  Policy policy;
  bool weighted = true;
  FIELDS(CollectorSettings, policy, weighted)
  static constexpr std::array kDeclared{core::Setting{
      "weighted", "", "", "", "Weight each trace by the number of requests that it represents."}};
};

class Collector {
 public:
  using Messages = core::Types<TraceReport>;
  using Timers = core::Types<TimerKind>;
  using Durable = core::NoDurableState;
  using Settings = CollectorSettings;
  struct Insides {
    std::optional<Estimate> estimate;
    FIELDS(Insides, estimate)
  };
  struct Invariants {
    static std::string after(std::span<const Collector* const> nodes, std::size_t stepped);
  };
  static constexpr std::array kMetrics{&metrics::kMean, &metrics::kTruth, &metrics::kMargin,
                                       &metrics::kError, &metrics::kBiased};

  Collector(const core::Roster&, const Settings& settings, Durable) : settings_(settings) {}
  // Half a period out of step with the services, so that their reports arrive in between.
  void start(core::Step& step) { step.set_timer(TimerKind::period, kPeriod / 2); }
  void on_message(core::Step& step, core::NodeId from, const TraceReport& m);
  void on_timer(core::Step& step, core::Timer<TimerKind>);
  void on_settings(core::Step& step, const Settings& settings);
  Insides insides() const { return {estimate_}; }
  core::RoleInfo role_info() const { return {estimate_ ? "estimating" : "waiting", 0}; }

 private:
  Settings settings_;
  std::set<core::NodeId> tracers_;
  std::set<std::uint64_t> reports_;  // Those of this period,
  std::vector<Stratum> strata_;      // and their contents.
  std::optional<Estimate> estimate_;
  // The largest error that the invariant accepts. None for an unweighted estimate.
  std::optional<double> tolerated_;
  std::uint32_t too_high_ = 0, too_low_ = 0;  // Consecutive error bars that missed the true mean.
};

core::Picture picture(const Collector::Insides& shown);

}  // namespace sampling
