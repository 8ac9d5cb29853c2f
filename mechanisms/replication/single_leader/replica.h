// Single-leader replication: one primary accepts all writes and ships its log to replicas, which
// apply it in the same order. This is what MySQL, Postgres, MongoDB and most other databases do.
//
// Based on Kleppmann, Designing Data-Intensive Applications (2017), chapter 5 (DDIA below); the
// MySQL manual on semi-synchronous replication, replica worker threads and GTIDs; the Postgres
// manual on streaming replication, timelines and pg_rewind; Gray and Cheriton, Leases (1989); Terry
// et al., Session Guarantees for Weakly Consistent Replicated Data (1994); and pt-table-checksum's
// idea of sending checksums through the log. Read messages.h first, then epochs.cc (who is the
// primary), handover.cc (planned switchovers), shipping.cc and receiving.cc (log shipping),
// apply.cc, serving.cc (clients) and checksums.cc. monitor.h orders failovers; client.h reads and
// writes.
//
// Guarantees, provided that disks do not lose synced writes:
//   1. One primary an epoch
//      No two nodes ever lead the same epoch.
//   2. Fencing
//      A primary that has seen a later epoch stops accepting writes, and any node that has seen it
//      rejects entries from earlier primaries.
//   3. Same log
//      Two logs with an entry of the same epoch and index are identical up to that entry. The only
//      entries ever discarded are those that a fenced primary had and its successor lacked.
//   4. Acknowledged is copied
//      An acknowledged write is on as many disks as the mode requires: 1 (async), 1 + acks
//      (semi_sync), all (sync). on_timeout = async lowers that to 1, and reports it.
//   5. Nothing promised is lost
//      A write acknowledged with c copies survives every promotion that consulted more than n - c
//      of the n nodes, or the primary that acknowledged it. So with asynchronous replication, any
//      failover that cannot reach the old primary may lose writes; with semi-synchronous
//      replication, only careless ones do. A planned switchover always reaches it, and loses
//      nothing.
//   6. Same data
//      Replicas that have applied the same log are equal, unless one is changed outside the log.
//      Checksums detect that, and a repair fixes it.
//   7. Tokens
//      A get that carries a position is never served from before it (read your writes and monotonic
//      reads, to the extent that 5 preserves the writes).
//   8. Reads at the primary
//      They are linearizable if 5 holds for every promotion and a lease is set. Without a lease, an
//      old primary serves stale gets, and accepts asynchronous writes that will be lost, until it
//      learns of its successor. While a lease holds, the monitor promotes no other node (with
//      lease_replicas = m, provided that it consults at least n - m). `send promote` consults no
//      other node, and breaks this.
//
// It makes progress while the primary is up, along with as many replicas as the mode requires. A
// monitor that can reach enough nodes replaces a dead primary.
//
// Not implemented: cascading replicas, filters, replication slots (`keep_entries` stands in for
// them), and the primary's cost of executing a write (it executes writes on many connections in
// parallel, and replicas must keep up with their workers).
#pragma once
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "mechanisms/core/local_store/orders.h"
#include "mechanisms/core/step.h"
#include "mechanisms/replication/single_leader/durable.h"
#include "mechanisms/replication/single_leader/insides.h"
#include "mechanisms/replication/single_leader/messages.h"
#include "mechanisms/replication/single_leader/metrics.h"
#include "mechanisms/replication/single_leader/roles.h"
#include "mechanisms/replication/single_leader/settings.h"
#include "mechanisms/replication/single_leader/store.h"

namespace single_leader {

class Invariants;  // invariants.h

class Replica {
  membership::SwimAgent swim_;  // For a monitor that has chosen SWIM.

 public:
  static constexpr std::tuple kParts{&Replica::swim_};
  using Messages = core::Types<Append, AppendReply, Snapshot, SnapshotReply, ChecksumMismatch,
                               Health, Fence, FenceReply, Promote, Request, membership::JoinSwim>;
  using Timers = core::Types<TimerKind>;
  using Durable = single_leader::Durable;
  using Settings = single_leader::Settings;
  using Insides = single_leader::Insides;
  using Invariants = single_leader::Invariants;
  using Step = core::Step;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{
          "promote", "Make this node the primary of a new epoch, without consulting other nodes."},
      core::AdminCommand{
          "verify", "Log checksums of the data now, for the replicas to compare with their own."},
      core::AdminCommand{
          "change K V",
          "Change a key on this replica directly, bypassing the log, so that it diverges."}};
  static constexpr auto kMetrics = std::array{&kLagEntries,
                                              &kLagBytes,
                                              &kLagMs,
                                              &kEpoch,
                                              &kLogEntries,
                                              &kAppliedIndex,
                                              &kReceivedIndex,
                                              &kQueue,
                                              &kWorkersBusy,
                                              &kConflicts,
                                              &kWrites,
                                              &kReads,
                                              &kTokenWaits,
                                              &kRejected,
                                              &kWaitingAcks,
                                              &kSynchronous,
                                              &kFallbacks,
                                              &kPromotions,
                                              &kFenced,
                                              &kTruncated,
                                              &kLost,
                                              &kSnapshotsSent,
                                              &kSnapshotsInstalled,
                                              &kDrift,
                                              &kRepairs};
  static constexpr std::string_view kLeadingRole = "primary", kEpochWord = "epoch";

  Replica(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Append& m);
  void on_message(Step& step, core::NodeId from, const AppendReply& m);
  void on_message(Step& step, core::NodeId from, const Snapshot& m);
  void on_message(Step& step, core::NodeId from, const SnapshotReply& m);
  void on_message(Step& step, core::NodeId from, const ChecksumMismatch& m);
  void on_message(Step& step, core::NodeId from, const Health& m);
  void on_message(Step& step, core::NodeId from, const Fence& m);
  void on_message(Step& step, core::NodeId from, const FenceReply& m);
  void on_message(Step& step, core::NodeId from, const Promote& m);
  void on_message(Step& step, core::NodeId from, const Request& m);
  void on_message(Step& step, core::NodeId, const membership::JoinSwim& m) {
    swim_.join_group(step, m);
  }
  void on_part(Step&, membership::SwimAgent&, std::uint64_t) {}
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const;
  core::RoleInfo role_info() const { return {is_primary() ? "primary" : "replica", epoch_}; }
  void list_rows(storage::Listing& rows) const;

  // For the invariants and the tests.
  core::NodeId id() const { return id_; }
  const core::NodeNames& names() const { return names_; }
  std::size_t nodes() const { return nodes_.size(); }
  Epoch epoch() const { return epoch_; }
  Epoch highest_epoch() const { return highest_epoch_; }
  bool is_primary() const { return std::holds_alternative<PrimaryState>(role_); }
  core::NodeId primary() const { return primary_; }
  const Log& log() const { return log_; }
  Index applied() const { return applied_; }
  Position applied_position() const { return {log_.epoch(applied_), applied_}; }
  Index commit_index() const { return commit_; }
  Index acknowledged_index() const { return acknowledged_; }
  // The last entry that it acknowledged as primary, and how many disks an entry should be on.
  Index last_acknowledged() const { return answered_.empty() ? 0 : answered_.back().first; }
  std::size_t required_copies(Index index) const {
    for (const auto& [last, copies] : answered_)
      if (index <= last) return copies;
    return 0;
  }
  const Store& store() const { return store_; }
  bool was_edited_manually() const { return by_hand_; }
  std::pair<Position, Position> last_read() const { return {read_token_, read_at_}; }
  friend bool operator==(const Replica&, const Replica&) = default;

 private:
  // epochs.cc
  bool observe_epoch(Step& step, Epoch epoch, const char* how);
  void enter_epoch(Step& step, Epoch epoch);
  void become_replica(Step& step, const std::string& why, bool handed_over);
  void become_primary(Step& step, Epoch epoch, std::uint32_t consulted, Epoch ended);
  void redirect_clients(Step& step);
  void start_leading(Step& step, Index begins, Index read_floor);
  bool has_valid_lease(core::Time now) const;
  void check_lease(Step& step);
  std::size_t position_in_group() const;
  Index epoch_start_index() const;

  // handover.cc
  void pause_for_handover(Step& step, core::NodeId monitor, const Fence& m);
  void maybe_finish_handover(Step& step);
  void abort_handover(Step& step);

  // shipping.cc
  Index propose(Step& step, Entry entry);
  void heartbeat(Step& step);
  void ship_log(Step& step, core::NodeId to, Progress& progress);
  void send_append(Step& step, core::NodeId to, Progress& progress, bool with_entries);
  void begin_snapshot_transfer(Step& step, core::NodeId to, Progress& progress);
  void send_chunk(Step& step, core::NodeId to, Progress& progress);
  PrimaryState* primary_state_for(Step& step, Epoch epoch);
  void record_lease_ack(Progress& progress, core::Time sent);
  std::size_t required_acks() const;
  Index acknowledged_by(std::size_t replicas) const;
  void advance_commit(Step& step);
  void check_ack_timeout(Step& step);
  void commit_to(Step& step, Index reached);
  void fall_back_to_async(Step& step);
  void maybe_resume_sync(Step& step);

  // receiving.cc
  bool follow_primary(Step& step, core::NodeId from, Epoch epoch);
  void discard_divergent(Step& step, Index from);
  void roll_back(Index to);
  void install_snapshot(Step& step, const Snapshot& whole);
  bool covers_snapshot(const Snapshot& whole) const;
  void measure_lag(Step& step);
  void trim_log(Step& step);
  void take_snapshot(Index base);

  void on_store_replaced(Step& step, const Store& before, Position version) const;

  // apply.cc
  void run_apply_workers(Step& step);
  void apply_one(Step& step, Index index);
  bool conflicts_with_workers(const Entry& entry) const;
  core::Duration apply_cost(Step& step, const Entry& entry) const;
  void reset_apply_queue(Step& step);

  // serving.cc
  void handle_write(Step& step, core::NodeId from, const Request& m);
  void handle_read(Step& step, core::NodeId from, const Request& m);
  bool can_answer(const ParkedGet& get) const;
  void serve_parked_read(Step& step, const ParkedGet& get);
  void answer_parked(Step& step);
  void reply(Step& step, const WaitingClient& client, Result result, Position at);

  // checksums.cc
  void propose_maintenance(Step& step);
  void verify_checksums(Step& step, const ChecksumEntry& checksums);

  core::NodeId id_;
  std::vector<core::NodeId> nodes_;
  core::NodeNames names_;
  storage::InitialData initial_data_;
  Settings settings_;

  // Durable: every change goes through Step::persist in the same step.
  Epoch epoch_ = 0;
  bool was_primary_ = false;  // Recovered at startup: it led this epoch.
  Log log_;
  SaveSnapshot snapshot_;   // No store: none.
  Index acknowledged_ = 0;  // The last entry that it acknowledged to a client.
  bool by_hand_ = false;    // The data was changed outside the log.

  // Volatile: lost in a crash.
  // Changed only by the become_ functions and start_leading().
  std::variant<FollowerState, PrimaryState> role_;
  // As the first node of a new group, it is asking to start the first epoch.
  bool beginning_ = false;
  // It has requested a snapshot, because its data includes discarded entries.
  bool rebuild_ = false;
  Epoch highest_epoch_ = 0;  // The latest epoch seen in any message.
  Epoch led_ = 0;            // The last epoch that it led, if its log is unchanged since; 0: none.
  core::NodeId primary_ = core::kNobody;  // The primary of this epoch, if known.
  core::Time last_primary_contact_{};
  Index primary_last_ = 0;           // The end of the primary's log, as last reported,
  std::uint64_t primary_bytes_ = 0;  // and its size in bytes.
  std::deque<LogTimeMark> beats_;    // Heartbeats whose entries are not all applied yet, in order.
  core::Time fresh_at_{};  // When the applied state was last current, by the primary's clock.
  bool freshness_known_ = false;
  Index commit_ = 0;  // On a primary: the last entry that may be acknowledged.
  Index applied_ = 0;
  Index next_ = 1;  // The next entry to give to a worker.
  // Entries given to workers, and whether each is done. They become visible in order.
  std::map<Index, bool> at_work_;
  bool conflict_counted_ = false;  // For the entry at next_.
  Store store_;
  std::vector<ParkedGet> parked_;
  std::uint64_t parked_number_ = 0;
  // On a primary: the copy count used for acknowledgements up to each index.
  std::vector<std::pair<Index, std::size_t>> answered_;
  Position read_token_, read_at_;  // The last get's token, and the position that served it.
};

}  // namespace single_leader
