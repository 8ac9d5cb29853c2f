// A database that runs transactions across keys and across databases. Each key lives on one database of the group.
//
// The database that a client contacts coordinates the transaction. It runs the accesses one by one with a pause in between, like
// an interactive application, so transactions overlap and the isolation level decides what they see. If all keys are on the
// coordinator, the commit is one log record. Otherwise it uses two-phase commit.
//
// Guarantees:
//   1. A transaction reported as `committed` has applied all its changes on all databases, and no crash loses them.
//   2. A transaction reported as `aborted` has applied none, and never will.
//   3. The sum of all accounts changes only by what transactions add to it (not with read-committed, where updates can be lost).
//
// The client and coordinator handlers are in coordinator.cc, the participant handlers in participant.cc.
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

namespace transactions {

class DatabaseInvariants;  // invariants.h

enum class Alarm : std::uint8_t {
  step,      // Per transaction: the application's think time is over.
  patience,  // Per transaction: it is making no progress.
  orphan,    // Per branch: the coordinator is silent, and the branch has not voted.
  inquire,   // Per vote: no decision has arrived.
  resend,    // Per decision: a participant has not acknowledged it.
  collect,
  record,  // The replicated record does not say yet that this database has restarted.
  probe,   // Per lock wait: it may be part of a deadlock across databases.
};
constexpr auto names(Alarm) {
  return std::array<std::string_view, 8>{"step", "patience", "orphan", "inquire", "resend", "collect", "record", "probe"};
}

// Which of these has a key.
core::NodeId place_of(const std::string& key, const std::vector<core::NodeId>& databases);

// Which of these coordinates a transaction: the one that has its first key.
core::NodeId home_of(const std::vector<Access>& accesses, const std::vector<core::NodeId>& databases);
inline core::NodeId home_of(const TransactionRequest& m, const std::vector<core::NodeId>& databases) {
  return home_of(m.accesses, databases);
}

// An account's balance; 0 if it is not a number.
std::int64_t number(const std::string& text);

class Database {
  using Agreed = core::Parts<consensus::AnyServer, "decisions">;  // One, with Decisions::replicated.
  Agreed agreed_;

 public:
  static constexpr std::tuple kParts{&Database::agreed_};
  using Messages = core::Types<TransactionRequest, Operate, Operated, Prepare, Vote, Decision, Acknowledge, Inquire, Propose,
                               PreCommit, PreCommitted, AskStanding, TellStanding, Probe>;
  using Commands = core::Types<Decided, Ended, Restarted>;
  using Alarms = core::Types<Alarm>;
  using Durable = transactions::Durable;
  using Settings = transactions::Settings;
  using Insides = transactions::Insides;
  using Invariants = DatabaseInvariants;
  using Step = core::Step;
  static constexpr std::array kMetrics{&metrics::kCommits, &metrics::kAborts,   &metrics::kDeadlocks, &metrics::kWaiting,
                                       &metrics::kInDoubt, &metrics::kVersions, &metrics::kLogWrites, &metrics::kAccounts};

  Database(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_timer(Step& step, core::Timer<Alarm> timer);
  void on_settings(Step& step, const Settings& settings);

  // --- Client and coordinator handlers.
  void on_message(Step& step, core::NodeId from, const TransactionRequest& m);
  void on_message(Step& step, core::NodeId from, const Operated& m);
  void on_message(Step& step, core::NodeId from, const Vote& m);
  void on_message(Step& step, core::NodeId from, const Acknowledge& m);
  void on_message(Step& step, core::NodeId from, const Inquire& m);
  void on_message(Step& step, core::NodeId from, const Propose& m);
  void on_part(Step& step, Agreed&, std::uint64_t);
  // --- Participant handlers.
  void on_message(Step& step, core::NodeId from, const Operate& m);
  void on_message(Step& step, core::NodeId from, const Prepare& m);
  void on_message(Step& step, core::NodeId from, const Decision& m);
  void on_message(Step& step, core::NodeId from, const Probe& m);
  // --- Three-phase commit.
  void on_message(Step& step, core::NodeId from, const PreCommit& m);
  void on_message(Step& step, core::NodeId from, const PreCommitted& m);
  void on_message(Step& step, core::NodeId from, const AskStanding& m);
  void on_message(Step& step, core::NodeId from, const TellStanding& m);

  Insides insides() const;
  core::RoleInfo role_info() const { return {"database", 0}; }

  // For invariants.
  struct Outcome {
    Id id = 0;
    bool commit = false;
    friend bool operator==(const Outcome&, const Outcome&) = default;
  };
  const core::Roster& roster() const { return roster_; }
  const std::vector<Outcome>& outcomes() const { return outcomes_; }  // Distributed transactions decided in the last step.
  Timestamp last() const { return data_.last(); }
  bool keeps_sum() const { return settings_.isolation >= Isolation::snapshot; }
  std::int64_t accounts_sum() const { return sum_; }
  std::int64_t expected_sum() const { return first_sum_ + change_; }
  const Mvcc& data() const { return data_; }
  const LockTable& locks() const { return locks_; }

 private:
  // A transaction that this database coordinates.
  struct Running {
    core::NodeId client = core::kNobody;
    std::uint64_t session = 0, serial = 0;
    std::vector<Access> accesses;
    std::vector<Seen> seen;                        // The results of completed accesses.
    std::map<core::NodeId, std::uint32_t> places;  // The number of accesses on each database.
    Id age = 0;
    std::uint32_t attempts = 1;
    core::Time began{};  // The start of this attempt.
    bool voting = false;
    std::set<core::NodeId> awaited;  // Participants that have not voted yet.
    bool proposed = false;           // The commit was proposed, so it can no longer decide alone.
    std::uint32_t promises = 0;      // How often the pre-commit was sent.
    std::uint64_t writer() const { return clients::operation_of(session, serial); }
    std::map<Id, core::Time> probed;  // The last probe forwarded, by initiator.
    friend bool operator==(const Running&, const Running&) = default;
  };
  // The local part of a transaction, whichever database coordinates it.
  struct Branch {
    core::NodeId coordinator = core::kNobody;
    std::uint64_t age = 0, writer = 0;
    std::uint32_t accesses = 0, keys_locked = 0;
    std::optional<Access> waiting;  // For a lock.
    std::int64_t change = 0;        // The change to the sum of all accounts.
    bool prepared = false;
    Writes writes;                        // Once it is.
    std::uint32_t asked = 0;              // For the decision, in vain.
    std::set<core::NodeId> participants;  // With three phases.
    bool promised = false;                // It was told that all have voted yes.
    bool recovering = false;              // The database has restarted since the vote.
    std::optional<Standing> asked_as;     // It has asked the others, because the coordinator is silent: its own standing then,
    std::map<core::NodeId, Standing> standings;  // and what they have said.
    Standing standing() const {
      return recovering ? Standing::recovering : promised ? Standing::precommitted : Standing::prepared;
    }
    friend bool operator==(const Branch&, const Branch&) = default;
  };

  template <class M>
  void tell(Step& step, core::NodeId to, const M& message) {
    if (to == roster_.self) own_.push_back(message);
    else step.send(to, message);
  }
  template <class W>
  void log_write(Step& step, const W& write) {
    step.persist(write);
    step.count(metrics::kLogWrites);
  }
  void settle(Step& step);  // Handles its messages to itself, and reports its state.
  template <class M>
  void hear(Step& step, core::NodeId from, const M& message);
  Id new_id(Step& step);
  void reserve(Step& step, Id beyond);

  // coordinator.cc
  void begin(Step& step, Running transaction, core::Duration after);
  void advance(Step& step, Id id);
  Access next_access(const Running& transaction) const;
  bool do_own_step(Step& step, Id id);
  bool holds(const Running& transaction, const Access& requirement) const;
  void finish(Step& step, Id id);
  void commit_here(Step& step, Id id);
  void decide(Step& step, Id id);
  void commit_all(Step& step, Id id);
  void give_up(Step& step, Id id, const std::string& why, bool again = true);
  void answer(Step& step, const Running& transaction, TransactionReply reply);
  void collect_votes(Step& step, Id id);
  void announce_decision(Step& step, const Decided& decided);
  void take(Step& step, core::NodeId from, const TransactionRequest& m);
  void take(Step& step, core::NodeId from, const Operated& m);
  void take(Step& step, core::NodeId from, const Vote& m);
  void take(Step& step, core::NodeId from, const Acknowledge& m);
  void take(Step& step, core::NodeId from, const Inquire& m);

  // three_phase.cc
  void promise(Step& step, Id id);
  void promise_again(Step& step, Id id);
  void ask_others(Step& step, Id id);
  void conclude(Step& step, Id id, bool commit);
  void take(Step& step, core::NodeId from, const PreCommit& m);
  void take(Step& step, core::NodeId from, const PreCommitted& m);
  void take(Step& step, core::NodeId from, const AskStanding& m);
  void take(Step& step, core::NodeId from, const TellStanding& m);

  // deadlocks.cc
  void start_probe(Step& step, Id id);
  void probe_blockers(Step& step, const Probe& probe);
  void take(Step& step, core::NodeId from, const Probe& m);

  // decisions.cc
  bool replicated() const { return settings_.decisions == Decisions::replicated; }
  void join_decisions(Step& step);
  void record_restart(Step& step);
  void propose(Step& step, const core::Packed& decision);
  void propose_commit(Step& step, Id id);
  void propose_abort(Step& step, Id id, core::NodeId participant);
  void hear_decisions(Step& step);
  void on_decided(Step& step, const Decided& decided);
  void on_ended(Step& step, Id id);
  void on_restarted(const Restarted& restarted);
  void take(Step& step, core::NodeId from, const Propose& m);

  // participant.cc
  void take(Step& step, core::NodeId from, const Operate& m);
  void take(Step& step, core::NodeId from, const Prepare& m);
  void take(Step& step, core::NodeId from, const Decision& m);
  void restore(const Prepared& prepared);
  bool lock(Id id, Branch& branch, const Access& access);
  void try_access(Step& step, Id id);
  void wait(Step& step, Id id);
  Seen access(Id id, Branch& branch, const Access& access);
  void abort_branch(Step& step, Id id, const std::string& why);
  void drop_branch(Step& step, Id id);
  void install(const Writes& writes, std::uint64_t writer, std::int64_t change);
  void finish_branch(Step& step, Id id, bool commit);
  void inquire(Step& step, Id id);
  bool is_account(const std::string& key) const;
  static std::string name_of(Id id) { return LockTable::name_of(id); }
  TransactionInsides insides_of(Id id, const Running& transaction) const;

  core::Roster roster_;
  Settings settings_;
  Mvcc data_;
  LockTable locks_;
  Id last_id_ = 0, reserved_ = 0;
  std::uint64_t life_ = 0;
  std::map<Id, Running> running_;
  std::map<Id, Branch> branches_;
  std::map<Id, Collecting> collecting_;  // Votes were requested before a restart.
  std::map<Id, Promising> promising_;    // Three-phase commit: it was about to commit these when it crashed.
  std::map<Id, bool> ended_;             // Three-phase commit: the most recent outcomes here.
  std::map<Id, Decided> decided_;        // Not yet acknowledged by all participants.
  // With replicated decisions: the agreed state.
  struct Record {
    std::map<Id, Decided> decided;         // Until it has ended.
    std::map<core::NodeId, Id> restarted;  // These coordinators' older transactions can no longer commit.
    FIELDS(Record, decided, restarted)
  };
  Record record_;
  Id first_id_ = 0;  // The first id since the last restart, which is in the record if `recorded_`.
  bool recorded_ = false;
  clients::SessionTable<std::optional<TransactionReply>> sessions_;  // Without a reply: it is still running.
  std::int64_t first_sum_ = 0, change_ = 0, sum_ = 0;
  std::vector<Outcome> outcomes_;
  std::vector<core::Packed> own_;  // Messages to itself in this step.
};

}  // namespace transactions
