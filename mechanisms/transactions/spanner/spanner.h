// A database over many Raft or Paxos groups, following Corbett and others, Spanner: Google's
// Globally-Distributed Database (2012); section numbers in comments refer to that paper. Read-write
// transactions take locks on the leaders of their ranges and use two-phase commit, with every step
// in a replicated log. Timestamps come from clocks with a known error bound, and a commit is
// acknowledged only once its timestamp is certainly past. So read-only transactions need no locks:
// they read at a timestamp, on the leader or on any copy.
//
// Guarantees, as long as no clock is further off than it says
//   1. Transactions are strictly serializable, also those that only read (except reads of the past:
//      `as-of`, `staleness`).
//   2. With hybrid clocks (Taft and others, CockroachDB: The Resilient Geo-Distributed SQL
//      Database, 2020) they are serializable.
//   3. No commit is lost or partly applied while a majority of each range's nodes survives. A
//      client that retries gets the original outcome.
//
// All of this holds while ranges split, merge and move. Left out: collecting old decisions.
//
// gateway.cc is the side of the node that a client asks, leader.cc that of a range's leader,
// snapshots.cc reads without locks, reshaping.cc splits and merges, collection.cc drops old
// versions.
#pragma once
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "mechanisms/consensus/store/ranges.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/serving/messages.h"
#include "mechanisms/time/ntp/client.h"
#include "mechanisms/transactions/spanner/in_flight.h"
#include "mechanisms/transactions/spanner/settings.h"
#include "mechanisms/transactions/spanner/tablet.h"

namespace spanner {

class Invariants;  // invariants.h

using consensus::RangeId;
using transactions::Access;
using transactions::TransactionReply;

enum class TimerKind : std::uint8_t {
  tick,      // Renew leases and update the other copies.
  step,      // Per transaction: the application's think time is over.
  patience,  // Per transaction: it is making no progress.
  wait,      // Per commit: its timestamp should be in the past.
};
constexpr auto names(TimerKind) {
  return std::array<std::string_view, 4>{"tick", "step", "patience", "commit_wait"};
}

// No transaction gets an id below this again.
struct ReserveIds {
  TransactionId until{};
  FIELDS(ReserveIds, until)
};

// TrueTime (section 3): the true time is between the first and the last.
struct TrueTimeInterval {
  Timestamp earliest{}, middle{}, latest{};
};

// Whether the numbers that a transaction has read add up to what the application requires.
bool meets_requirement(const Access& requirement, const std::vector<AccessResult>& results);

class Spanner {
 public:
  using Ranges = consensus::Ranges<Tablet>;

 private:
  core::Parts<Ranges, ""> ranges_;      // One part that holds all ranges.
  core::Parts<ntp::Client, ""> clock_;  // One, if it is connected to time servers.

 public:
  static constexpr std::tuple kParts{&Spanner::ranges_, &Spanner::clock_};
  struct Durable {
    core::DurableParts<Ranges, ""> ranges;
    core::DurableParts<ntp::Client, ""> clock;
    static constexpr std::tuple kParts{&Durable::ranges, &Durable::clock};
    TransactionId reserved = 0;
    using Writes = core::Types<ReserveIds>;
    void apply(const ReserveIds& write) { reserved = write.until; }
    void write_snapshot(core::Step& step) const { step.persist(ReserveIds{reserved}); }
  };
  using Messages =
      core::Types<TransactionRequest, Lock, Locked, TryLater, PrepareRequest, Prepared,
                  CommitRequest, Committed, Finish, Inquire, ReadKey, ReadReply, ClosedTimestamps,
                  TooOld, OldestRead, ResolvedTimestamp, serving::AskTable>;
  using Requests = core::Types<ntp::Request>;
  // Without NTP servers, it trusts its own clock.
  static constexpr bool kUpstreamIsOptional = true;
  static constexpr bool kForwards = true;
  using Timers = core::Types<TimerKind>;
  using Settings = spanner::Settings;
  struct Insides {
    core::Duration clock_correction{}, clock_error{}, commit_wait{};
    std::uint64_t ranges{}, led{}, keys{}, running{}, prepared{}, locks{};
    std::vector<core::LockRow> contended;  // The lock tables of ranges with a waiting transaction.
    std::vector<core::WaitEdge> waits;
    std::vector<core::ShardCopy> copies;
    FIELDS(Insides, clock_correction, clock_error, commit_wait, ranges, led, keys, running,
           prepared, locks, contended, waits, copies)
    friend core::Picture picture(const Insides& shown) {
      return {.clock = core::ClockCorrection{shown.clock_correction, shown.clock_error,
                                             shown.commit_wait},
              .keys = core::KeysSummary{shown.keys},
              .locks = shown.contended,
              .waits = shown.waits,
              .placement = {"range", shown.copies}};
    }
  };
  using Invariants = spanner::Invariants;
  using Step = core::Step;
  static constexpr auto& kAdminCommands = consensus::kRangeAndRaftCommands;
  static constexpr auto kMetrics = core::concat_metrics(
      std::array{&metrics::kCommits, &metrics::kAborts, &metrics::kConflicts, &metrics::kLockWait,
                 &metrics::kCommitWait, &metrics::kClockError, &metrics::kSnapshotReads,
                 &metrics::kLocalReads, &metrics::kRestarts, &metrics::kCollected},
      consensus::kRangeMetrics, consensus::AnyServer::kMetrics, ntp::Client::kMetrics);
  static constexpr std::string_view kLeadingRole = consensus::AnyServer::kLeadingRole,
                                    kEpochWord = consensus::AnyServer::kEpochWord;

  Spanner(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  template <class M>
  void on_message(Step& step, core::NodeId from, const M& message) {
    handle(step, from, message);
    drain_local_work(step);
  }
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  template <class Part>
  void on_part(Step& step, Part&, std::uint64_t) {
    drain_local_work(step);
  }
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const;
  core::RoleInfo role_info() const { return ranges().role_info(); }
  void list_rows(storage::Listing& rows) const;

  const Ranges& ranges() const { return *ranges_.find(0); }  // For invariants, too.
  core::NodeId id() const { return id_; }
  // For each range that it serves: up to which timestamp its copy has every commit that there will
  // ever be.
  std::map<RangeId, Timestamp> resolved_timestamps() const;

 private:
  template <class... M>
  static std::variant<M...> any_of(core::Types<M...>);
  using LocalMessage = decltype(any_of(Messages{}));

  // --- The gateway's.
  void handle(Step& step, core::NodeId from, const TransactionRequest& m);
  void handle(Step& step, core::NodeId from, const serving::AskTable&) {
    step.send(from, ranges().directory().table());
  }
  void handle(Step& step, core::NodeId from, const Locked& m);
  void handle(Step& step, core::NodeId from, const TryLater& m);
  void handle(Step& step, core::NodeId from, const Prepared& m);
  void handle(Step& step, core::NodeId from, const Committed& m);
  void begin_transaction(Step& step, ActiveTransaction transaction, core::Duration after);
  void advance_after(Step& step, TransactionId id, core::Duration pause);
  void lock_next_key(Step& step, TransactionId id);
  bool apply_lock_result(ActiveTransaction& t, const Locked& m);
  void start_prepare_phase(Step& step, TransactionId id);
  void request_commit(Step& step, TransactionId id);
  void fail_transaction(Step& step, TransactionId id);
  void abort_attempt(Step& step, TransactionId id, const std::string& why);
  void finish_transaction(Step& step, TransactionId id, const ActiveTransaction& t,
                          Outcome outcome);
  void on_transaction_timeout(Step& step, TransactionId id);

  // --- Of leaders.
  void handle(Step& step, core::NodeId from, const Lock& m);
  void handle(Step& step, core::NodeId from, const PrepareRequest& m);
  void handle(Step& step, core::NodeId from, const CommitRequest& m);
  void handle(Step& step, core::NodeId from, const Finish& m);
  void handle(Step& step, core::NodeId from, const Inquire& m);
  LeaderState* leader_state(Step& step, RangeId range);
  LeaderState* leader_state(Step& step, RangeId range, const std::string& key);
  void drain_for_reshape(Step& step, RangeId range);
  void count_load(Step& step, const std::string& key, bool reads);
  void on_range_changed(Step& step, RangeId range);
  void on_applied(Step& step, RangeId range, const core::Packed& command);
  void become_leader(Step& step, RangeId range);
  void renew_lease(Step& step, RangeId range);
  void resolve_stalled(Step& step, RangeId range);
  void grant_lock(Step& step, RangeId range, TransactionId id);
  void abort_branch(Step& step, RangeId range, TransactionId id, const std::string& why);
  void release_locks(Step& step, RangeId range, TransactionId id);
  void commit_wait(Step& step, TransactionId id);
  Timestamp assign_timestamp(Step& step, RangeId range, Timestamp after);

  // --- Reads without locks.
  void handle(Step& step, core::NodeId from, const ReadKey& m);
  void handle(Step& step, core::NodeId from, const ReadReply& m);
  void handle(Step& step, core::NodeId from, const ClosedTimestamps& m);
  void begin_read_only(Step& step, TransactionId id);
  void send_reads(Step& step, TransactionId id);
  void send_read(Step& step, TransactionId id, std::uint32_t number);
  bool add_scanned_rows(Step& step, const ReadReply& m);
  ReadReply scan(const TabletState& data, const ReadKey& read) const;
  bool try_serve_read(Step& step, const PendingRead& pending_read);
  void serve_reads(Step& step);
  void close_timestamps(Step& step);

  // --- Garbage collection.
  void handle(Step& step, core::NodeId from, const TooOld& m);
  void handle(Step& step, core::NodeId from, const OldestRead& m);
  void report_oldest_read(Step& step, Timestamp now);
  void handle(Step& step, core::NodeId from, const ResolvedTimestamp& m);
  void broadcast_resolved(Step& step);
  Timestamp min_resolved_timestamp() const;
  void collect_garbage(Step& step);

  void drain_local_work(Step& step);
  template <class M>
  void send_to(Step& step, core::NodeId to, M&& message) {
    if (to == id_) local_messages_.emplace_back(std::forward<M>(message));
    else if (to != core::kNobody) step.send(to, message);
  }
  std::optional<TrueTimeInterval> true_time_now(const Step& step) const;
  std::string point_of(const std::string& key) const;
  RangeId range_at(const std::string& point) const;
  RangeId range_of(const std::string& key) const { return range_at(point_of(key)); }
  ReadResult read_key(const TabletState& data, const std::string& key, Timestamp at) const;
  core::NodeId leader_of(RangeId range) const;
  core::NodeId leader_of(const std::string& key) const { return leader_of(range_of(key)); }
  const Tablet* find_tablet(RangeId range) const { return ranges().find(range); }
  bool propose(Step& step, RangeId range, const core::Packed& command);
  TransactionId new_id(Step& step);

  core::NodeId id_;
  std::vector<core::NodeId> peers_;
  storage::InitialData initial_data_;
  Settings settings_;
  TransactionId reserved_ = 0, last_id_ = 0;
  std::map<TransactionId, ActiveTransaction> running_;
  std::map<TransactionId, ReadOnlyTransaction> reading_;
  std::map<RangeId, LeaderState> leads_;
  // Commits in commit wait, and since when.
  std::map<TransactionId, std::pair<RangeId, core::Time>> waits_;
  core::Duration last_commit_wait_{};
  std::vector<PendingRead> reads_;
  std::map<RangeId, ClosedRange> closed_;
  // By gateway, and when it was reported.
  std::map<core::NodeId, std::pair<Timestamp, core::Time>> oldest_reads_;
  std::map<std::string, ResolvedTimestamp> complete_;  // As reported, by the start of the span.
  core::Time reported_{};                              // When this node last reported its own.
  Timestamp hybrid_ = 0;                               // The latest timestamp that it has seen.
  std::deque<LocalMessage> local_messages_;            // Messages to itself.
};

}  // namespace spanner
