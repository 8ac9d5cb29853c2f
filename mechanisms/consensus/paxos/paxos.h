// Multi-Paxos: a replicated log in which the servers choose one command per slot, despite crashes
// and a network that drops, delays and reorders messages.
//
// Based on Leslie Lamport, Paxos Made Simple (2001), which section numbers in comments refer to,
// with the quorums of Heidi Howard, Dahlia Malkhi and Alexander Spiegelman, Flexible Paxos (2016).
// Every server plays all three roles. Read messages.h first, then acceptor.cc (whose promises make
// it safe), proposer.cc, learner.cc and membership.cc. server.cc ties them together.
//
// Guarantees, provided that disks do not lose synced writes:
//   1. No slot has two different chosen commands: no two servers deliver different commands at the
//      same index.
//   2. No acknowledged command is lost.
//   3. Reads are linearizable, regardless of clocks.
//   4. All servers agree on the members of each generation.
// invariants.h checks 1 and 4 after every step; the history checkers (labs/analysis/check) cover 2
// and 3.
//
// Commands are opaque; the owning node interprets them (mechanisms/consensus/agreement.h). This
// server can replace a raft::Server anywhere. Unlike Raft's log, this one may have gaps: slots are
// chosen independently, but delivered in order. Also, any server can become leader, however little
// it has accepted, because the promises carry what it is missing.
//
// It makes progress while enough servers are up and connected and only one campaigns. Duelling
// proposers can keep each other from ever leading (section 2.4); randomized timeouts break the tie.
#pragma once
#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "mechanisms/consensus/metrics.h"
#include "mechanisms/consensus/paxos/durable.h"
#include "mechanisms/consensus/paxos/insides.h"
#include "mechanisms/consensus/paxos/roles.h"
#include "mechanisms/consensus/paxos/settings.h"
#include "mechanisms/core/step.h"

namespace paxos {

using namespace consensus::metrics;

inline constexpr core::Metric kBallot{"consensus_ballot", Kind::gauge, "",
                                      "The highest ballot that this server has promised."};

// How far a server may run ahead of the last slot it knows to be chosen.
inline constexpr Index kWindow = 100'000;

enum class TimerKind : std::uint8_t {
  election,   // No word from a leader for too long.
  heartbeat,  // The leader's next heartbeat is due.
  resume,     // It led the last generation, and campaigns in the new one without waiting.
};
constexpr auto names(TimerKind) {
  return std::array<std::string_view, 3>{"election", "heartbeat", "resume"};
}

class Invariants;  // invariants.h

class Server {
 public:
  using Messages = core::Types<Prepare, Promise, Accept, Accepted, Preempted, Handover, Fetch,
                               Chosen, SnapshotChunk, PreVote, PreVoteGranted, Reconfigured>;
  using Commands = core::Types<Configuration>;
  using Timers = core::Types<TimerKind>;
  using Durable = paxos::Durable;
  using Settings = paxos::Settings;
  using Insides = paxos::Insides;
  using Invariants = paxos::Invariants;
  using Step = core::Step;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"transfer NODE", "Transfer leadership to this server."},
      core::AdminCommand{"add NODE", "Add one server to the cluster."},
      core::AdminCommand{"remove NODE", "Remove one server from the cluster."},
      core::AdminCommand{"change NODE..", "Change the membership to these servers."},
      core::AdminCommand{"campaign", "Campaign for leadership now."},
      core::AdminCommand{"snapshot", "Compact the log now."},
      core::AdminCommand{"force-new-cluster",
                         "Continue as a single-server cluster after permanently losing a quorum. "
                         "May lose acknowledged writes."}};
  static constexpr std::array kMetrics{
      &kElectionsWon, &kElectionsStarted, &kLeaderChanges, &kBallot,
      &kCommitIndex,  &kLogEntries,       &kSnapshots,     &kSnapshotsInstalled,
      &kProposals,    &kRejected,         &kReads};
  static constexpr std::string_view kLeadingRole = "leader", kEpochWord = "ballot";

  // `founders`: the initial members, if they are not the whole group. If empty, the server waits to
  // be added.
  Server(const core::Roster& roster, const Settings& settings, Durable durable,
         const std::optional<std::vector<core::NodeId>>& founders = {});
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Prepare& m);
  void on_message(Step& step, core::NodeId from, const Promise& m);
  void on_message(Step& step, core::NodeId from, const Accept& m);
  void on_message(Step& step, core::NodeId from, const Accepted& m);
  void on_message(Step& step, core::NodeId from, const Preempted& m);
  void on_message(Step& step, core::NodeId from, const Handover& m);
  void on_message(Step& step, core::NodeId from, const Fetch& m);
  void on_message(Step& step, core::NodeId from, const Chosen& m);
  void on_message(Step& step, core::NodeId from, const SnapshotChunk& m);
  void on_message(Step& step, core::NodeId from, const PreVote& m);
  void on_message(Step& step, core::NodeId from, const PreVoteGranted& m);
  void on_message(Step& step, core::NodeId from, const Reconfigured& m);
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
  const Configuration& configuration() const { return configurations_.rbegin()->second; }
  // The slot in which that was chosen; 0: it is the first.
  Index configuration_index() const { return configurations_.rbegin()->first; }
  // For a slot that is chosen and not compacted, or the last one in the snapshot.
  const Configuration& configuration_as_of(Index i) const {
    return std::prev(configurations_.upper_bound(i))->second;
  }
  // Whether it leads, and has delivered everything that earlier leaders may have got chosen.
  bool is_established_leader() const;
  // Whether it leads and `to` is responsive, so that a `transfer` would succeed at once.
  bool can_transfer_to(const Step& step, core::NodeId to) const;

  // Makes the last `count` servers witnesses, which only vote and store the log (membership.cc).
  // Call before start().
  void set_witnesses(std::size_t count);
  bool is_witness() const { return id_ >= first_witness_; }

  // For the invariants and the tests.
  core::NodeId id() const { return id_; }
  std::string name_of(core::NodeId id) const { return names_.of(id); }
  bool is_leader() const { return std::holds_alternative<Leader>(role_); }
  Ballot promised() const { return promised_; }
  Index applied() const { return chosen_; }
  Index compacted() const { return log_.base(); }
  Index last() const { return log_.last(); }
  Ballot epoch(Index i) const { return log_.at(i).ballot; }
  // Null if the slot holds no command.
  const core::Packed* command(Index i) const {
    const auto& command = log_.at(i).command;
    return command ? &*command : nullptr;
  }
  friend bool operator==(const Server&, const Server&) = default;

 private:
  // server.cc
  bool is_server(core::NodeId id) const { return std::ranges::contains(servers_, id); }
  core::NodeId proposer_of(Ballot ballot) const {
    return servers_[(ballot % kGeneration - 1) % servers_.size()];
  }
  void check_ballot(core::NodeId from, Ballot ballot) const;
  Ballot next_ballot() const;
  std::size_t prepare_quorum() const;
  std::size_t accept_quorum() const { return configuration().accept_quorum; }
  std::string why_not_leader() const;
  void become_follower(Step& step, core::NodeId leader, const std::string& why);
  void reset_election_timer(Step& step);
  template <class M>
  void send_to_peers(Step& step, const M& message) const {
    for (const auto id : configuration().members)
      if (id != id_) step.send(id, message);
  }

  // acceptor.cc
  void promise(Step& step, Ballot ballot);
  void accept(Step& step, Index first, std::vector<Proposal> proposals);

  // proposer.cc
  void start_pre_vote(Step& step);
  void campaign(Step& step);
  void transfer_to_preferred_region(Step& step);
  std::string transfer_leadership(Step& step, core::NodeId to);
  void maybe_become_leader(Step& step);
  void become_leader(Step& step, const std::map<Index, Proposal>& accepted);
  void propose_in_next_slots(Step& step, std::vector<std::optional<core::Packed>> commands);
  void send_new_proposals(Step& step);
  void resend_proposals(Step& step);
  void heartbeat(Step& step);
  void begin_read_round(Step& step);
  void confirm_read_rounds(Step& step);

  // learner.cc
  void mark_chosen(Step& step, Index until);
  void apply_chosen();
  void fetch_chosen(Step& step, core::NodeId from);
  bool send_chosen(Step& step, core::NodeId to, const Fetch& m);
  void continue_catch_up(Step& step, core::NodeId from);

  // membership.cc
  Generation generation() const { return configuration().generation; }
  bool is_acceptor() const {
    return configuration().has(id_) && generation_of(promised_) <= generation();
  }
  bool may_campaign() const { return is_acceptor() && !is_witness(); }
  Configuration make_configuration(Generation generation, std::vector<core::NodeId> members) const;
  bool is_valid(const Configuration& configuration) const;
  bool reconcile_generation(Step& step, core::NodeId from, Generation theirs);
  std::string change_members(Step& step, const std::vector<std::string>& tokens);
  void poll_joining_servers(Step& step);
  void on_progress(Step& step, core::NodeId from, Index chosen);
  void propose_change_when_ready(Step& step);
  void adopt_configuration(const core::Packed& command);
  void begin_generation(Step& step);
  std::string force_new_cluster(Step& step);

  core::NodeId id_;
  std::vector<core::NodeId> servers_;  // Every server that could ever be a member.
  core::NodeNames names_;              // For log messages.
  Settings settings_;
  core::NodeId first_witness_{UINT32_MAX};

  // Durable: every change goes through Step::persist in the same step.
  // The chosen ones by slot, from that of the snapshot on. Never empty.
  std::map<Index, Configuration> configurations_;
  Ballot promised_ = 0;
  Log log_;
  SaveSnapshot snapshot_;  // index 0: none.

  // Volatile: lost in a crash, or rebuilt.
  std::variant<Follower, PreCandidate, Candidate, Leader> role_;
  core::NodeId leader_ = core::kNobody;  // As far as known.
  core::Time last_leader_contact_{};
  Ballot highest_ballot_ = 0;         // The highest ballot that others have promised.
  Index chosen_ = 0;                  // All slots up to here are chosen and delivered.
  Index chosen_elsewhere_ = 0;        // As last reported by the leader.
  Generation newest_ = 0;             // The latest generation that another server has reached.
  SaveSnapshot incoming_;             // The part of a snapshot received so far,
  core::Time last_piece_{};           // and when it last grew.
  std::optional<core::Time> helped_;  // When it last sent a snapshot chunk.
  std::uint64_t chosen_bytes_ = 0;    // Of the commands chosen since the snapshot.
  bool snapshot_requested_ = false;   // By a person.
  std::vector<consensus::Notification> notifications_;  // Not yet taken by the owner.
};

static_assert(consensus::Agreement<Server>);

}  // namespace paxos
