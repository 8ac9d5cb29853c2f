// A service: answers requests from users or a proxy using an upstream cache and store. With
// `to = ["caches", "shards"]` in the lab file, the last group is the store, and a cache listed
// before it is tried first (cache-aside: the service fetches missing values). Without upstreams, it
// stores values in its own memory.
//
// It first does its own work on each request (`work`) and then waits for its upstreams. It either
// releases the worker, like an event loop, or holds it, like a thread-per-request server. In the
// second case a slow upstream ties up all workers, and the service stalls although it is idle.
//
// Guarantees
//   1. A write is acknowledged only if the store acknowledged it. Without a store, a duplicate
//      write is applied once while its number is remembered (idempotent).
//   2. on_write = invalidate: before answering a write that did or may have happened, it tells the
//      cache to drop the old values; if that fails, `service_invalidations_lost_total` counts it.
//      An earlier read may still fill the cache with the old value afterwards; preventing that is
//      the cache's job (versions, leases).
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/membership/swim_agent.h"
#include "mechanisms/serving/invalidation_publisher.h"
#include "mechanisms/serving/invariants.h"
#include "mechanisms/serving/request_queue.h"
#include "mechanisms/serving/upstream_client.h"
#include "mechanisms/serving/write_deduplicator.h"

namespace serving {

enum class CacheWritePolicy : std::uint8_t { invalidate, update, keep };
constexpr auto names(CacheWritePolicy) {
  return std::array<std::string_view, 3>{"invalidate", "update", "keep"};
}

inline constexpr core::Metric kCacheHits{"service_cache_hits_total", core::Metric::Kind::counter,
                                         "requests", "Gets served from the cache.",
                                         core::BetterDirection::higher};
inline constexpr core::Metric kCacheMisses{
    "service_cache_misses_total", core::Metric::Kind::counter, "requests",
    "Gets that went to the store because the cache missed or did not answer.",
    core::BetterDirection::lower};
inline constexpr core::Metric kInvalidationsLost{
    "service_invalidations_lost_total", core::Metric::Kind::counter, "requests",
    "Writes whose cache update failed, so the cache may keep serving the old value.",
    core::BetterDirection::lower};

struct ServiceSettings {
  RequestQueue::Settings requests;
  bool hold_workers = false;
  double errors = 0;
  CacheWritePolicy on_write = CacheWritePolicy::invalidate;
  bool idempotent = true;
  WriteDeduplicator::Settings remember;
  InvalidationPublisher::Settings track;
  UpstreamClient::Settings cache;
  UpstreamClient::Settings store;
  FIELDS(ServiceSettings, requests, hold_workers, errors, on_write, idempotent, remember, track,
         cache, store)
  static constexpr auto kDeclared = std::array{
      core::Setting{"hold_workers", "", "", "",
                    "A worker blocks during upstream calls instead of taking another request."},
      core::Setting{"errors", "0", "1", "", "Share of requests that fail, simulating a bug."},
      core::Setting{"on_write", "", "", "",
                    "What a write does to the cache: invalidate the entry, update it, or nothing."},
      core::Setting{"idempotent", "", "", "",
                    "Without a store: a retried write with the same ID is applied only once."}};
  core::LoadModel load_model(std::size_t) const {
    using CacheWrite = core::LoadModel::CacheWrite;
    core::LoadModel model{.service = requests.work.service_model(),
                          .forwarding = core::LoadModel::Forwarding::cache_aside,
                          .routes_by_key = cache.route == RoutingMode::table ||
                                           balancing::uses_hash(cache.balance.policy)};
    model.service->blocks = hold_workers;
    if (on_write == CacheWritePolicy::update) model.cache_write = CacheWrite::update;
    if (on_write == CacheWritePolicy::keep) model.cache_write = CacheWrite::keep;
    return model;
  }
};

class Service {
  membership::SwimAgent swim_;  // For a registry that has chosen SWIM.

 public:
  static constexpr std::tuple kParts{&Service::swim_};
  struct Insides {
    std::uint32_t busy{}, queued{}, open{};
    core::WorkerStats work;
    std::vector<core::BreakerView> breakers;
    UpstreamInsides calls;
    FIELDS(Insides, busy, queued, open, work, breakers, calls)
    friend core::Picture picture(const Insides& shown) {
      return {.workers = shown.work,
              .switches = shown.breakers,
              .results = shown.calls.results,
              .gates = shown.calls.gates};
    }
    friend core::Ring ring(const Insides& shown) {
      return partitioning::make_ring_picture(shown.calls.owners);
    }
  };
  using Messages = core::Types<Request, Reply, Probe, ProbeReply, partitioning::Table, Invalidate,
                               Instances, membership::JoinSwim>;
  using Requests = core::Types<Request>;
  static constexpr bool kUpstreamIsOptional = true;  // Without a store, it keeps the data itself.
  using Timers = core::Types<QueueTimer, UpstreamTimer>;
  using Durable = membership::SwimAgent::Durable;
  using Settings = ServiceSettings;
  using Step = core::Step;
  static constexpr auto& kAdminCommands = UpstreamClient::kAdminCommands;
  static constexpr auto kMetrics = core::concat_metrics(
      kQueueMetrics,
      std::array{&kCacheHits, &kCacheMisses, &kInvalidationsLost, &resilience::kIdempotentReplays,
                 &resilience::kIdempotencyConflicts},
      kAnnouncingMetrics, metrics_of(kUpstream), metrics_of(kCacheUpstream), kScatterMetrics);

  Service(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Request& m) {
    queue_.on_request(step, from, m);
  }
  void on_message(Step& step, core::NodeId from, const Reply& m);
  void on_message(Step& step, core::NodeId from, const Probe& m);
  void on_message(Step& step, core::NodeId from, const ProbeReply& m);
  void on_message(Step& step, core::NodeId from, const partitioning::Table& m);
  void on_message(Step& step, core::NodeId from, const Instances& m);
  // From the cache, or from another service's cache: this node's callers hold an outdated value.
  void on_message(Step& step, core::NodeId from, const Invalidate& m) {
    invalidations_.on_key_changed(step, m.key, m.version, from);
  }
  void on_message(Step& step, core::NodeId, const membership::JoinSwim& m) {
    swim_.join_group(step, m);
  }
  void on_part(Step&, membership::SwimAgent&, std::uint64_t) {}
  void on_timer(Step& step, core::Timer<QueueTimer> timer);
  void on_timer(Step& step, UpstreamClient::Timer timer);
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view words);
  Insides insides() const { return shown_; }
  core::RoleInfo role_info() const { return {"service", 0}; }

  using Invariants = PathInvariants<Service>;
  const RequestQueue* request_queue() const { return &queue_; }
  std::array<const UpstreamClient*, 2> upstreams() const {
    return {store_ ? &*store_ : nullptr, cache_ ? &*cache_ : nullptr};
  }
  OpenConnections connections() const { return {}; }
  friend bool operator==(const Service&, const Service&) = default;

 private:
  // What a request is waiting for.
  enum class Phase : std::uint8_t { asking_cache, asking_store, telling_cache };
  struct RequestState {
    Phase phase{};
    Reply reply;                        // telling_cache: the store's reply.
    std::uint64_t lease = 0;            // asking_store: the lease for filling the cache.
    bool fills = false;                 // asking_store: the cache is healthy but missed.
    std::vector<std::string> untold{};  // telling_cache: further keys that a txn wrote.
    friend bool operator==(const RequestState&, const RequestState&) = default;
  };
  static constexpr std::uint8_t kStore = 0, kCache = 1;  // Upstream numbers.
  static constexpr UpstreamClient::Tag kNobodyAsks = 0;  // A cache fill that no request waits for.
  // A fetch for the cache that no request waits for.
  static constexpr UpstreamClient::Tag kRefresh = 1ull << 63;

  void process_request(Step& step, Ticket ticket);
  void call_upstream(Step& step, UpstreamClient& upstream, Ticket ticket, Request request,
                     Phase phase, Reply reply = {});
  void drain_upstream_results(Step& step);
  void on_cache_reply(Step& step, Ticket ticket, const Reply& reply);
  void on_store_reply(Step& step, Ticket ticket, const Reply& reply);
  void update_cache(Step& step, Ticket ticket, const Reply& reply, std::vector<std::string> keys);
  void fill_cache(Step& step, const Request& request, const Reply& reply, std::uint64_t lease);
  // Returns the lease when the value is absent or could not be fetched.
  void release_lease(Step& step, const Request& request, std::uint64_t lease);
  void refresh_cache(Step& step, const Request& request, std::uint64_t lease);
  void on_refreshed(Step& step, UpstreamClient::Tag tag, const Reply& reply);
  void answer(Step& step, Ticket ticket, const Reply& reply);
  Reply execute_locally_once(Step& step, const Request& request);
  Reply execute_locally(Step& step, const Request& request);

  core::NodeNames names_;
  Settings settings_;
  RequestQueue queue_;
  std::optional<UpstreamClient> cache_, store_;
  InvalidationPublisher invalidations_;
  std::map<Ticket, RequestState> in_progress_;
  std::map<UpstreamClient::Tag, Request> refreshes_;  // Cache fills waiting for their value.
  std::uint64_t last_refresh_ = 0;
  // Without a store: values and their versions.
  std::map<std::string, std::pair<std::string, std::uint64_t>> local_data_;
  std::uint64_t versions_ = 0;
  WriteDeduplicator deduplicator_;
  Insides shown_;
};

}  // namespace serving
