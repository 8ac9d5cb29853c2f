// A service runs handlers (interfaces/endpoint/handler.h) over the groups that it is connected to. A
// call, a message of a topic or a timer starts one. Without handlers of its own it has those of
// plan.h, which pass each get and put on to its store, through its cache.
//
// Every request first needs a worker for `time`, and keeps it for the handler's `work` steps. While
// it waits for other groups it either releases the worker, like an event loop, or holds it, like a
// thread-per-request server. In the second case a slow callee ties up all workers, and the service
// stalls although it is idle.
//
// Guarantees
//   1. Every request is answered once, and as a success only if every action without a fallback
//      succeeded. A get or put that is reported as failed has not happened.
//   2. A message is acknowledged only after its handler has succeeded, so it is processed at least
//      once.
//   3. If a handler fails, each action that did or may have happened is compensated at least once,
//      unless the node crashes before the handler ends.
//   4. A mirrored request (gateway/mirror.h) changes nothing: it reads, and calls other services, but its writes, messages and locks are skipped.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "mechanisms/membership/swim_agent.h"
#include "mechanisms/serving/access/guard.h"
#include "mechanisms/serving/invariants.h"
#include "mechanisms/serving/outbox.h"
#include "mechanisms/serving/releases/agent.h"
#include "mechanisms/serving/releases/controller.h"
#include "mechanisms/serving/service/action_calls.h"
#include "mechanisms/serving/service/handler_run.h"
#include "mechanisms/serving/service/memory_store.h"

namespace serving {

inline constexpr core::Metric kMessagesProcessed{
    "service_messages_total", core::Metric::Kind::counter, "messages",
    "Messages of topics whose handler has succeeded.", core::BetterDirection::higher};
inline constexpr core::Metric kTimerRuns =
    core::with_meaning(core::Metric::Meaning::finished_job,
                       {"service_timer_runs_total", core::Metric::Kind::counter, "runs",
                        "Runs of a timer's handler that reached their last step."});
inline constexpr core::Metric kFallbacks{
    "service_fallbacks_total",
    core::Metric::Kind::counter,
    "calls",
    "Optional actions that failed, so that their fallback was used.",
    core::BetterDirection::lower,
    {},
    "%/s fall back"};
inline constexpr core::Metric kCompensations{
    "service_compensations_total",
    core::Metric::Kind::counter,
    "calls",
    "Actions that are undone because their handler failed.",
    core::BetterDirection::lower,
    {},
    "undoes %/s"};

class Service {
  membership::SwimAgent swim_;  // For a registry that has chosen SWIM.

 public:
  static constexpr std::tuple kParts{&Service::swim_};
  struct Insides {
    std::uint32_t busy{}, queued{}, open{};
    core::WorkerStats work;
    std::vector<core::BreakerView> breakers;
    UpstreamInsides calls;
    std::vector<core::LockRow> locks{};  // As it believes: a lease may have run out.
    std::optional<core::SoftwareVersion> version{};
    std::vector<core::Comparison> canary{};
    FIELDS(Insides, busy, queued, open, work, breakers, calls, locks, version, canary)
    friend core::Picture picture(const Insides& shown) {
      return {.workers = shown.work,
              .switches = shown.breakers,
              .results = shown.calls.results,
              .gates = shown.calls.gates,
              .locks = shown.locks,
              .version = shown.version,
              .comparisons = shown.canary};
    }
    friend core::Ring ring(const Insides& shown) {
      return partitioning::make_ring_picture(shown.calls.owners);
    }
  };
  enum class TimerKind : std::uint8_t {
    work,    // Per task: its `work` is done.
    period,  // Per period, in nanoseconds: the handlers with that period are due.
  };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 2>{"work", "period"};
  }
  struct Durable : DurableOutbox {
    membership::SwimAgent::DurableMembers swim;
    static constexpr std::tuple kParts{&Durable::swim};
    releases::InstalledVersion installed{};
    releases::ReleaseState release{};
    using Writes = core::Types<OutboxEntry, RemoveOutboxEntry, releases::InstalledVersion,
                               releases::ReleaseState>;
    using DurableOutbox::apply;
    void apply(const releases::InstalledVersion& write) { installed = write; }
    void apply(const releases::ReleaseState& write) { release = write; }
    void write_snapshot(core::Step& step) const;
  };
  using Messages =
      WithUpstreamMessages<Request, Probe, Invalidate, interfaces::Delivery, interfaces::LockLost,
                           interfaces::TokenChecked, interfaces::OwnToken, membership::JoinSwim,
                           LoadReport, WantedNodes, releases::ReleaseOrder,
                           releases::ReleaseReport>;
  using Requests = core::Types<Request>;
  static constexpr bool kUpstreamIsOptional = true;  // Without a store, it keeps the data itself.
  using Timers = core::Types<QueueTimer, UpstreamTimer, TimerKind, OutboxTimer, ScalerTimer,
                             releases::ReleaseTimer>;
  using Settings = ServiceSettings;
  using ConnectionSettings = serving::ConnectionSettings;
  using Step = core::Step;
  static constexpr auto kAdminCommands = [] {
    std::array<core::AdminCommand, UpstreamClient::kAdminCommands.size() + 1> all{};
    std::ranges::copy(UpstreamClient::kAdminCommands, all.begin());
    all.back() = {"run TIMER [TICK]",
                  "Start the handler of a timer now, such as `run every-24h`, optionally with "
                  "another `{tick}`."};
    return all;
  }();
  static constexpr auto kMetrics = core::concat_metrics(
      kQueueMetrics,
      std::array{&kCacheHits, &kCacheMisses, &kInvalidationsLost, &kMessagesProcessed, &kTimerRuns,
                 &kFallbacks, &kCompensations, &kOutboxLength, &kWantedNodes, &kMissingNodes,
                 &releases::kRunningVersion, &releases::kRollbacks, &resilience::kIdempotentReplays,
                 &resilience::kIdempotencyConflicts},
      kAnnouncingMetrics, metrics_of(kUpstream), metrics_of(kCacheUpstream),
      kSharedUpstreamMetrics);

  Service(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Request& m);
  void on_message(Step& step, core::NodeId from, const interfaces::Delivery& m);
  void on_message(Step& step, core::NodeId, const interfaces::LockLost& m);
  void on_message(Step& step, core::NodeId from, const interfaces::TokenChecked& m);
  void on_message(Step&, core::NodeId from, const interfaces::OwnToken& m) {
    guard_.on_own_token(from, m);
  }
  void on_message(Step& step, core::NodeId from, const Probe& m);
  void on_message(Step& step, core::NodeId from, const UpstreamMessage auto& m) {
    upstreams_.on_message(step, from, m);
    drain_results(step);
  }
  // From the cache, or from another service's cache: this node's callers hold an outdated value.
  void on_message(Step& step, core::NodeId from, const Invalidate& m) {
    invalidations_.on_key_changed(step, m.key, m.version, from);
  }
  void on_message(Step& step, core::NodeId, const membership::JoinSwim& m) {
    swim_.join_group(step, m);
  }
  void on_message(Step& step, core::NodeId from, const LoadReport& m) {
    scaler_.on_message(step, from, m);
  }
  void on_message(Step& step, core::NodeId from, const WantedNodes& m) {
    scaler_.on_message(step, from, m);
    update_subscriptions(step);
  }
  void on_message(Step& step, core::NodeId from, const releases::ReleaseOrder& m);
  void on_message(Step&, core::NodeId from, const releases::ReleaseReport& m) {
    release_controller_.on_report(from, m);
  }
  void on_part(Step&, membership::SwimAgent&, std::uint64_t) {}
  void on_timer(Step& step, core::Timer<QueueTimer> timer);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_timer(Step& step, core::Timer<OutboxTimer> timer);
  void on_timer(Step& step, core::Timer<ScalerTimer> timer);
  void on_timer(Step& step, core::Timer<releases::ReleaseTimer> timer);
  void on_timer(Step& step, UpstreamClient::Timer timer);
  void on_settings(Step& step, const Settings& settings);
  void on_connection_setting(Step& step, std::size_t connection, std::string_view setting,
                             std::string_view value);
  std::string on_admin_command(Step& step, std::string_view line);
  const Insides& insides() const { return shown_; }
  core::RoleInfo role_info() const;

  class Invariants : PathInvariants<Service> {
   public:
    std::string after(std::span<const Service* const> all, std::size_t stepped);

   private:
    std::uint32_t largest_batch_ = 0;  // Lowering it takes back no order.
  };
  const RequestQueue* request_queue() const { return &queue_; }
  const Upstreams& upstreams() const { return upstreams_; }
  OpenConnections connections() const { return {}; }
  friend bool operator==(const Service&, const Service&) = default;

 private:
  enum class LockState : std::uint8_t { none, waiting, holding };
  struct OpenRun {
    HandlerRun run;
    LockState lock = LockState::none;
    std::string awaited_lock{};
    friend bool operator==(const OpenRun&, const OpenRun&) = default;
  };
  struct OpenTimerRun {
    std::uint64_t id = 0;  // Of its request.
    std::optional<core::Time>
        as_of{};  // The time that its handler sees, if a command has chosen one.
    friend bool operator==(const OpenTimerRun&, const OpenTimerRun&) = default;
  };
  // A message that is being processed.
  struct OpenDelivery {
    core::NodeId library;
    std::uint64_t id = 0;
    core::Time since{};
    friend bool operator==(const OpenDelivery&, const OpenDelivery&) = default;
  };

  // Starting handlers (service.cc).
  void update_subscriptions(Step& step);
  void start_periodic_handlers(Step& step, core::Duration period,
                               std::optional<core::Time> as_of = {});
  void begin_if_admitted(Step& step, Ticket ticket, const auto& ask_guard);
  void begin_handler(Step& step, Ticket ticket);
  void on_own_reply(Step& step, const Reply& reply);
  void drain_results(Step& step);
  void show_locks();
  void report_metrics(Step& step);
  std::uint64_t new_operation(Step& step) const;
  Scaler::Work work_so_far(core::Time now) const;

  // Releases and shadows (releasing.cc).
  bool is_serving() const { return scaler_.is_serving() && !release_agent_.is_restarting(); }
  void answer(Step& step, Ticket ticket, Reply reply);
  void report_version(Step& step);
  bool is_dry_run(Ticket ticket) const;
  bool has_effect(const PlannedCall& call, const Request& request) const;

  // Running them (running.cc).
  void advance(Step& step, Ticket ticket);
  void begin_task(Step& step, Ticket ticket, std::size_t index, const HandlerRun::Task& task);
  void add_outbox(Step& step, const HandlerRun& run, Request& update) const;
  void expect_message(const HandlerRun& run, const PlannedAction& action, Request& write);
  void finish_task(Step& step, Ticket ticket, std::size_t index, Reply reply);
  void set_lock_state(OpenRun& open, LockState state);
  void finish_handler(Step& step, Ticket ticket);
  void announce_changes(Step& step, const RequestQueue::OpenRequest& open, const Reply& reply);
  Reply execute_in_memory(Step& step, const Request& request);
  ActionCalls::Context call_context(Step& step) { return {step, upstreams_, settings_.on_write}; }

  core::NodeId id_;
  std::string group_;  // Its nodes share the messages of a topic.
  std::size_t shard_;
  releases::Agent release_agent_;
  releases::Controller release_controller_;
  Settings given_settings_;
  Settings settings_;  // In the version that it runs.
  RequestQueue queue_;
  Upstreams upstreams_;
  Plans plans_;
  std::map<Ticket, OpenRun> runs_;
  std::map<std::uint64_t, OpenDelivery> deliveries_;  // By the ID of their request in the queue.
  core::Duration message_time_{};  // How long the deliveries that have ended were open.
  ActionCalls calls_;
  Outbox outbox_;
  MemoryStore memory_;
  WriteDeduplicator deduplicator_;
  InvalidationPublisher invalidations_;
  Scaler scaler_;
  Guard guard_;
  std::optional<std::string> shadow_write_;  // The key that a mirrored request has written.
  interfaces::SessionToken
      own_session_;  // Messages and timers have no user, so theirs is the node.
  bool is_subscribed_ = false;
  std::size_t lock_waiters_ = 0, lock_holders_ = 0;  // Among its runs.
  std::map<std::string, OpenTimerRun> timer_runs_;   // By handler.
  Insides shown_;
};

}  // namespace serving
