// A node's inbound side: requests arrive, wait for a worker, are processed and are answered. The
// node decides what to do once a worker has a request. While waiting for other nodes it may release
// the worker (like an event loop server) or hold it (like a thread-per-request server).
//
// On arrival, a request passes a rate limit per user or address, an adaptive concurrency limit, and
// the queue, which sheds what it cannot serve in time, in that order. Each can be disabled.
//
// Guarantees
//   1. Every request is answered exactly once, unless the node crashes.
//   2. No request starts while all workers are busy, and none waits while one is free.
//   3. Every health check is answered exactly once, unless the node crashes. A queued check does
//      not count as a request and bypasses the rate and adaptive limits; it fails if the queue
//      sheds it.
//   4. A rejected request is not executed: network duplicates are not mistaken for new requests
//      (duplicate_filter.h).
#pragma once
#include "mechanisms/core/containers/id_map.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/resilience/concurrency_limit.h"
#include "mechanisms/resilience/keyed_limiter.h"
#include "mechanisms/serving/duplicate_filter.h"
#include "mechanisms/serving/messages.h"
#include "mechanisms/serving/telemetry/span_reporter.h"
#include "mechanisms/serving/worker_pool.h"

namespace serving {

// What a node tests before answering a health check.
enum class HealthCheckDepth : std::uint8_t {
  shallow,  // Nothing: an immediate answer shows that it is alive.
  queued,   // Its queue: the check waits for a worker, so an overloaded node misses it.
  deep,     // Its upstreams: it is unhealthy if it cannot reach them.
};
constexpr auto names(HealthCheckDepth) {
  return std::array<std::string_view, 3>{"shallow", "queued", "deep"};
}

inline constexpr core::Metric kRequests{"requests_total", core::Metric::Kind::counter, "requests",
                                        "Requests received."};
inline constexpr core::Metric kAnswered{"requests_answered_total", core::Metric::Kind::counter,
                                        "requests", "Requests answered successfully.",
                                        core::BetterDirection::higher};
inline constexpr core::Metric kRejected{"requests_rejected_total", core::Metric::Kind::counter,
                                        "requests", "Requests rejected on arrival.",
                                        core::BetterDirection::lower};
inline constexpr core::Metric kErrors{
    "requests_failed_total", core::Metric::Kind::counter, "requests",
    "Requests that were admitted but ended in an error.", core::BetterDirection::lower};
inline constexpr core::Metric kTooLate =
    core::with_meaning(core::Metric::Meaning::shed_request,
                       {"requests_too_late_total",
                        core::Metric::Kind::counter,
                        "requests",
                        "Requests dropped from the queue because their deadline had passed.",
                        core::BetterDirection::lower,
                        {},
                        "drops %/s: too late"});
inline constexpr core::Metric kInVain{"work_in_vain_total", core::Metric::Kind::counter, "requests",
                                      "Requests completed after the caller had stopped waiting.",
                                      core::BetterDirection::lower};
inline constexpr core::Metric kInFlight{"requests_in_flight", core::Metric::Kind::gauge, "requests",
                                        "Requests received and not yet answered."};
inline constexpr core::Metric kUtilisation =
    core::utilization_of(core::Resource::workers, "worker_utilization_percent",
                         "Worker utilization since the last sample.");
inline constexpr core::Metric kDuration = core::with_meaning(
    core::Metric::Meaning::response_time,
    {"request_duration_ms", core::Metric::Kind::timing, "ms",
     "Time from arrival to response, for answered requests.", core::BetterDirection::lower});

inline constexpr std::array kQueueMetrics{&kRequests,
                                          &kAnswered,
                                          &kRejected,
                                          &kErrors,
                                          &kTooLate,
                                          &kInVain,
                                          &resilience::kQueueLength,
                                          &kInFlight,
                                          &kUtilisation,
                                          &resilience::kQueueDelay,
                                          &kDuration,
                                          &resilience::kShed,
                                          &resilience::kRateLimited,
                                          &resilience::kRateLimitDelay,
                                          &resilience::kRateLimitKeys,
                                          &resilience::kRateLimitEvicted,
                                          &resilience::kConcurrencyLimit,
                                          &resilience::kConcurrencyRejected};

enum class QueueTimer : std::uint8_t {
  turn,     // A request's rate limit delay has ended.
  served,   // A worker has finished a request.
  measure,  // Periodic sampling of what the node displays.
};
constexpr auto names(QueueTimer) {
  return std::array<std::string_view, 3>{"turn", "served", "measure"};
}

class RequestQueue {
 public:
  // Known bugs, each read at exactly one `if`.
  struct Flaws {
    bool leak_limit{};
    FIELDS(Flaws, leak_limit)
    static constexpr auto kDeclared =
        std::array{core::Setting{"leak_limit", "", "", "",
                                 "The adaptive limit keeps counting requests that the queue has "
                                 "shed, until it admits none at all."}};
  };

  struct Settings {
    static constexpr bool kFlattenSettings = true;
    WorkerPool::Settings work;
    bool rate_limit = false;
    resilience::KeyedLimiter::Settings limits;
    resilience::Limiter::Settings limit;
    bool adaptive_limit = false;
    resilience::ConcurrencyLimit::Settings adapt;
    HealthCheckDepth health = HealthCheckDepth::shallow;
    Flaws flaws;
    FIELDS(Settings, work, rate_limit, limits, limit, adaptive_limit, adapt, health, flaws)
    static constexpr auto kDeclared = std::array{
        core::Setting{"rate_limit", "", "", "", "Apply a rate limit to new requests."},
        core::Setting{"adaptive_limit", "", "", "",
                      "Apply an adaptive limit to requests in flight."},
        core::Setting{"health", "", "", "",
                      "What a health check tests: nothing, the node's queue, or its upstreams."}};
    // As in core::Contract.
    double max_rate() const {
      if (!rate_limit || limits.per != resilience::LimitScope::all) return 0;
      return 1000.0 * limit.limit / core::to_ms(limit.period);
    }
  };

  struct OpenRequest {
    core::NodeId from = core::kNobody;
    Request request;
    core::Time came{};
    std::optional<core::Time> until;  // The request's deadline.
    bool working = false;             // A worker has it.
    bool counted = false;             // Counted by the adaptive limit.
    bool probe = false;               // A health check rather than a request.
    friend bool operator==(const OpenRequest&, const OpenRequest&) = default;
  };

  explicit RequestQueue(const Settings& settings, SpanReporter spans = {})
      : settings_(settings),
        workers_(settings.work),
        limiter_(settings.limits, settings.limit),
        adaptive_(settings.adapt),
        spans_(std::move(spans)) {}

  void start(Step& step);
  void set(Step& step, const Settings& settings);

  // `from` is kNobody for the node's own, such as a message of a topic: see take_own_replies().
  void on_request(Step& step, core::NodeId from, const Request& request);
  // For a node that is not in service.
  void turn_away(Step& step, core::NodeId from, const Request& request);
  // `reachable`: whether the node's upstreams are reachable.
  void on_probe(Step& step, core::NodeId from, const Probe& probe, bool reachable);
  // Call first when a worker finishes. If the ticket was a health check, answers it and returns
  // true.
  bool try_answer_probe(Step& step, Ticket ticket);
  // QueueTimer::turn: a request's leaky bucket delay has ended.
  void on_delay_elapsed(Step& step, Ticket ticket) { admit(step, ticket); }
  // QueueTimer::served: a worker has finished this ticket's request. Null if the request is no
  // longer open.
  const OpenRequest* find(Ticket ticket) const;
  // Releases the request's worker before the request is answered.
  void release_worker(Step& step, Ticket ticket);
  // Answers the request and frees its worker. Fills in the ID of `reply`.
  void answer(Step& step, Ticket ticket, Reply reply);
  std::vector<Reply> take_own_replies() { return std::exchange(own_replies_, {}); }
  // How many requests it has shed, limited or found too late since the last call.
  std::uint64_t take_refused_count() { return std::exchange(refused_, 0); }
  // QueueTimer::measure.
  void report_metrics(Step& step);

  std::size_t open_count() const { return open_.size(); }
  // How many open requests have a worker, and how many the adaptive limit admitted.
  struct RequestCounts {
    std::size_t working = 0, counted = 0;
  };
  RequestCounts count_requests() const;
  const Settings& settings() const { return settings_; }
  const resilience::ConcurrencyLimit& concurrency_limit() const { return adaptive_; }
  const WorkerPool& workers() const { return workers_; }
  const core::WorkerStats& worker_stats() const { return shown_; }  // As of the last measurement.
  // Adds the admission limits.
  void add_limits_to_picture(std::vector<core::AdmissionLimit>& gates) const;
  friend bool operator==(const RequestQueue&, const RequestQueue&) = default;

 private:
  static constexpr core::Duration kMeasured = std::chrono::milliseconds(100);

  void send_reply(Step& step, core::NodeId to, Reply&& reply);
  void admit(Step& step, Ticket ticket);
  void enqueue(Step& step, Ticket ticket);
  void send_probe_reply(Step& step, core::NodeId to, std::uint64_t probe, bool healthy) const;
  void begin(Step& step, Ticket ticket, core::Duration waited);
  void dispatch_next(Step& step, const WorkerPool::DispatchResult& next);
  void refuse(Step& step, Ticket ticket, Status why, core::Duration retry_after = {});
  void release_limit(Step& step, const OpenRequest& open_request, bool dropped);

  Settings settings_;
  WorkerPool workers_;
  resilience::KeyedLimiter limiter_;
  resilience::ConcurrencyLimit adaptive_;
  SpanReporter spans_;
  core::IdMap<OpenRequest> open_;
  DuplicateFilter copies_;
  std::vector<Reply> own_replies_;
  Ticket last_ = 0;
  std::uint64_t refused_ = 0;
  core::Duration worked_{};  // Total worker busy time at the last measurement.
  core::Time measured_{};    // The time of that measurement.
  core::WorkerStats shown_;
  // Rate limit rejections since then, and in the previous interval.
  std::uint32_t limited_ = 0, limited_before_ = 0;
};

}  // namespace serving
