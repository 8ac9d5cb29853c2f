// A cache node in the request path: memcached or Redis next to a store, a CDN edge in front of
// services, or a write-back cache in front of a database. Storage and eviction are in policies/;
// request handling is in paths/.
//
//   aside           the caller fetches a missing value and fills the cache using the lease it was
//                   given (Nishtala et al., Scaling Memcache at Facebook, NSDI 2013, section
//                   3.2.1). Writes go elsewhere; the cache is notified.
//   read_through    the cache fetches missing values. A write is forwarded upstream and drops the
//                   key.
//   write_through   the same, but a write is cached once the upstream has stored it.
//   write_back      a write is acknowledged immediately and flushed upstream later. A crash in
//                   between loses it.
//
// Compare-and-swaps, counters and sets are writes like any other; one whose condition did not hold
// drops its key. A transaction bypasses the cache and drops all its keys. A write-back cache
// refuses transactions, because it flushes keys one by one. Sent to a cache in aside mode, all of
// them work on the cached values, as in memcached.
//
// In front of a service, a call of a cacheable endpoint (core/offer.h) is a get of `/ENDPOINT/KEY`. Any
// request that may write drops these answers for its key, as an unsafe method does in HTTP (RFC 9111,
// section 4.4).
//
// Caches can be chained, each with its own TTL; a value's age accumulates. With `track`, readers of
// a key are notified when it changes, and they notify their own readers.
//
// Guarantees
//   1. Every request is answered once (request_queue.h). A request waiting for another's fetch is
//      answered when that ends, or retries the lookup if the key changed or the lease timed out. A
//      request that arrives after a change thus never gets a value fetched before it.
//   2. read_through and write_through: a write is acknowledged only if the upstream acknowledged
//      it, and no older value is served afterwards. A write with an unknown outcome also drops the
//      key.
//   3. write_back: until a dirty key is stored, its newest value is served from here, regardless of
//      eviction. A duplicate write is applied once while its number is remembered.
//   4. aside: a fill whose lease predates the key's last change is rejected, unless its version
//      shows that it is no older. So is one whose lease predates a crash, since the changes made
//      meanwhile are forgotten.
//
// Not implemented: negative caching, and scans, since a front cache has no keys of its own.
#pragma once
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/caching/metrics.h"
#include "mechanisms/caching/paths/read_path.h"
#include "mechanisms/caching/paths/write_back.h"
#include "mechanisms/core/contract.h"
#include "mechanisms/serving/invalidation_publisher.h"
#include "mechanisms/serving/request_queue.h"
#include "mechanisms/serving/upstreams.h"
#include "mechanisms/serving/write_deduplicator.h"

namespace serving {

enum class CacheMode : std::uint8_t { aside, read_through, write_through, write_back };
constexpr auto names(CacheMode) {
  return std::array<std::string_view, 4>{"aside", "read_through", "write_through", "write_back"};
}

struct CacheServerSettings {
  RequestQueue::Settings requests = default_queue();
  CacheMode mode = CacheMode::read_through;
  core::Duration hit_rate_window = std::chrono::seconds(10);
  caching::ReadSettings read;
  caching::CacheSettings keep;
  caching::WriteBackSettings back;
  bool idempotent = true;
  WriteDeduplicator::Settings remember;
  caching::TrackingTable::Settings track;
  ConnectionFlaws flaws;
  FIELDS(CacheServerSettings, requests, mode, hit_rate_window, read, keep, back, idempotent,
         remember, track, flaws)
  static constexpr auto kDeclared = std::array{
      core::Setting{
          "mode", "", "", "",
          "With a store behind it: who fetches missing values, and when a write is acknowledged."},
      core::Setting{"hit_rate_window", "100ms", "1h", "", "Time window for the reported hit rate."},
      core::Setting{"idempotent", "", "", "",
                    "write_back: a retried write with the same ID is applied only once."}};
  core::Contract contract(const core::GroupContext& group) const;

 private:
  static RequestQueue::Settings default_queue() {
    RequestQueue::Settings settings;
    // With its two messages, what Redis takes: `tests/bench/run costs`.
    settings.work.time = core::Distribution::exponential(std::chrono::microseconds(7));
    return settings;
  }
};

class CacheServerInvariants;

class CacheServer {
 public:
  struct Insides {
    std::uint64_t entries{}, bytes{}, dirty{};
    std::uint32_t open{};
    core::WorkerStats work;
    std::vector<core::KeyState> newest;  // The most recently requested keys.
    FIELDS(Insides, entries, bytes, dirty, open, work, newest)
    friend core::Picture picture(const Insides& shown) {
      return {.workers = shown.work, .keys = core::KeysSummary{shown.entries, shown.newest}};
    }
  };
  enum class TimerKind : std::uint8_t {
    look,   // A request has timed out waiting for another's fetch.
    flush,  // A written value is due to be flushed.
  };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 2>{"look", "flush"};
  }
  using Messages = WithUpstreamMessages<Request, Probe, Invalidate>;
  using ConnectionSettings = serving::ConnectionSettings;
  using Requests = core::Types<Request>;
  static constexpr bool kUpstreamIsOptional = true;  // Without a store, its callers fill it.
  using Timers = core::Types<TimerKind, QueueTimer, UpstreamTimer>;
  using Durable = core::NoDurableState;
  using Settings = CacheServerSettings;
  using Step = core::Step;
  using Invariants = CacheServerInvariants;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"clear", "Drop all values except dirty ones, leaving the cache cold."},
      core::AdminCommand{"warm N", "Prefetch the first N keys from the store, a few at a time."}};
  static constexpr auto kMetrics =
      core::concat_metrics(kQueueMetrics,
                           std::array{&caching::kHits,
                                      &caching::kMisses,
                                      &caching::kHitRate,
                                      &caching::kEntries,
                                      &caching::kBytes,
                                      &caching::kEvictions,
                                      &caching::kExpired,
                                      &caching::kFetches,
                                      &caching::kWaits,
                                      &caching::kStale,
                                      &caching::kRefreshes,
                                      &caching::kFillsRefused,
                                      &caching::kDirtyKeys,
                                      &caching::kWritesAtRisk,
                                      &caching::kDirtyAge,
                                      &caching::kFlushes,
                                      &caching::kCoalesced,
                                      &caching::kMemoryUsed,
                                      &caching::kGetLatency,
                                      &caching::kSetLatency,
                                      &caching::kCallers,
                                      &caching::kTraffic,
                                      &resilience::kIdempotentReplays,
                                      &resilience::kIdempotencyConflicts},
                           kAnnouncingMetrics, metrics_of(kUpstream));

  CacheServer(const core::Roster& roster, const Settings& settings, Durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Request& m);
  void on_message(Step& step, core::NodeId from, const Probe& m);
  void on_message(Step& step, core::NodeId from, const Invalidate& m);
  void on_message(Step& step, core::NodeId from, const UpstreamMessage auto& m) {
    store_.on_message(step, from, m);
    drain_upstream_results(step);
  }
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_timer(Step& step, core::Timer<QueueTimer> timer);
  void on_timer(Step& step, UpstreamClient::Timer timer);
  void on_settings(Step& step, const Settings& settings);
  void on_connection_setting(Step& step, std::size_t connection, std::string_view setting,
                             std::string_view value) {
    store_.set(step, connection, setting, value);
    drain_upstream_results(step);
  }
  std::string on_admin_command(Step& step, std::string_view command_line);
  const Insides& insides() const { return shown_; }
  core::RoleInfo role_info() const { return {"cache", 0}; }
  const std::string& name() const { return name_; }
  const caching::ReadPath& read_path() const { return path_; }
  const caching::WriteBack& write_back_buffer() const { return back_; }
  friend bool operator==(const CacheServer&, const CacheServer&) = default;

 private:
  static constexpr Ticket kNobody = 0;  // No request is waiting for this errand.
  static constexpr std::size_t kWarmingAtOnce = 4;

  // An upstream request and its purpose.
  struct UpstreamCall {
    enum class Purpose : std::uint8_t { fetch, warm, write, pass, flush, list };
    Purpose why{};
    Ticket ticket = kNobody;
    std::string key{};
    caching::Lease lease = 0;  // fetch, warm.
    core::Time began{};
    bool deletes = false;    // flush.
    std::size_t wanted = 0;  // list: how many keys to warm.
    bool overtaken = false;  // write: a caller may have seen a later value meanwhile.
    friend bool operator==(const UpstreamCall&, const UpstreamCall&) = default;
  };
  // Requests waiting for another request's fetch.
  struct FetchWaiters {
    caching::Lease lease = 0;
    std::vector<Ticket> tickets;
    friend bool operator==(const FetchWaiters&, const FetchWaiters&) = default;
  };

  // True in aside mode, or if it has no upstream to fetch from.
  bool is_cache_aside() const { return settings_.mode == CacheMode::aside || store_.empty(); }
  void drain_upstream_results(Step& step);
  void process_request(Step& step, Ticket ticket);
  void send_upstream(Step& step, UpstreamCall errand, Request request);
  void on_upstream_reply(Step& step, const UpstreamCall& errand, const Reply& reply);
  void answer(Step& step, Ticket ticket, Reply reply);
  void report_metrics(Step& step);
  void report_usage(Step& step);
  void note_recent_key(const std::string& key);
  std::vector<core::KeyState> recent_key_states(core::Time now) const;
  void report_counters(Step& step);

  // Endpoints.
  const core::Offer& origin() const;
  Request as_call_if_answer(Request get) const;
  void drop_answers(Step& step, const Request& request);

  // Reading.
  void serve_get(Step& step, Ticket ticket, bool again = false);
  void park_request(Step& step, Ticket ticket, const std::string& key);
  void unpark_request(Ticket ticket);
  // Makes this the lease that waiters on the key wait for.
  void set_awaited_lease(const std::string& key, caching::Lease lease);
  void fetch(Step& step, UpstreamCall::Purpose why, Ticket ticket, const std::string& key,
             caching::Lease lease);
  void on_fetched(Step& step, const UpstreamCall& errand, const Reply& reply);
  void on_fetch_failed(Step& step, const UpstreamCall& errand, Reply reply);
  // Answers the requests waiting for this lease; those waiting for another lease keep waiting.
  void answer_waiting(Step& step, const std::string& key, caching::Lease lease, const Reply& reply);
  void retry_waiters(Step& step, const std::string& key);
  void warm_next_key(Step& step);
  void on_warmup_keys(Step& step, const UpstreamCall& errand, const Reply& reply);

  // Writing.
  void handle_aside_write(Step& step, Ticket ticket, const Request& request);  // aside
  Reply update_in_place(Step& step, const Request& request, core::NodeId from);
  void send_transaction(Step& step, Ticket ticket, const Request& request);
  void mark_writes_stale(const std::string& key);
  void on_written(Step& step, const UpstreamCall& errand, const Reply& reply);  // through
  void buffer_write(Step& step, Ticket ticket, const Reply* base = nullptr);    // back
  std::optional<Reply> previous_value(const Request& request, core::Time now,
                                      const Reply* base) const;
  void flush_dirty_entries(Step& step);
  void on_flushed(Step& step, const UpstreamCall& errand, const Reply& reply);
  void schedule_flush(Step& step);
  void report_cached_value(Step& step, const std::string& key) const;
  void flush_evicted_first(Step& step);
  void invalidate_key(Step& step, const std::string& key, caching::Version version,
                      core::NodeId by);
  void cache_new_value(Step& step, const std::string& key, const std::string& value,
                       caching::Version version, core::NodeId by);

  std::string name_;
  Settings settings_;
  RequestQueue queue_;
  Upstreams store_;  // One connection at most.
  caching::ReadPath path_;
  caching::WriteBack back_;
  WriteDeduplicator deduplicator_;
  InvalidationPublisher invalidations_;
  std::map<UpstreamClient::Tag, UpstreamCall> errands_;
  UpstreamClient::Tag last_errand_ = 0;
  std::map<std::string, FetchWaiters> waiting_;
  std::map<caching::Lease, core::Time> granted_;  // aside: grant times, to measure fetch duration.
  std::deque<std::string> to_warm_;
  std::size_t warming_ = 0;                // Warming fetches in flight.
  std::optional<core::Time> flush_again_;  // After a failed flush: the earliest retry.
  std::uint64_t hits_ = 0, misses_ = 0;
  // Earlier samples of both counts, within the window.
  std::deque<std::pair<std::uint64_t, std::uint64_t>> before_;
  caching::ReadPath::Counts reported_reads_;
  caching::Cache<std::string, caching::ReadPath::CachedValue>::Counts reported_cache_;
  caching::WriteBack::Counts reported_write_back_;
  std::map<core::NodeId, core::Time> callers_;  // When each was last answered.
  std::uint64_t unreported_bytes_ = 0;
  Insides shown_;
  std::vector<std::string> recent_keys_;  // Recent keys, without duplicates.
};

}  // namespace serving
