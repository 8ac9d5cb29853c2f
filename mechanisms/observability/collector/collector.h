// A monitoring server for logs, traces and metrics. Unlike the recording of a run, it knows only what
// its agents (agent.h) have got through the network. The nodes of a group work independently, and each
// gets everything. Log lines are on disk; spans and error budgets are lost in a crash.
//
// Guarantees
//   1. A log line is stored at most once, and is confirmed only when it is on disk.
//   2. Lost, late or doubled scrapes and restarted nodes never make a count fall.
//   3. A weighted estimate differs from the true mean latency by no more than chance can explain.
#pragma once
#include "mechanisms/observability/collector/latency_estimator.h"
#include "mechanisms/observability/collector/slo_monitor.h"
#include "mechanisms/observability/tracing/trace_store.h"

namespace observability {

class Collector {
 public:
  enum class TimerKind : std::uint8_t { period, scrape, evaluate };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 3>{"period", "scrape", "evaluate"};
  }
  using Messages = core::Types<TraceReport, LogBatch, ScrapeReply>;
  using Timers = core::Types<TimerKind>;
  using Durable = LogStore;
  using Settings = observability::Settings;
  struct Insides {
    std::optional<Estimate> estimate{};
    core::SearchResult search{};
    std::vector<core::RequestView> trace{};
    std::vector<core::ObjectiveView> budgets{};
    std::string objectives{}, alerts{};
    FIELDS(Insides, estimate, search, trace, budgets, objectives, alerts)
  };
  class Invariants;
  static constexpr std::array kMetrics{
      &metrics::kMean,     &metrics::kTruth,       &metrics::kMargin,      &metrics::kError,
      &metrics::kBiased,   &metrics::kTraceSpans,  &metrics::kStored,      &metrics::kReach,
      &metrics::kMatches,  &metrics::kTargetsDown, &metrics::kSliRequests, &metrics::kSliErrors,
      &metrics::kBurnRate, &metrics::kBudgetLeft,  &metrics::kPaging,      &metrics::kPages};

  Collector(const core::Roster& roster, const Settings& settings, Durable durable)
      : names_(roster.names), settings_(settings), logs_(std::move(durable)) {}
  void start(core::Step& step);
  void on_message(core::Step& step, core::NodeId from, const TraceReport& m);
  void on_message(core::Step& step, core::NodeId from, const LogBatch& m);
  void on_message(core::Step&, core::NodeId from, const ScrapeReply& m) {
    monitor_.on_reply(from, m);
  }
  void on_timer(core::Step& step, core::Timer<TimerKind> timer);
  void on_settings(core::Step& step, const Settings& settings);
  Insides insides() const;
  core::RoleInfo role_info() const { return {estimator_.estimate() ? "collecting" : "waiting", 0}; }

 private:
  template <class Write>
  void save(core::Step& step, const Write& write) {
    step.persist(write);
    logs_.apply(write);
  }
  SamplingPolicy policy() const {
    return {.policy = settings_.policy, .log_share = settings_.log_share};
  }
  void end_period(core::Step& step);
  void expire_lines(core::Step& step);
  void run_search(core::Step& step);

  core::NodeNames names_;
  Settings settings_;
  LogStore logs_;
  TraceStore traces_;
  LatencyEstimator estimator_;
  SloMonitor monitor_;
  core::SearchResult found_lines_;
  std::vector<core::RequestView> found_trace_;
  std::size_t last_batch_ = 0;  // The number of lines that it added, for the invariants.
};

class Collector::Invariants {
 public:
  static std::string after(std::span<const Collector* const> nodes, std::size_t stepped);
};

core::Picture picture(const Collector::Insides& shown);

}  // namespace observability
