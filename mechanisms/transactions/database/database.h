// A database that runs transactions across keys and across databases. Each key lives on one
// database of the group.
//
// The database that a client contacts coordinates the transaction. It runs the accesses one by one
// with a pause in between, like an interactive application, so transactions overlap and the
// isolation level decides what they see. If all keys are on the coordinator, the commit is one log
// record. Otherwise it uses two-phase commit.
//
// Guarantees:
//   1. A transaction reported as `committed` has applied all its changes on all databases, and no
//      crash loses them.
//   2. A transaction reported as `aborted` has applied none, and never will.
//   3. The sum of all accounts changes only by what transactions add to it (not with
//      read-committed, where updates can be lost).
//
// The client and coordinator handlers are in coordinator.cc, the participant handlers in
// participant.cc.
#pragma once
#include <map>
#include <set>
#include <string>
#include <vector>

#include "mechanisms/core/packed.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/transactions/database/durable.h"
#include "mechanisms/transactions/database/insides.h"
#include "mechanisms/transactions/database/metrics.h"
#include "mechanisms/transactions/database/settings.h"
#include "mechanisms/transactions/mvcc/rows.h"

namespace transactions {

class DatabaseInvariants;  // invariants.h

enum class TimerKind : std::uint8_t {
  step,      // Per transaction: the application's think time is over.
  patience,  // Per transaction: it is making no progress.
  orphan,    // Per branch: the coordinator is silent, and the branch has not voted.
  inquire,   // Per vote: no decision has arrived.
  resend,    // Per decision: a participant has not acknowledged it.
  collect,
  record,  // The replicated record does not say yet that this database has restarted.
  probe,   // Per lock wait: it may be part of a deadlock across databases.
};
constexpr auto names(TimerKind) {
  return std::array<std::string_view, 8>{"step",   "patience", "orphan", "inquire",
                                         "resend", "collect",  "record", "probe"};
}

// Which of these has a key.
core::NodeId database_for_key(const std::string& key, const std::vector<core::NodeId>& databases);

// Which of these coordinates a transaction: the one that has its first key.
core::NodeId home_shard(const std::vector<Access>& accesses,
                        const std::vector<core::NodeId>& databases);
inline core::NodeId home_shard(const TransactionRequest& m,
                               const std::vector<core::NodeId>& databases) {
  return home_shard(m.accesses, databases);
}

// An account's balance; 0 if it is not a number.
std::int64_t parse_balance(const std::string& text);

class Database {
  // One, with Decisions::replicated.
  using DecisionLog = core::Parts<consensus::AnyServer, "decisions">;
  DecisionLog agreed_;

 public:
  static constexpr std::tuple kParts{&Database::agreed_};
  using Messages = core::Types<TransactionRequest, AccessRequest, AccessReply, Prepare, Vote,
                               Decision, Acknowledge, Inquire, Propose, PreCommit, PreCommitted,
                               StateRequest, StateReply, Probe>;
  using Commands = core::Types<SaveDecision, DeleteDecision, SaveCoordinatorRestart>;
  using Timers = core::Types<TimerKind>;
  using Durable = transactions::Durable;
  using Settings = transactions::Settings;
  using Insides = transactions::Insides;
  using Invariants = DatabaseInvariants;
  using Step = core::Step;
  static constexpr std::array kMetrics{
      &metrics::kCommits,   &metrics::kLockWait, &metrics::kAborts,  &metrics::kConflicts,
      &metrics::kDeadlocks, &metrics::kWaiting,  &metrics::kInDoubt, &metrics::kVersions,
      &metrics::kLogWrites, &metrics::kAccounts};

  Database(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step& step, const Settings& settings);

  // --- Client and coordinator handlers.
  void on_message(Step& step, core::NodeId from, const TransactionRequest& m);
  void on_message(Step& step, core::NodeId from, const AccessReply& m);
  void on_message(Step& step, core::NodeId from, const Vote& m);
  void on_message(Step& step, core::NodeId from, const Acknowledge& m);
  void on_message(Step& step, core::NodeId from, const Inquire& m);
  void on_message(Step& step, core::NodeId from, const Propose& m);
  void on_part(Step& step, DecisionLog&, std::uint64_t);
  // --- Participant handlers.
  void on_message(Step& step, core::NodeId from, const AccessRequest& m);
  void on_message(Step& step, core::NodeId from, const Prepare& m);
  void on_message(Step& step, core::NodeId from, const Decision& m);
  void on_message(Step& step, core::NodeId from, const Probe& m);
  // --- Three-phase commit.
  void on_message(Step& step, core::NodeId from, const PreCommit& m);
  void on_message(Step& step, core::NodeId from, const PreCommitted& m);
  void on_message(Step& step, core::NodeId from, const StateRequest& m);
  void on_message(Step& step, core::NodeId from, const StateReply& m);

  Insides insides() const;
  core::RoleInfo role_info() const { return {"database", 0}; }
  void list_rows(storage::Listing& rows) const { list_newest_rows(data_.store().keys(), rows); }

  // For invariants.
  struct Outcome {
    TransactionId id = 0;
    bool commit = false;
    friend bool operator==(const Outcome&, const Outcome&) = default;
  };
  const core::Roster& roster() const { return roster_; }
  // Distributed transactions decided in the last step.
  const std::vector<Outcome>& last_step_outcomes() const { return outcomes_; }
  Timestamp last_commit_timestamp() const { return data_.last_commit_timestamp(); }
  bool preserves_total() const { return settings_.isolation >= Isolation::snapshot; }
  std::int64_t accounts_sum() const { return sum_; }
  std::int64_t expected_sum() const { return first_sum_ + change_; }
  const Mvcc& data() const { return data_; }
  const LockTable& locks() const { return locks_; }

 private:
  // A transaction that this database coordinates.
  struct ActiveTransaction {
    core::NodeId client = core::kNobody;
    std::uint64_t session = 0, serial = 0, writer = 0;
    std::vector<Access> accesses;
    std::vector<AccessResult> seen;  // The results of completed accesses.
    // A scan visits every database: how many have answered, and with what.
    std::size_t scanned = 0;
    std::vector<Row> rows;
    storage::Outbox outbox;
    std::map<core::NodeId, std::uint32_t> places;  // The number of accesses on each database.
    TransactionId age = 0;
    std::uint32_t attempts = 1;
    core::Time began{};       // The start of this attempt.
    bool needs_core = false;  // It waits for one, or has one.
    bool voting = false;
    std::set<core::NodeId> awaited;  // Participants that have not voted yet.
    bool proposed = false;           // The commit was proposed, so it can no longer decide alone.
    std::uint32_t promises = 0;      // How often the pre-commit was sent.
    std::map<TransactionId, core::Time> probed;  // The last probe forwarded, by initiator.
    friend bool operator==(const ActiveTransaction&, const ActiveTransaction&) = default;
  };
  // The local part of a transaction, whichever database coordinates it.
  struct Branch {
    core::NodeId coordinator = core::kNobody;
    std::uint64_t age = 0, writer = 0;
    std::uint32_t accesses = 0, keys_locked = 0;
    std::optional<Access> waiting;          // For a lock.
    std::optional<core::Time> waits_since;  // Once that has been refused.
    std::int64_t change = 0;                // The change to the sum of all accounts.
    bool prepared = false;
    Writes writes;                        // Once it is.
    storage::Outbox outbox;               // Committed with them.
    std::uint32_t asked = 0;              // For the decision, in vain.
    std::set<core::NodeId> participants;  // With three phases.
    bool promised = false;                // It was told that all have voted yes.
    bool recovering = false;              // The database has restarted since the vote.
    // It has asked the others, because the coordinator is silent: its own standing then,
    std::optional<ParticipantState> asked_as;
    std::map<core::NodeId, ParticipantState> standings;  // and what they have said.
    ParticipantState participant_state() const {
      return recovering ? ParticipantState::recovering
             : promised ? ParticipantState::precommitted
                        : ParticipantState::prepared;
    }
    friend bool operator==(const Branch&, const Branch&) = default;
  };

  template <class M>
  void send_to(Step& step, core::NodeId to, const M& message) {
    if (to == roster_.self) local_messages_.push_back(message);
    else step.send(to, message);
  }
  template <class W>
  void append_to_wal(Step& step, const W& write) {
    step.persist(write);
    step.count(metrics::kLogWrites);
  }
  void drain_local_messages(Step& step);  // Handles its messages to itself, and reports its state.
  template <class M>
  void handle_message(Step& step, core::NodeId from, const M& message);
  TransactionId new_id(Step& step);
  void reserve_ids(Step& step, TransactionId beyond);

  // coordinator.cc
  std::uint32_t computing_count() const;  // Of the transactions that need a core.
  void begin_transaction(Step& step, ActiveTransaction transaction, core::Duration after);
  void run_next_access(Step& step, TransactionId id);
  core::NodeId next_place(const ActiveTransaction& t) const;
  Access next_access(const ActiveTransaction& transaction) const;
  bool run_application_step(Step& step, TransactionId id);
  bool meets_requirement(const ActiveTransaction& transaction, const Access& requirement) const;
  void begin_commit(Step& step, TransactionId id);
  void commit_locally(Step& step, TransactionId id);
  void decide_commit(Step& step, TransactionId id);
  void commit_distributed(Step& step, TransactionId id);
  void abort_transaction(Step& step, TransactionId id, const std::string& why, bool again = true);
  void reply_to_client(Step& step, const ActiveTransaction& transaction, TransactionReply reply);
  void collect_votes(Step& step, TransactionId id);
  void announce_decision(Step& step, const SaveDecision& decided);
  void handle(Step& step, core::NodeId from, const TransactionRequest& m);
  void handle(Step& step, core::NodeId from, const AccessReply& m);
  void handle(Step& step, core::NodeId from, const Vote& m);
  void handle(Step& step, core::NodeId from, const Acknowledge& m);
  void handle(Step& step, core::NodeId from, const Inquire& m);

  // three_phase.cc
  void send_precommit(Step& step, TransactionId id);
  void resend_precommit(Step& step, TransactionId id);
  void run_termination_protocol(Step& step, TransactionId id);
  void finish_termination(Step& step, TransactionId id, bool commit);
  void handle(Step& step, core::NodeId from, const PreCommit& m);
  void handle(Step& step, core::NodeId from, const PreCommitted& m);
  void handle(Step& step, core::NodeId from, const StateRequest& m);
  void handle(Step& step, core::NodeId from, const StateReply& m);

  // deadlocks.cc
  void start_deadlock_probe(Step& step, TransactionId id);
  void probe_blockers(Step& step, const Probe& probe);
  void handle(Step& step, core::NodeId from, const Probe& m);

  // decisions.cc
  bool replicates_decisions() const { return settings_.decisions == DecisionStorage::replicated; }
  void join_decision_log(Step& step);
  void record_restart(Step& step);
  void propose(Step& step, const core::Packed& decision);
  void propose_commit(Step& step, TransactionId id);
  void propose_abort(Step& step, TransactionId id, core::NodeId participant);
  void apply_decisions(Step& step);
  void on_decided(Step& step, const SaveDecision& decided);
  void on_ended(Step& step, TransactionId id);
  void on_restarted(const SaveCoordinatorRestart& restarted);
  void handle(Step& step, core::NodeId from, const Propose& m);

  // participant.cc
  void handle(Step& step, core::NodeId from, const AccessRequest& m);
  void handle(Step& step, core::NodeId from, const Prepare& m);
  void handle(Step& step, core::NodeId from, const Decision& m);
  void restore_prepared(const SavePrepared& prepared);
  bool lock(TransactionId id, Branch& branch, const Access& access);
  void try_access(Step& step, TransactionId id);
  void on_lock_wait(Step& step, TransactionId id);
  static void end_lock_wait(Step& step, Branch& branch);
  AccessResult perform_access(TransactionId id, Branch& branch, const Access& access);
  void abort_branch(Step& step, TransactionId id, const std::string& why);
  void abort_for_conflict(Step& step, TransactionId id, const std::string& why);
  void drop_branch(Step& step, TransactionId id);
  void install_writes(const Writes& writes, std::uint64_t writer, std::int64_t change);
  void finish_branch(Step& step, TransactionId id, bool commit);
  void ask_for_outcome(Step& step, TransactionId id);
  bool is_account(const std::string& key) const;
  static std::string name_of(TransactionId id) { return LockTable::name_of(id); }
  core::WorkerStats worker_stats() const;
  std::vector<core::CommitState> commit_states() const;
  TransactionInsides make_insides(TransactionId id, const ActiveTransaction& transaction) const;

  core::Roster roster_;
  Settings settings_;
  Mvcc data_;
  LockTable locks_;
  TransactionId last_id_ = 0, reserved_ = 0;
  std::uint64_t life_ = 0;
  std::map<TransactionId, ActiveTransaction> running_;
  std::map<TransactionId, Branch> branches_;
  std::map<TransactionId, SaveVotingStart> collecting_;  // Votes were requested before a restart.
  // Three-phase commit: it was about to commit these when it crashed.
  std::map<TransactionId, SavePreCommitStart> promising_;
  std::map<TransactionId, bool> ended_;  // Three-phase commit: the most recent outcomes here.
  std::map<TransactionId, SaveDecision> decided_;  // Not yet acknowledged by all participants.
  // With replicated decisions: the agreed state.
  struct DecisionLogState {
    std::map<TransactionId, SaveDecision> decided;  // Until it has ended.
    // These coordinators' older transactions can no longer commit.
    std::map<core::NodeId, TransactionId> restarted;
    FIELDS(DecisionLogState, decided, restarted)
  };
  DecisionLogState record_;
  // The first id since the last restart, which is in the record if `recorded_`.
  TransactionId first_id_ = 0;
  bool recorded_ = false;
  // Without a reply: it is still running.
  clients::SessionTable<std::optional<TransactionReply>> sessions_;
  std::int64_t first_sum_ = 0, change_ = 0, sum_ = 0;
  std::vector<Outcome> outcomes_;
  std::vector<core::CommitState> last_ended_;  // A few, for its picture.
  std::vector<core::Packed> local_messages_;   // Messages to itself in this step.
};

}  // namespace transactions
