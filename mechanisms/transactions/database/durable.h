// A database's write-ahead log. Everything it has promised can be recovered from these records.
#pragma once
#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "mechanisms/consensus/any_server.h"
#include "mechanisms/core/local_store/outbox.h"
#include "mechanisms/core/parts.h"
#include "mechanisms/traffic/clients/session_table.h"
#include "mechanisms/transactions/database/messages.h"
#include "mechanisms/transactions/mvcc/version_store.h"

namespace transactions {

// No id below this is used again.
struct ReserveIds {
  TransactionId until{};
  FIELDS(ReserveIds, until)
};

using Writes = std::map<std::string, std::string>;

// The outcome of a session's last transaction, so that a retry does not run it again.
struct StoredReply {
  std::uint64_t session{}, serial{};
  std::vector<AccessResult> seen;
  FIELDS(StoredReply, session, serial, seen)
};

// Compacted: the last transactions of all sessions. Without a reply, one is still running; that is
// never written.
struct SaveSessions {
  clients::SessionTable<std::optional<TransactionReply>> table;
  FIELDS(SaveSessions, table)
};
inline TransactionReply make_reply(const StoredReply& last) {
  return {last.session, last.serial, TransactionStatus::committed, last.seen, "", 0};
}

// A transaction local to this database.
struct SaveLocalCommit {
  Timestamp at{};
  Writes writes;
  std::uint64_t writer{};
  std::int64_t change{};  // The change to the sum of all accounts.
  StoredReply answered;
  FIELDS(SaveLocalCommit, at, writes, writer, change, answered)
};

// Voted yes: from now on it must be able to commit or abort, and must not decide on its own.
struct SavePrepared {
  TransactionId id{};
  core::NodeId coordinator{};
  std::uint64_t age{};
  Writes writes;
  std::uint64_t writer{};
  std::int64_t change{};
  std::set<core::NodeId> participants;  // Three-phase commit only.
  storage::Outbox outbox{};
  FIELDS(SavePrepared, id, coordinator, age, writes, writer, change, participants, outbox)
};
// Three-phase commit: it was told that all have voted yes.
struct SavePreCommitted {
  TransactionId id{};
  FIELDS(SavePreCommitted, id)
};
struct SaveBranchOutcome {
  TransactionId id{};
  bool commit{};
  Timestamp at{};
  FIELDS(SaveBranchOutcome, id, commit, at)
};

// Written by the coordinator before it requests votes. Not needed with presumed abort.
struct SaveVotingStart {
  TransactionId id{};
  std::set<core::NodeId> participants;
  FIELDS(SaveVotingStart, id, participants)
};
struct SaveDecision {
  TransactionId id{};
  bool commit{};
  core::NodeId coordinator{};
  std::set<core::NodeId> participants;
  StoredReply answered;
  FIELDS(SaveDecision, id, commit, coordinator, participants, answered)
};
// Three-phase commit: written before the coordinator sends any pre-commit. If it then crashes, the
// others may commit.
struct SavePreCommitStart {
  TransactionId id{};
  std::set<core::NodeId> participants;
  StoredReply answered;
  FIELDS(SavePreCommitStart, id, participants, answered)
};
// All participants know the decision, so none will ask again.
struct DeleteDecision {
  TransactionId id{};
  FIELDS(DeleteDecision, id)
};

// Written to the replicated record by a restarted coordinator. It voids that coordinator's earlier
// commit proposals that are not yet in the record, so that clients can safely retry.
struct SaveCoordinatorRestart {
  core::NodeId coordinator{};
  TransactionId below{};
  FIELDS(SaveCoordinatorRestart, coordinator, below)
};

// Compacted: what a key holds, and the accounts' changes so far.
struct StoredKey {
  std::string key;
  Version version;
  FIELDS(StoredKey, key, version)
};
struct AccountTotals {
  std::int64_t change{};
  Timestamp last{};
  FIELDS(AccountTotals, change, last)
};

struct Durable {
  core::DurableParts<consensus::AnyServer, "decisions"> decisions;  // With Decisions::replicated.
  static constexpr std::tuple kParts{&Durable::decisions};
  TransactionId reserved = 0;
  std::map<std::string, Version> data;
  AccountTotals ledger;
  SaveSessions sessions;
  std::map<TransactionId, SavePrepared> prepared;
  std::set<TransactionId> promised;
  std::map<TransactionId, SavePreCommitStart> promising;
  std::map<TransactionId, bool> outcomes;  // Recent three-phase outcomes, which others may ask for.
  std::map<TransactionId, SaveVotingStart> collecting;
  std::map<TransactionId, SaveDecision> decided;

  using Writes = core::Types<ReserveIds, SaveLocalCommit, SavePrepared, SavePreCommitted,
                             SaveBranchOutcome, SavePreCommitStart, SaveVotingStart, SaveDecision,
                             DeleteDecision, StoredKey, AccountTotals, StoredReply, SaveSessions>;
  void apply(const ReserveIds& w) { reserved = std::max(reserved, w.until); }
  void apply(const SaveLocalCommit& w) {
    install(w.writes, w.writer, w.change, w.at);
    apply(w.answered);
  }
  void apply(const SavePrepared& w) { prepared[w.id] = w; }
  void apply(const SaveBranchOutcome& w) {
    const auto it = prepared.find(w.id);
    if (it == prepared.end()) return;
    if (!it->second.participants.empty()) record_outcome(outcomes, w.id, w.commit);
    promised.erase(w.id);
    if (w.commit) install(it->second.writes, it->second.writer, it->second.change, w.at);
    prepared.erase(it);
  }
  void apply(const SavePreCommitted& w) { promised.insert(w.id); }
  void apply(const SavePreCommitStart& w) { promising[w.id] = w; }
  static constexpr std::size_t kRemembered = 1000;
  static void record_outcome(std::map<TransactionId, bool>& outcomes, TransactionId id,
                             bool commit) {
    outcomes[id] = commit;
    if (outcomes.size() > kRemembered) outcomes.erase(outcomes.begin());
  }
  void apply(const SaveVotingStart& w) { collecting[w.id] = w; }
  void apply(const SaveDecision& w) {
    collecting.erase(w.id);
    promising.erase(w.id);
    decided[w.id] = w;
    if (w.commit) apply(w.answered);
  }
  void apply(const DeleteDecision& w) {
    decided.erase(w.id);
    collecting.erase(w.id);
    promising.erase(w.id);
  }
  void apply(const StoredKey& w) { data[w.key] = w.version; }
  void apply(const AccountTotals& w) { ledger = w; }
  void apply(const StoredReply& w) {
    sessions.table.record_reply(w.session, w.serial, make_reply(w));
  }
  void apply(const SaveSessions& w) { sessions = w; }

  void write_snapshot(core::Step& step) const {
    step.persist(ReserveIds{reserved});
    for (const auto& [key, version] : data) step.persist(StoredKey{.key = key, .version = version});
    step.persist(ledger);
    for (const auto& [id, commit] : outcomes) {
      step.persist(SavePrepared{.id = id,
                                .coordinator = {},
                                .age = 0,
                                .writes = {},
                                .writer = 0,
                                .change = 0,
                                .participants = {core::NodeId(1)}});
      step.persist(SaveBranchOutcome{.id = id, .commit = commit, .at = 0});
    }
    for (const auto& [id, record] : prepared) step.persist(record);
    for (const TransactionId id : promised) step.persist(SavePreCommitted{id});
    for (const auto& [id, record] : promising) step.persist(record);
    for (const auto& [id, record] : collecting) step.persist(record);
    for (const auto& [id, record] : decided) step.persist(record);
    // Last, or an old decision would bring back a session that was forgotten since.
    step.persist(sessions);
  }

 private:
  void install(const transactions::Writes& writes, std::uint64_t writer, std::int64_t change,
               Timestamp at) {
    for (const auto& [key, value] : writes) data[key] = {at, value, writer};
    ledger.change += change;
    ledger.last = std::max(ledger.last, at);
  }
};

}  // namespace transactions
