// A node's outbound calls: target selection, timeouts, retries, and when not to call at all. There
// is one for each connection (upstreams.h).
//
// A call makes one or more attempts at one or more targets, until one is answered or there is
// nothing left to try:
//   bulkhead -> [ target -> breaker -> connect -> send -> answer ] -> budget -> backoff -> retry
// The order follows resilience4j's documentation: each retry passes the breaker again, and the
// bulkhead covers the whole call. An unusually slow read is hedged with a second, parallel attempt.
//
// Targets are either a pool with balancing, health checks and outlier ejection (balancing/pool.h),
// or shard owners found in the routing table (partitioning/table.h). With a table, a scan is
// scattered to every shard it covers and gathered until all have answered or the deadline passes
// (partitioning/scatter.h); the reply names any missing shards. Reads may also go to a shard's
// replicas, though only the owner has the newest data (shards/read_replicas.h), and hot keys may be
// salted (partitioning/salt.h). A callee with a client library (interfaces/call.h) is reached through
// that, which then is the only target, or one for each shard. Of a service with shards, only the nodes of one
// are balanced over.
//
// Guarantees
//   1. Every call ends in exactly one Result.
//   2. No attempt starts after the call's deadline, and no call ends after it.
//   3. A call that failed with any result other than `timed_out` was not executed. An unanswered
//      attempt may have been, so it makes the call timed_out regardless of later failures.
#pragma once
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/core/containers/id_map.h"
#include "mechanisms/interfaces/call.h"
#include "mechanisms/serving/late_reasons.h"
#include "mechanisms/serving/messages.h"
#include "mechanisms/serving/upstream_insides.h"
#include "mechanisms/serving/upstream_metrics.h"
#include "mechanisms/serving/upstream_options.h"

namespace serving {

class UpstreamClient {
 public:
  using Timer = core::Timer<UpstreamTimer>;
  // Identifies the call in its result; usually the node's ticket.
  using Tag = std::uint64_t;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"drain NODE", "Send it no new requests, but let open ones finish."},
      core::AdminCommand{
          "maint NODE",
          "Take it out of the pool: the others share its keys, and it is not health-checked."},
      core::AdminCommand{"ready NODE", "Put it back in service after drain or maint."},
      core::AdminCommand{
          "weigh NODE WEIGHT",
          "Set its relative share of requests (default 1). Some policies ignore weights."},
      core::AdminCommand{"read-back GROUP/KEY",
                         "Read a key from a store whose connection has `audit` on."}};

  using Settings = ConnectionSettings;

  struct Result {
    Tag tag{};
    Reply reply;
    core::NodeId from = core::kNobody;  // The responder; kNobody if generated locally.
    std::uint32_t attempts = 0;
    std::string position{};  // As in interfaces::CallResult, unless there are several shards.
  };

  // `number` (0 to 255) distinguishes a node's upstreams. `metrics` must be a constant.
  UpstreamClient(std::uint8_t number, const UpstreamMetrics& metrics, Callee callee,
                 const Settings& settings);

  void start(Step& step);
  void set(Step& step, const Settings& settings);
  void set_flaws(const ConnectionFlaws& flaws) { flaws_ = flaws; }

  // Fills in the request's id, patience, attempt and epoch. `until`: the deadline. `over`: a
  // connection's fixed target, or kNobody to pick one for this call.
  void call(Step& step, Tag tag, Request request, std::optional<core::Time> until,
            core::NodeId over = core::kNobody);
  // Picks the target for a new connection; kNobody if there is none. It counts as open there until
  // it is closed.
  core::NodeId open_connection(Step& step, const Request& first);
  void close_connection(core::Time now, core::NodeId target) { pool_.end(now, target, false); }
  void on_reply(Step& step, core::NodeId from, const Reply& reply);
  void on_library_result(Step& step, core::NodeId from, const interfaces::CallResult& result);
  void on_probe_reply(Step& step, core::NodeId from, const ProbeReply& reply);
  void on_timer(Step& step, Timer timer);
  // Returns the next finished call. After each of the methods above, call it until it returns
  // nothing.
  std::optional<Result> take_result();
  void on_table(const partitioning::Table& newer) { table_.merge_newer(newer); }
  // The targets are a registry that lists the real ones: see upstream_targets.cc.
  void on_instances(Step& step, core::NodeId from, const Instances& instances);
  // Runs one of kAdminCommands on each upstream that has the named target. Returns an error, or an
  // empty string.
  static std::string run_admin_command(Step& step, std::string_view line,
                                       const core::NodeNames& names,
                                       std::span<UpstreamClient* const> upstreams);
  // Applies time-based changes: ejections end and breakers turn half open. Calls do this too.
  void advance(Step& step);
  // Whether a call made now would reach any target.
  bool reachable(core::Time now);
  bool is_audited() const {
    return settings_.audit != interfaces::Audit::off && callee_.caller != core::kNobody;
  }
  std::string audited_key(const Request& request) const;
  bool is_on_standby(core::NodeId target) const { return standby_.contains(target); }
  const std::vector<core::NodeId>& targets() const { return targets_; }

  // Whether a reply's ID or a timer's key belongs to this upstream.
  bool owns_id(std::uint64_t id) const { return number_in(id) == number_; }
  static std::size_t number_in(std::uint64_t id) { return id >> kNumberShift; }
  std::size_t open_count() const { return calls_.size(); }
  resilience::BreakerState breaker_state() const;
  // Adds this upstream's display state, including the breakers that are not closed.
  void add_to_insides(core::Time now, std::vector<core::BreakerView>& breakers,
                      UpstreamInsides& all);
  // The counts that the components should have, computed from the open calls and attempts.
  struct ExpectedCounts {
    std::map<core::NodeId, std::uint32_t> picked;  // Attempts, by target.
    std::size_t inside = 0;                        // Calls in the bulkhead.
    std::size_t astray = 0;  // Attempts whose call is missing or does not refer to them.
  };
  ExpectedCounts recount_in_flight() const;
  const Settings& settings() const { return settings_; }
  const resilience::Bulkhead& bulkhead() const { return bulkhead_; }
  const resilience::RetryBudget& budget() const { return budget_; }
  std::uint64_t retry_count() const { return retried_; }  // Since the budget was last replaced.
  const std::map<core::NodeId, resilience::Breaker>& breakers() const { return breakers_; }
  const partitioning::Table& table() const { return table_; }
  const balancing::Pool& pool() const { return pool_; }
  const balancing::KeepalivePool& keepalive_pool() const { return keepalive_; }
  friend bool operator==(const UpstreamClient&, const UpstreamClient&) = default;

 private:
  static constexpr int kNumberShift = 56;
  // After this many consecutive redirects, back off as for an error.
  static constexpr std::uint32_t kMaxMoves = 8;

  struct Call {
    Tag tag{};
    Request request;
    std::optional<core::Time> until;
    core::NodeId over = core::kNobody;  // Its connection's fixed target.
    resilience::Backoff backoff;
    core::Time began{};
    std::vector<std::uint64_t> attempts{};  // Open ones.
    std::uint32_t made = 0;
    std::uint32_t moves = 0;
    bool owner_only = false;       // A replica could not answer.
    std::uint64_t stamp = 0;       // The timestamp for a write to a salted key; otherwise 0.
    bool inside = false;           // The bulkhead.
    bool uncertain = false;        // An attempt was not answered.
    std::uint64_t gathering = 0;   // For part of a scan: that scan's ID; otherwise 0.
    partitioning::ShardId part{};  // Which part,
    partitioning::Range rest{};    // The points not answered yet.
    // Rows received so far, if the shard was split meanwhile.
    std::vector<partitioning::Row> rows{};
    std::uint64_t audit_id = 0;  // Its operation in the history; 0: none.
    bool is_awaited = true;      // Otherwise it has no Result.
    core::NodeId last_target = core::kNobody;
    friend bool operator==(const Call&, const Call&) = default;
  };
  struct Attempt {
    std::uint64_t call{};
    core::NodeId target = core::kNobody;
    core::Time began{};
    resilience::Breaker::Permit pass{};
    bool picked = false;           // Picked from the pool and counted as open there.
    partitioning::Range within{};  // For part of a scan: the requested points.
    friend bool operator==(const Attempt&, const Attempt&) = default;
  };
  using Calls = core::IdMap<Call>;
  // A multi-shard scan, or a read of all parts of a salted key.
  struct ScatterCall {
    Tag tag{};
    bool salted = false;
    partitioning::ScatterGather scatter;
    std::map<partitioning::ShardId, std::string> names;  // The names of its parts.
    std::uint64_t audit_id = 0;
    friend bool operator==(const ScatterCall&, const ScatterCall&) = default;
  };

  std::uint64_t next_id() { return make_id(++last_); }
  std::uint64_t make_id(std::uint64_t number) const {
    return static_cast<std::uint64_t>(number_) << kNumberShift |
           (number & ((1ull << kNumberShift) - 1));
  }
  void begin(Step& step, Call&& call);
  void scatter(Step& step, Tag tag, const Request& request, std::optional<core::Time> until);
  void scan_libraries(Step& step, Tag tag, const Request& request, std::optional<core::Time> until);
  void call_salted(Step& step, Tag tag, const Request& request, std::optional<core::Time> until);
  void read_salted(Step& step, Tag tag, const Request& request, std::optional<core::Time> until);
  void on_part_reply(Step& step, Calls::Entry* call, const Reply& reply,
                     const partitioning::Range& within, core::NodeId from);
  void on_part_ended(Step& step, const Call& call, bool answered);
  void finish_scatter(Step& step, std::uint64_t id);
  void start_attempt(Step& step, Calls::Entry* call);
  void connect(Step& step, std::uint64_t id, core::NodeId target);
  void on_connected(Step& step, std::uint64_t id);
  void on_attempt_failed(Step& step, Calls::Entry* call, const Reply& reply, core::NodeId from);
  void on_redirect(Step& step, Calls::Entry* call, const Reply& reply, core::NodeId from);
  void on_standby(Step& step, Calls::Entry* call, core::NodeId from);
  void end(Step& step, Calls::Entry* call, Reply reply, core::NodeId from);
  // Ends an attempt and updates its target and breaker. An empty `failed` says nothing about the
  // target's health.
  Attempt close_attempt(Step& step, std::uint64_t id, std::optional<bool> failed);
  void abandon_attempt(Step& step, std::uint64_t id);
  resilience::Bulkhead::Compartment compartment_of(const Request& request) const;
  void leave_bulkhead(Step& step, const Request& request);
  core::NodeId choose_target(Step& step, Call& call);
  core::NodeId choose_read_replica(const Step& step, const partitioning::Shard& shard,
                                   const Call& call);
  core::NodeId choose_from_pool(Step& step, const Request& request, std::vector<core::NodeId> but);
  void exclude_other_shards(const Request& request, std::vector<core::NodeId>& but) const;
  void exclude_distant_regions(const Step& step, std::vector<core::NodeId>& but) const;
  void exclude_all_but(const std::vector<core::NodeId>& allowed,
                       std::vector<core::NodeId>& but) const;
  // Returns its operation in the history; 0: none.
  std::uint64_t audit_call(Step& step, const Request& request) const;
  static void end_audit(Step& step, std::uint64_t id, Function function, const Reply& reply);
  void audit_result(Step& step, const Call& call, const Reply& reply) const;
  bool read_back(Step& step, std::string_view key);
  void request_table(Step& step);
  void probe(Step& step, core::NodeId target);
  void set_standby(Step& step, core::NodeId target, bool standby);
  void query_registry(Step& step);
  bool is_registry(core::NodeId node) const;
  void schedule_probes(Step& step);
  void configure_breakers();
  std::string run_admin_command(Step& step, std::string_view verb, core::NodeId target,
                                std::string_view weight);
  resilience::Breaker* breaker_of(core::NodeId target);
  void report_metrics(Step& step) const;
  // `target`: that of the call's last attempt, if the sample is about one call.
  void sample(Step& step, const core::Metric& metric, double value = 1,
              core::NodeId target = core::kNobody) const;
  core::NodeId sampled_peer(const Step& step, core::NodeId target) const;
  bool only_reads(const Request& request) const;
  bool uses_library() const { return !callee_.libraries.empty(); }
  core::NodeId library_of(std::string_view key) const;
  bool spans_shards(const Request& request) const;
  core::NodeId shown_node(core::NodeId target) const;
  // "`payment` is overloaded", for `clause` "is overloaded".
  Reply failure(Status status, std::string_view clause) const;
  std::string reason_for(const Reply& reply) const;

  std::uint8_t number_;
  const UpstreamMetrics* metrics_;
  Callee callee_;
  std::vector<core::NodeId> targets_;
  Settings settings_;
  ConnectionFlaws flaws_;
  balancing::Pool pool_;
  balancing::KeepalivePool keepalive_;
  resilience::RetryBudget budget_;
  std::uint64_t retried_ = 0;
  resilience::Bulkhead bulkhead_;
  resilience::Hedging hedging_;
  std::map<core::NodeId, resilience::Breaker> breakers_;  // With `all`, the key is kNobody.
  partitioning::Table table_;
  // Registries, next to ask first; and the instances they last listed.
  std::vector<core::NodeId> registries_, listed_;
  core::Time cached_until_ = core::Time::min();
  Calls calls_;
  std::map<std::uint64_t, ScatterCall> gatherings_;
  core::IdMap<Attempt> attempts_;
  // Attempts that outlived their call. Their latencies are still measured; otherwise hedging would
  // cut off the tail, lower its own threshold and hedge more and more.
  std::map<std::uint64_t, core::Time> orphans_;
  std::map<std::uint64_t, core::NodeId> probes_;  // Unanswered probes.
  std::set<core::NodeId>
      standby_;  // Out of the pool at their own wish, and probed until that ends.
  LateReasons late_reasons_;
  std::deque<Result> ended_;
  std::uint64_t last_ = 0;
  std::uint64_t turn_ = 0;  // Round-robin counter for reads over owner and replicas.
  // By target, except for those that the pool counts.
  std::map<core::NodeId, std::uint32_t> open_attempts_;
  std::uint64_t stamp_ = 0;  // The timestamp of the last write to a salted key.
};

}  // namespace serving
