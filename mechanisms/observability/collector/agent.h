// The client library of a collector (interfaces/call.h). From each request that its node has served,
// it makes a count, perhaps a log line, and perhaps a span. It never holds a request up: what it cannot
// ship in time it drops, and what it has not shipped is lost in a crash.
#pragma once
#include "mechanisms/observability/collector/messages.h"
#include "mechanisms/observability/collector/metrics.h"

namespace observability {

class Agent {
 public:
  struct Settings {
    std::uint32_t log_buffer = 1000;
    FIELDS(Settings, log_buffer)
    static constexpr std::array kDeclared{
        core::Setting{"log_buffer", "1", "20000", "lines",
                      "Log lines that can wait for the collector. The oldest are dropped."}};
  };
  struct Insides {
    FIELDS(Insides)
  };
  enum class TimerKind : std::uint8_t { report };
  friend constexpr auto names(TimerKind) { return std::array<std::string_view, 1>{"report"}; }
  using Messages = core::Types<interfaces::Span, SamplingPolicy, LogsStored, Scrape>;
  using Timers = core::Types<TimerKind>;
  using Durable = core::NoDurableState;
  static constexpr std::array kMetrics{&metrics::kTraces,    &metrics::kSlowMissed,
                                       &metrics::kRootSpans, &metrics::kBytes,
                                       &metrics::kBuffered,  &metrics::kDropped};

  Agent(const core::Roster& roster, const Settings& settings, Durable);
  void start(core::Step& step);
  void on_message(core::Step& step, core::NodeId, interfaces::Span span);
  void on_message(core::Step&, core::NodeId, const SamplingPolicy& m);
  void on_message(core::Step&, core::NodeId from, const LogsStored& m);
  void on_message(core::Step& step, core::NodeId from, const Scrape&);
  void on_timer(core::Step& step, core::Timer<TimerKind>);
  void on_settings(core::Step&, const Settings& settings) { settings_ = settings; }
  Insides insides() const { return {}; }
  core::RoleInfo role_info() const { return {"client", 0}; }

 private:
  void write_log_line(core::Step& step, const interfaces::Span& span);
  void drop_oldest_line();
  std::size_t confirmations_of_oldest() const;
  void ship_logs(core::Step& step);
  void ship_spans(core::Step& step);

  core::NodeId self_;
  std::string service_;
  Settings settings_;
  SamplingPolicy wanted_;               // A period keeps the policy for spans that it began with.
  std::optional<Sampler> sampler_;      // Empty until a collector has answered.
  std::uint64_t slow_ = 0;              // Requests in this period.
  std::deque<interfaces::Span> lines_;  // Those that some collector has not confirmed.
  Position oldest_line_;
  std::map<core::NodeId, Position> confirmed_;  // For each collector, the next line that it needs.
  ScrapeReply counters_;
};

}  // namespace observability
