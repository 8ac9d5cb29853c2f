// Raft: a replicated log maintained by a majority of servers, despite crashes and a network that
// drops, delays and reorders messages.
//
// Based on Diego Ongaro and John Ousterhout, In Search of an Understandable Consensus Algorithm,
// extended version (2014). Section numbers in comments refer to that paper; `thesis` refers to
// Ongaro's Consensus: Bridging Theory and Practice (2014). Read messages.h (figure 2) first, then
// the .cc files in the order of the paper: election.cc (5.2, and thesis 9.6), replication.cc (5.3,
// 5.4), membership.cc (6), snapshot.cc (7), reads.cc (8). server.cc ties them together: startup,
// roles, terms.
//
// Guarantees (figure 3), provided that disks do not lose synced writes:
//   1. Election Safety       At most one leader is elected in a term.
//   2. Leader Append-Only    A leader never overwrites or deletes entries in its log.
//   3. Log Matching          Two logs with an entry of the same index and term are identical up to
//                            that entry.
//   4. Leader Completeness   An entry committed in a term is in the log of every leader of a later
//                            term.
//   5. State Machine Safety  No two servers deliver different commands at the same index.
//   6. No acknowledged command is lost.
//   7. Reads are linearizable in every mode. Lease reads also require that clocks stay within
//      `lease_drift_bound`, and that no server's minimum election timeout is below the leader's.
// invariants.h checks 1 to 6 after every step. The history checker (labs/analysis/check) covers 7.
//
// Commands are opaque to Raft. The node that owns this server interprets them
// (mechanisms/consensus/agreement.h), for example the key-value store in
// mechanisms/consensus/store.
//
// It makes progress while a majority is up and connected, and message delay is well below the
// election timeout.
//
// Not implemented: asynchronous writes to the leader's own disk (thesis, 10.2.1; the host already
// batches the durable writes of many steps), and votes for servers that are catching up. A pending
// membership change exists only in the leader's memory while new servers catch up: if the leader is
// deposed before it appends the change, the change must be requested again.
#pragma once
#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "mechanisms/consensus/metrics.h"
#include "mechanisms/consensus/raft/durable.h"
#include "mechanisms/consensus/raft/insides.h"
#include "mechanisms/consensus/raft/log.h"
#include "mechanisms/consensus/raft/messages.h"
#include "mechanisms/consensus/raft/roles.h"
#include "mechanisms/consensus/raft/settings.h"
#include "mechanisms/core/step.h"

namespace raft {

using namespace consensus::metrics;

enum class TimerKind : std::uint8_t {
  election,   // No word from a leader for too long.
  heartbeat,  // The leader's next heartbeat is due.
  quorum,     // The leader checks that it has heard from a majority.
  transfer,   // A leadership transfer has timed out.
};
constexpr auto names(TimerKind) {
  return std::array<std::string_view, 4>{"election", "heartbeat", "quorum", "transfer"};
}

class Invariants;  // invariants.h

class Server {
 public:
  using Messages = core::Types<RequestVote, VoteReply, AppendEntries, AppendReply, InstallSnapshot,
                               SnapshotReply, TimeoutNow>;
  using Timers = core::Types<TimerKind>;
  using Durable = raft::Durable;
  using Settings = raft::Settings;
  using Insides = raft::Insides;
  using Invariants = raft::Invariants;
  using Step = core::Step;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"transfer NODE", "Transfer leadership to this server."},
      core::AdminCommand{"add NODE", "Add one server to the cluster."},
      core::AdminCommand{"remove NODE", "Remove one server from the cluster."},
      core::AdminCommand{"change NODE..",
                         "Change the membership to these servers, using joint consensus."},
      core::AdminCommand{"snapshot", "Compact the log now."},
      core::AdminCommand{"campaign", "Start an election now."},
      core::AdminCommand{"force-new-cluster",
                         "Continue as a single-server cluster after permanently losing a majority. "
                         "May lose acknowledged writes."}};
  static constexpr std::array kMetrics{
      &kElectionsWon, &kElectionsStarted,   &kLeaderChanges, &kTerm,
      &kCommitIndex,  &kAppliedIndex,       &kLogEntries,    &kLag,
      &kSnapshots,    &kSnapshotsInstalled, &kProposals,     &kRejected,
      &kReads,        &kLogBytes,           &kCommitLatency, &kFailedProposals};
  static constexpr std::string_view kLeadingRole = "leader", kEpochWord = "term";

  // `founders`: the initial members, if they are not the whole group. If empty, the server waits to
  // be added.
  Server(const core::Roster& roster, const Settings& settings, Durable durable,
         std::optional<Configuration> founders = {});
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const RequestVote& m);
  void on_message(Step& step, core::NodeId from, const VoteReply& m);
  void on_message(Step& step, core::NodeId from, const AppendEntries& m);
  void on_message(Step& step, core::NodeId from, const AppendReply& m);
  void on_message(Step& step, core::NodeId from, const InstallSnapshot& m);
  void on_message(Step& step, core::NodeId from, const SnapshotReply& m);
  void on_message(Step& step, core::NodeId from, const TimeoutNow& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const;
  core::RoleInfo role_info() const;

  // For the owning node: consensus::Agreement.
  consensus::ProposeResult propose(Step& step, core::Packed command);
  consensus::ProposeResult read(Step& step, std::uint64_t read);
  std::vector<consensus::Notification> drain_notifications() {
    return std::exchange(notifications_, {});
  }
  bool wants_snapshot(const Step& step) const;
  void compact(Step& step, core::Bytes state);
  core::NodeId leader() const { return leader_; }
  // When it last heard from a leader, or started.
  core::Time last_leader_contact() const { return last_leader_contact_; }
  // Whether this server leads and `to` is responsive and fully caught up, so that a `transfer`
  // would succeed at once.
  bool can_transfer_to(const Step& step, core::NodeId to) const;

  // Makes the last `count` servers witnesses, which only vote and store the log (recovery.cc). Call
  // before start().
  void set_witnesses(std::size_t count);
  bool is_witness() const { return id_ >= first_witness_; }

  // For the invariants and the tests.
  core::NodeId id() const { return id_; }
  std::string name_of(core::NodeId id) const { return names_.of(id); }
  Term term() const { return term_; }
  bool is_leader() const { return std::holds_alternative<Leader>(role_); }
  const Log& log() const { return log_; }
  Index compacted() const { return log_.base(); }  // Entries up to here exist only in the snapshot.
  // Null if the entry is not a command.
  const core::Packed* command(Index i) const {
    return std::get_if<core::Packed>(&log_.at(i).payload);
  }
  Index last() const { return log_.last(); }
  Term epoch(Index i) const { return log_.at(i).term; }
  Index commit_index() const { return commit_; }
  Index applied() const { return applied_; }
  Index acknowledged_index() const { return acknowledged_; }
  core::NodeId voted_for() const { return voted_for_; }
  friend bool operator==(const Server&, const Server&) = default;

 private:
  // server.cc: roles and terms. Only the become_ functions change role_.
  void become_follower(Step& step, Term term, core::NodeId leader, const char* why);
  void become_pre_candidate(Step& step);
  void become_candidate(Step& step, bool transfer);
  void become_leader(Step& step);
  void observe_term(Step& step, Term term);
  void set_term(Step& step, Term term, core::NodeId vote);
  void reset_election_timer(Step& step);
  void follow_leader(Step& step, Term term, core::NodeId leader);
  void report_metrics(Step& step);
  void report_log_size(Step& step) const;
  bool is_voter() const { return log_.config().is_voter(id_); }
  // Thesis, section 4.2.2: a server that its own log has removed must still campaign until that
  // removal is committed. It may be the only server whose log is long enough to win, and then no
  // other could finish the change. Only the previous configuration can still matter, because a
  // change starts only after the last one commits. We cannot use the configuration as of commit_,
  // since a crash resets commit_ to a much earlier index.
  bool may_campaign() const {
    const Index latest = log_.config_index();
    return is_voter() || (latest > commit_ && log_.config_as_of(latest - 1).is_voter(id_));
  }

  // election.cc
  void request_votes(Step& step, bool pre, bool transfer);
  bool is_log_up_to_date(const RequestVote& m) const;
  bool in_leader_lease(const Step& step) const;
  void check_quorum(Step& step);

  // replication.cc
  void append(Step& step, Entry entry);
  void start_append_round(Step& step);
  void replicate(Step& step, core::NodeId to, Progress& progress);
  void send_entries(Step& step, core::NodeId to, Progress& progress, std::uint32_t at_most);
  void heartbeat(Step& step);
  Progress* progress_for_reply(Step& step, core::NodeId from, Term term, std::uint64_t round);
  void rewind_next_index(Progress& progress, const AppendReply& m) const;
  bool append_from_leader(Step& step, const AppendEntries& m);
  void reject_append(Step& step, core::NodeId to, const AppendEntries& m);
  void advance_commit(Step& step);
  void commit_to(Step& step, Index index);
  void apply_committed(Step& step);

  // membership.cc
  std::string begin_config_change(Step& step, Configuration target);
  void track_members();
  void advance_catch_up(Step& step, core::NodeId from);
  void time_out_learners(Step& step);
  void finish_config_change(Step& step);
  void on_config_committed(Step& step, Index index, const Configuration& config);
  std::string change_membership(Step& step, const std::vector<std::string>& tokens);
  std::string format_ids(const std::vector<core::NodeId>& ids) const;  // In words.

  // recovery.cc
  void transfer_from_witness(Step& step);
  std::string force_new_cluster(Step& step);

  // snapshot.cc
  bool is_sending_snapshot(const Step& step) const;
  void send_snapshot(Step& step, core::NodeId to, Progress& progress);
  void install_snapshot(Step& step, InstallSnapshot whole);

  // reads.cc
  consensus::ProposeResult redirect(Step& step) const;
  void notify_read_ready(Step& step, std::uint64_t read);
  bool has_valid_lease(core::Time now) const;
  void join_read_round(Leader& leader);
  void confirm_read_rounds(Step& step);
  std::string transfer_leadership(Step& step, core::NodeId to);
  void transfer_to_preferred_region(Step& step);
  void maybe_send_timeout_now(Step& step);

  core::NodeId id_;
  std::vector<core::NodeId> servers_;  // Every server that could ever be a member.
  core::NodeNames names_;              // For log messages.
  Settings settings_;
  core::NodeId first_witness_{UINT32_MAX};

  // Durable: every change goes through Step::persist in the same step.
  Term term_ = 0;
  core::NodeId voted_for_ = core::kNobody;
  Log log_;
  SaveSnapshot snapshot_;  // index 0: none.

  // Volatile: lost in a crash.
  std::variant<Follower, PreCandidate, Candidate, Leader> role_;
  core::NodeId leader_ = core::kNobody;  // The leader of this term, if known.
  // Last contact with a leader, or startup: see in_leader_lease().
  core::Time last_leader_contact_{};
  core::Duration promised_{};  // For this long after that, it votes for no other server.
  Index leader_last_ = 0;      // The leader's last log index, as far as known.
  Index commit_ = 0;
  Index applied_ = 0;  // The last entry delivered to the owner.
  // The last applied entry that it proposed as leader: a client may have its result.
  Index acknowledged_ = 0;
  std::vector<consensus::Notification> notifications_;  // Not yet taken by the owner.
  std::uint64_t applied_bytes_ = 0;  // Of the commands applied since the snapshot.
  bool snapshot_requested_ = false;  // By a person.
};

static_assert(consensus::Agreement<Server>);

}  // namespace raft
