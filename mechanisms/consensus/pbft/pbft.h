// PBFT: a replicated key-value store that stays consistent even if some replicas are Byzantine.
//
// Based on Miguel Castro and Barbara Liskov, Practical Byzantine Fault Tolerance (1999), which
// section numbers in comments refer to. Read messages.h first, then agreement.cc, which assigns
// sequence numbers to requests, and view_change.cc, which replaces the primary. checkpoint.cc
// truncates the log and helps lagging replicas catch up.
//
// Guarantees, provided that at most f of 3f + 1 replicas are Byzantine and disks do not lose synced
// writes:
//   1. Honest replicas execute the same requests in the same order.
//   2. They execute only requests that a client has signed.
//   3. A client that waits for f + 1 matching replies gets the correct result (client.h).
// invariants.h checks 1 and 2 after every step.
//
// Any two quorums share f + 1 replicas, so at least one is honest and has not equivocated. Raft and
// Paxos quorums may share only one server, which could be the Byzantine one.
//
// This is not a consensus::Agreement, where one server accepts a command and replies for all: here
// clients need several replies.
//
// Not implemented: tentative execution, the read-only optimization, and recovery of compromised
// replicas.
#pragma once
#include <algorithm>
#include <array>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/consensus/metrics.h"
#include "mechanisms/consensus/pbft/durable.h"
#include "mechanisms/consensus/pbft/settings.h"
#include "mechanisms/consensus/store/store.h"
#include "mechanisms/core/picture.h"

namespace pbft {

using namespace consensus::metrics;

inline constexpr core::Metric kView{"consensus_view", Kind::gauge, "", "The current view."};
inline constexpr core::Metric kViewChanges =
    core::as_detection({"consensus_view_changes_total", Kind::counter, "",
                        "View changes that this replica requested.", core::BetterDirection::lower});

enum class TimerKind : std::uint8_t {
  patience,  // A request or a new view is pending, and there is no progress.
  resend,    // A message may have been lost.
};
constexpr auto names(TimerKind) { return std::array<std::string_view, 2>{"patience", "resend"}; }

struct Insides {
  View view{};
  core::NodeId primary{};
  Sequence stable{};    // The last checkpoint confirmed by a quorum.
  Sequence last{};      // The last sequence number with a proposal.
  Sequence executed{};  // All requests up to here are executed.
  // The proposal views of the last sequence numbers, at most eight; 0: none received.
  std::vector<View> newest;
  std::vector<std::string> text;  // And what.
  std::uint64_t keys{};
  FIELDS(Insides, view, primary, stable, last, executed, newest, text, keys)
  friend core::Picture picture(const Insides& shown) {
    core::LogTail log{shown.last, shown.executed, shown.newest, shown.text};
    for (std::uint64_t& epoch : log.epochs) epoch -= epoch > 0;  // Views are counted from 0.
    return {.log = log};
  }
};

class Invariants;  // invariants.h

class Replica {
 public:
  using Messages = core::Types<Request, PrePrepare, Prepare, Commit, Checkpoint, ViewChange,
                               NewView, Status, Fetch, StateTransfer>;
  using Timers = core::Types<TimerKind>;
  using Commands = core::Types<consensus::Command>;
  using Durable = pbft::Durable;
  using Settings = pbft::Settings;
  using Insides = pbft::Insides;
  using Invariants = pbft::Invariants;
  using Step = core::Step;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"change-view", "Request a view change to the next primary now."}};
  static constexpr std::array kMetrics{
      &kView,       &kViewChanges, &kLeaderChanges,      &kCommitIndex,
      &kLogEntries, &kSnapshots,   &kSnapshotsInstalled, &kProposals};
  static constexpr std::string_view kLeadingRole = "primary", kEpochWord = "view";

  Replica(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Request& m);
  void on_message(Step& step, core::NodeId from, const PrePrepare& m);
  void on_message(Step& step, core::NodeId from, const Prepare& m);
  void on_message(Step& step, core::NodeId from, const Commit& m);
  void on_message(Step& step, core::NodeId from, const Checkpoint& m);
  void on_message(Step& step, core::NodeId from, const ViewChange& m);
  void on_message(Step& step, core::NodeId from, const NewView& m);
  void on_message(Step& step, core::NodeId from, const Status& m);
  void on_message(Step& step, core::NodeId from, const Fetch& m);
  void on_message(Step& step, core::NodeId from, const StateTransfer& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const;
  core::RoleInfo role_info() const;
  void list_rows(storage::Listing& rows) const { store_.list_rows(rows); }

  // For the invariants and the tests.
  core::NodeId id() const { return id_; }
  std::string name() const { return names_.of(id_); }
  View view() const { return view_; }
  Sequence last_executed() const { return executed_; }
  Sequence stable_checkpoint() const { return stable_.state.sequence; }
  const consensus::Store& store() const { return store_; }
  friend bool operator==(const Replica&, const Replica&) = default;

 private:
  // The state of one sequence number.
  struct Slot {
    std::optional<PrePrepare> accepted;  // From the latest view with a proposal for it.
    Digest digest{};                     // Of its requests.
    std::map<core::NodeId, Prepare> prepares;
    std::map<core::NodeId, Proposal> commits;
    std::optional<PreparedCertificate> prepared;  // From the latest view in which it was prepared.
    bool committed = false;
    friend bool operator==(const Slot&, const Slot&) = default;
  };
  struct NewViewPlan {  // The starting point of a new view.
    StateDigest stable;
    std::vector<std::vector<Request>> requests;  // For the sequence numbers after that checkpoint.
  };

  // replica.cc
  // f: how many replicas may be Byzantine.
  std::size_t max_faulty() const { return (replicas_.size() - 1) / 3; }
  std::size_t quorum_size() const;
  core::NodeId primary_of(View view) const { return replicas_[view % replicas_.size()]; }
  bool is_primary() const { return !changing_ && primary_of(view_) == id_; }
  bool is_replica(core::NodeId id) const { return std::ranges::contains(replicas_, id); }
  bool is_checkpoint_proven(const StateDigest& state, const std::vector<Signature>& proof) const;
  void track_request(Step& step, const Request& request);
  void execute_committed(Step& step);
  void reply_to_client(Step& step, const Request& request);
  core::Duration view_change_timeout() const {
    return settings_.view_timeout * (1 << std::min(attempts_, 6u));
  }
  void reset_view_timer(Step& step);
  void arm_timers(Step& step);
  void forward_to_primary(Step& step) const;
  template <class M>
  void send_to_peers(Step& step, const M& message) const {
    for (const auto id : replicas_)
      if (id != id_) step.send(id, message);
  }

  // agreement.cc
  bool in_window(Sequence sequence) const;
  bool check_window(Step& step, Sequence sequence);
  void propose_queued_requests(Step& step);
  void accept_pre_prepare(Step& step, PrePrepare m);
  void advance_slot(Step& step, Sequence sequence);
  bool is_decided(const Slot& slot, const Proposal& proposal) const;
  void resend_slot(Step& step, core::NodeId who, const Slot& slot) const;

  // checkpoint.cc
  void make_checkpoint(Step& step);
  void set_stable_checkpoint(Step& step, StateTransfer checkpoint);

  // view_change.cc
  void start_view_change(Step& step, View next);
  bool is_valid_proof(const PreparedCertificate& proof, const ViewChange& of) const;
  bool is_valid_proof(const ViewChange& m) const;
  NewViewPlan plan_new_view(const std::vector<ViewChange>& changes) const;
  void maybe_send_new_view(Step& step);
  void enter_view(Step& step, const NewView& m, const NewViewPlan& begins);

  core::NodeId id_;
  std::vector<core::NodeId> replicas_;
  core::NodeNames names_;  // For log messages.
  Settings settings_;
  Signer signer_;

  // Durable: every change goes through Step::persist in the same step.
  View view_ = 0;
  bool changing_ = false;  // Waiting for this view to start.
  std::map<Sequence, Slot> slots_;
  StateTransfer stable_;  // Sequence 0: none.

  // Volatile: lost in a crash, or rebuilt.
  consensus::Store store_;
  Sequence executed_ = 0;
  Sequence last_ = 0;                         // The last sequence number proposed in this view.
  std::map<std::uint64_t, Request> waiting_;  // By session: received but not executed.
  std::deque<std::uint64_t> queue_;  // Sessions whose request the primary has not proposed.
  clients::SessionTable<Reply> answers_;
  std::uint64_t executed_bytes_ = 0;        // Of the requests since the last checkpoint.
  std::map<Sequence, StateTransfer> made_;  // Its own checkpoints that are not stable yet.
  // Checkpoints reported by other replicas.
  std::map<core::NodeId, std::map<Sequence, Checkpoint>> checkpoints_;
  std::map<core::NodeId, ViewChange> changes_;  // The latest of each replica.
  Sequence fetching_ = 0;                       // The checkpoint it has requested.
  Sequence missed_ = 0;           // A sequence number that other replicas have mentioned.
  std::optional<NewView> began_;  // How this view began.
  unsigned attempts_ = 0;         // Consecutive views in which nothing was executed.
  bool patient_ = false, watching_ = false;  // Whether the alarms are set.
  Sequence watched_ = 0;  // The last executed number when the resend alarm was set.
};

}  // namespace pbft
