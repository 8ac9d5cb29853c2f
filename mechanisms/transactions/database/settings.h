// Settings and known bugs of a database.
#pragma once
#include <array>
#include <chrono>
#include <string>

#include "mechanisms/consensus/any_settings.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/transactions/locking/lock_table.h"
#include "mechanisms/transactions/mvcc/mvcc.h"

namespace transactions {

enum class ConcurrencyControl : std::uint8_t { mvcc, locking };
constexpr auto names(ConcurrencyControl) {
  return std::array<std::string_view, 2>{"mvcc", "locking"};
}

// Where the outcome of a distributed transaction is stored.
enum class DecisionStorage : std::uint8_t {
  coordinator,  // On the database that the client contacted. Unavailable while that is down.
  replicated,   // On all databases, with Raft: a majority is enough.
};
constexpr auto names(DecisionStorage) {
  return std::array<std::string_view, 2>{"coordinator", "replicated"};
}

// How several databases commit together.
enum class CommitProtocol : std::uint8_t {
  two_phase,  // A participant that has voted yes waits for the coordinator indefinitely.
  // A pre-commit phase lets the surviving participants decide without the coordinator.
  three_phase,
};
constexpr auto names(CommitProtocol) {
  return std::array<std::string_view, 2>{"two-phase", "three-phase"};
}

// When a transaction with a snapshot learns that another one has changed the same key.
enum class WriteConflictCheck : std::uint8_t {
  at_commit,  // The first to commit wins.
  at_write,   // The first to write wins: the second one waits for it, as in PostgreSQL and Oracle.
};
constexpr auto names(WriteConflictCheck) {
  return std::array<std::string_view, 2>{"at-commit", "at-write"};
}

struct Flaws {
  bool unlogged_commits{}, unlogged_votes{}, abort_after_vote{}, early_release{}, forget_answers{};
  MvccFlaws mvcc;
  FIELDS(Flaws, unlogged_commits, unlogged_votes, abort_after_vote, early_release, forget_answers,
         mvcc)
  static constexpr std::array kDeclared{
      core::Setting{"unlogged_commits", "", "", "", "Answers before the commit is in the log."},
      core::Setting{"unlogged_votes", "", "", "", "Votes yes without logging the vote."},
      core::Setting{"abort_after_vote", "", "", "",
                    "Aborts on its own if no decision arrives after it has voted yes."},
      core::Setting{"early_release", "", "", "", "Releases each lock as soon as the step is done."},
      core::Setting{"forget_answers", "", "", "",
                    "Runs a transaction again when its client retries."}};
};

// At a database, those that wait for a core or have one.
inline constexpr std::uint32_t kMaxQueries = 1000;

struct Settings {
  core::Distribution time;
  ConcurrencyControl control = ConcurrencyControl::mvcc;
  Isolation isolation = Isolation::serializable;
  WriteConflictCheck write_conflicts = WriteConflictCheck::at_commit;
  DeadlockPolicy deadlocks = DeadlockPolicy::detect;
  bool fair_queues = true;
  core::Duration pause = std::chrono::milliseconds(2);
  core::Duration attempt_timeout = std::chrono::seconds(1);
  std::uint32_t attempts = 10;
  std::uint32_t escalate_after = 100;
  CommitProtocol protocol = CommitProtocol::two_phase;
  DecisionStorage decisions = DecisionStorage::coordinator;
  bool presumed_abort = true;
  core::Duration resend = std::chrono::milliseconds(200);
  core::Duration gc_interval = std::chrono::seconds(1);
  std::uint32_t accounts = 10;
  std::uint32_t balance = 100;
  Flaws flaws;
  consensus::AnySettings log;
  FIELDS(Settings, time, control, isolation, write_conflicts, deadlocks, fair_queues, pause,
         attempt_timeout, attempts, escalate_after, protocol, decisions, presumed_abort, resend,
         gc_interval, accounts, balance, flaws, log)
  static constexpr bool kFlattenSettings = true;  // Also as a replicated shard.
  static constexpr std::array kDeclared{
      core::Setting{"time", "0", "1h", "",
                    "The CPU time of a query or a transaction, beyond that of a lookup by key."},
      core::Setting{"control", "", "", "",
                    "How transactions are isolated: with multiple versions of each key, or with "
                    "locks. Below snapshot, both lock "
                    "only what is written."},
      core::Setting{"isolation", "", "", "",
                    "What transactions may see of each other. Locking does not support snapshot."},
      core::Setting{"write_conflicts", "", "", "",
                    "When a transaction with a snapshot learns that another one has changed the "
                    "same key: when it commits, or when it "
                    "writes. In that case it first waits for the other one."},
      core::Setting{"deadlocks", "", "", "",
                    "How to handle transactions that wait for each other's locks."},
      core::Setting{
          "fair_queues", "", "", "",
          "Grant locks in the order of arrival. Otherwise new readers can starve a writer."},
      core::Setting{"pause", "0", "1m", "",
                    "How long the application thinks between two steps of a transaction."},
      core::Setting{
          "attempt_timeout", "1ms", "1h", "",
          "An attempt that makes no progress for this long is aborted, unless it has voted.", "5s"},
      core::Setting{"attempts", "1", "1000", "",
                    "How often an aborted transaction is tried before its client is told."},
      core::Setting{"escalate_after", "1", "1000000", "keys",
                    "A transaction that locks more keys than this locks all of them at once."},
      core::Setting{"protocol", "", "", "",
                    "How several databases commit together. Three-phase commit survives the "
                    "coordinator's crash, but databases that a "
                    "partition separates may decide differently."},
      core::Setting{
          "decisions", "", "", "",
          "Where the outcome of a distributed transaction is stored: on its coordinator, or "
          "on all databases with Raft."},
      core::Setting{"presumed_abort", "", "", "",
                    "The coordinator does not log aborts. A participant that asks about an unknown "
                    "transaction is told to abort."},
      core::Setting{"resend", "1ms", "1h", "",
                    "How long two-phase commit waits for an answer before it repeats a message, "
                    "and a transaction for a lock "
                    "before it looks for a deadlock across databases.",
                    "1s"},
      core::as_deferral(
          core::Setting{"gc_interval", "1ms", "1h", "",
                        "How often versions that are no longer readable are dropped."}),
      core::Setting{"accounts", "0", "100000", "accounts",
                    "A new database has the accounts a1, a2, .. up to this one."},
      core::Setting{"balance", "0", "1000000", "", "The initial balance of each account."}};
  std::string conflict() const {
    if (protocol == CommitProtocol::three_phase && decisions == DecisionStorage::replicated)
      return "with decisions=replicated, two-phase commit doesn't wait for its coordinator: leave "
             "protocol at two-phase";
    return control == ConcurrencyControl::locking && isolation == Isolation::snapshot
               ? "locks keep no old versions: with control=locking, isolation cannot be snapshot"
               : "";
  }
  // It has several shards then, and a transaction over several needs locks.
  static Settings defaults_when_replicated() {
    Settings defaults;
    defaults.control = ConcurrencyControl::locking;
    return defaults;
  }
  std::string conflict_when_replicated() const {
    return decisions == DecisionStorage::replicated
               ? "the coordinator's shard is already replicated: leave decisions at coordinator"
               : "";
  }
};

}  // namespace transactions
