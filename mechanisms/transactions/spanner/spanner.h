// A database over many Raft or Paxos groups, following Corbett and others, Spanner: Google's Globally-Distributed Database (2012); section
// numbers in comments refer to that paper. Read-write transactions take locks on the leaders of their ranges and use two-phase
// commit, with every step in a replicated log. Timestamps come from clocks with a known error bound, and a commit is acknowledged
// only once its timestamp is certainly past. So read-only transactions need no locks: they read at a timestamp, on the leader or
// on any copy.
//
// Guarantees, as long as no clock is further off than it says
//   1. Transactions are strictly serializable, also those that only read (except reads of the past: `as-of`, `staleness`).
//   2. With hybrid clocks (Taft and others, CockroachDB: The Resilient Geo-Distributed SQL Database, 2020) they are serializable.
//   3. No commit is lost or partly applied while a majority of each range's nodes survives. A client that retries gets
//      the original outcome.
//
// All of this holds while ranges split, merge and move. Left out: collecting old decisions.
//
// gateway.cc is the side of the node that a client asks, leader.cc that of a range's leader, snapshots.cc reads without locks,
// reshaping.cc splits and merges, collection.cc drops old versions.
#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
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

enum class Alarm : std::uint8_t {
  tick,      // Renew leases and update the other copies.
  step,      // Per transaction: the application's think time is over.
  patience,  // Per transaction: it is making no progress.
  wait,      // Per commit: its timestamp should be in the past.
};
constexpr auto names(Alarm) { return std::array<std::string_view, 4>{"tick", "step", "patience", "commit_wait"}; }

// No transaction gets an id below this again.
struct ReserveIds {
  Id until{};
  FIELDS(ReserveIds, until)
};

// TrueTime (section 3): the true time is between the first and the last.
struct Interval {
  Timestamp earliest{}, middle{}, latest{};
};

// Whether the numbers that a transaction has read add up to what the application requires.
bool is_met(const Access& requirement, const std::vector<Seen>& seen);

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
    Id reserved = 0;
    using Writes = core::Types<ReserveIds>;
    void apply(const ReserveIds& write) { reserved = write.until; }
    void image(core::Step& step) const { step.persist(ReserveIds{reserved}); }
  };
  using Messages = core::Types<TransactionRequest, Lock, Locked, TryLater, AskPrepare, Prepared, AskCommit, Committed, Finish,
                               Inquire, ReadKey, ReadFound, Closed, TooOld, OldestRead, Complete, serving::AskTable>;
  using Requests = core::Types<ntp::Request>;
  static constexpr bool kUpstreamIsOptional = true;  // Without NTP servers, it trusts its own clock.
  static constexpr bool kForwards = true;
  using Alarms = core::Types<Alarm>;
  using Settings = spanner::Settings;
  struct Insides {
    core::Duration clock_correction{}, clock_error{};
    std::uint64_t ranges{}, led{}, keys{}, running{}, prepared{}, locks{};
    std::vector<core::Lock> contended;  // The lock tables of ranges with a waiting transaction.
    std::vector<core::Wait> waits;
    FIELDS(Insides, clock_correction, clock_error, ranges, led, keys, running, prepared, locks, contended, waits)
    friend core::Picture picture(const Insides& shown) {
      return {.clock = core::ClockReading{shown.clock_correction, shown.clock_error},
              .keys = core::Keys{shown.keys},
              .locks = shown.contended,
              .waits = shown.waits};
    }
  };
  using Invariants = spanner::Invariants;
  using Step = core::Step;
  static constexpr auto& kAdminCommands = consensus::kRangeAndRaftCommands;
  static constexpr auto kMetrics =
      core::joined(std::array{&metrics::kCommits, &metrics::kAborts, &metrics::kCommitWait, &metrics::kClockError,
                              &metrics::kSnapshotReads, &metrics::kLocalReads, &metrics::kRestarts, &metrics::kCollected},
                   consensus::kRangeMetrics, consensus::AnyServer::kMetrics, ntp::Client::kMetrics);
  static constexpr std::string_view kLeadingRole = consensus::AnyServer::kLeadingRole,
                                    kEpochWord = consensus::AnyServer::kEpochWord;

  Spanner(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  template <class M>
  void on_message(Step& step, core::NodeId from, const M& message) {
    take(step, from, message);
    settle(step);
  }
  void on_timer(Step& step, core::Timer<Alarm> timer);
  template <class Part>
  void on_part(Step& step, Part&, std::uint64_t) {
    settle(step);
  }
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view words);
  Insides insides() const;
  core::RoleInfo role_info() const { return ranges().role_info(); }

  const Ranges& ranges() const { return *ranges_.find(0); }  // For invariants, too.
  core::NodeId id() const { return id_; }
  // For each range that it serves: up to which timestamp its copy has every commit that there will ever be.
  std::map<RangeId, Timestamp> complete() const;

 private:
  // --- The gateway's.
  void take(Step& step, core::NodeId from, const TransactionRequest& m);
  void take(Step& step, core::NodeId from, const serving::AskTable&) { step.send(from, ranges().directory().table()); }
  void take(Step& step, core::NodeId from, const Locked& m);
  void take(Step& step, core::NodeId from, const TryLater& m);
  void take(Step& step, core::NodeId from, const Prepared& m);
  void take(Step& step, core::NodeId from, const Committed& m);
  void begin(Step& step, Running transaction, core::Duration after);
  void advance_after(Step& step, Id id, core::Duration pause);
  void advance(Step& step, Id id);
  bool use(Running& t, const Locked& m);
  void prepare(Step& step, Id id);
  void ask_commit(Step& step, Id id);
  void refuse(Step& step, Id id);
  void give_up(Step& step, Id id, const std::string& why);
  void finish(Step& step, Id id, const Running& t, Outcome outcome);
  void on_patience(Step& step, Id id);

  // --- Of leaders.
  void take(Step& step, core::NodeId from, const Lock& m);
  void take(Step& step, core::NodeId from, const AskPrepare& m);
  void take(Step& step, core::NodeId from, const AskCommit& m);
  void take(Step& step, core::NodeId from, const Finish& m);
  void take(Step& step, core::NodeId from, const Inquire& m);
  Lead* serving(Step& step, RangeId range);
  Lead* serving(Step& step, RangeId range, const std::string& key);
  void drain(Step& step, RangeId range);
  void count_load(Step& step, const std::string& key, bool reads);
  void on_range(Step& step, RangeId range);
  void on_applied(Step& step, RangeId range, const core::Packed& command);
  void lead(Step& step, RangeId range);
  void renew_lease(Step& step, RangeId range);
  void look_after(Step& step, RangeId range);
  void grant(Step& step, RangeId range, Id id);
  void abort(Step& step, RangeId range, Id id, const std::string& why);
  void release(Step& step, RangeId range, Id id);
  void commit_wait(Step& step, Id id);
  Timestamp assign(Step& step, RangeId range, Timestamp after);

  // --- Reads without locks.
  void take(Step& step, core::NodeId from, const ReadKey& m);
  void take(Step& step, core::NodeId from, const ReadFound& m);
  void take(Step& step, core::NodeId from, const Closed& m);
  void begin_reading(Step& step, Id id);
  void ask_reads(Step& step, Id id);
  bool serve(Step& step, const Waiting& one);
  void serve_reads(Step& step);
  void close(Step& step);

  // --- Garbage collection.
  void take(Step& step, core::NodeId from, const TooOld& m);
  void take(Step& step, core::NodeId from, const OldestRead& m);
  void report_oldest_read(Step& step, Timestamp now);
  void take(Step& step, core::NodeId from, const Complete& m);
  void report_complete(Step& step);
  Timestamp complete_everywhere() const;
  void collect(Step& step);

  void settle(Step& step);
  template <class M>
  void tell(Step& step, core::NodeId to, const M& message) {
    if (to == id_) own_.push_back(message);
    else if (to != core::kNobody) step.send(to, message);
  }
  std::optional<Interval> now(const Step& step) const;
  RangeId range_of(const std::string& key) const;
  core::NodeId leader_of(const std::string& key) const;
  const Tablet* copy(RangeId range) const { return ranges().find(range); }
  bool propose(Step& step, RangeId range, const core::Packed& command);
  Id new_id(Step& step);

  core::NodeId id_;
  std::vector<core::NodeId> peers_;
  Settings settings_;
  Id reserved_ = 0, last_id_ = 0;
  std::map<Id, Running> running_;
  std::map<Id, Reading> reading_;
  std::map<RangeId, Lead> leads_;
  std::map<Id, std::pair<RangeId, core::Time>> waits_;  // Commits in commit wait, and since when.
  std::vector<Waiting> reads_;
  std::map<RangeId, ClosedRange> closed_;
  std::map<core::NodeId, std::pair<Timestamp, core::Time>> oldest_reads_;  // By gateway, and when it was reported.
  std::map<std::string, Complete> complete_;                               // As reported, by the start of the span.
  core::Time reported_{};                                                  // When this node last reported its own.
  Timestamp hybrid_ = 0;                                                   // The latest timestamp that it has seen.
  std::vector<core::Packed> own_;                                          // Messages to itself.
};

}  // namespace spanner
