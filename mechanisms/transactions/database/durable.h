// A database's write-ahead log. Everything it has promised can be recovered from these records.
#pragma once
#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "mechanisms/consensus/any_server.h"
#include "mechanisms/core/parts.h"
#include "mechanisms/traffic/clients/session_table.h"
#include "mechanisms/transactions/database/messages.h"
#include "mechanisms/transactions/mvcc/versions.h"

namespace transactions {

// No id below this is used again.
struct Reserve {
  Id until{};
  FIELDS(Reserve, until)
};

using Writes = std::map<std::string, std::string>;

// The outcome of a session's last transaction, so that a retry does not run it again.
struct Answered {
  std::uint64_t session{}, serial{};
  std::vector<Seen> seen;
  FIELDS(Answered, session, serial, seen)
};

// Compacted: the last transactions of all sessions. Without a reply, one is still running; that is never written.
struct Sessions {
  clients::SessionTable<std::optional<TransactionReply>> table;
  FIELDS(Sessions, table)
};
inline TransactionReply reply_of(const Answered& last) {
  return {last.session, last.serial, Ending::committed, last.seen, "", 0};
}

// A transaction local to this database.
struct Committed {
  Timestamp at{};
  Writes writes;
  std::uint64_t writer{};
  std::int64_t change{};  // The change to the sum of all accounts.
  Answered answered;
  FIELDS(Committed, at, writes, writer, change, answered)
};

// Voted yes: from now on it must be able to commit or abort, and must not decide on its own.
struct Prepared {
  Id id{};
  core::NodeId coordinator{};
  std::uint64_t age{};
  Writes writes;
  std::uint64_t writer{};
  std::int64_t change{};
  std::set<core::NodeId> participants;  // Three-phase commit only.
  FIELDS(Prepared, id, coordinator, age, writes, writer, change, participants)
};
// Three-phase commit: it was told that all have voted yes.
struct Promised {
  Id id{};
  FIELDS(Promised, id)
};
struct Finished {
  Id id{};
  bool commit{};
  Timestamp at{};
  FIELDS(Finished, id, commit, at)
};

// Written by the coordinator before it requests votes. Not needed with presumed abort.
struct Collecting {
  Id id{};
  std::set<core::NodeId> participants;
  FIELDS(Collecting, id, participants)
};
struct Decided {
  Id id{};
  bool commit{};
  core::NodeId coordinator{};
  std::set<core::NodeId> participants;
  Answered answered;
  FIELDS(Decided, id, commit, coordinator, participants, answered)
};
// Three-phase commit: written before the coordinator sends any pre-commit. If it then crashes, the others may commit.
struct Promising {
  Id id{};
  std::set<core::NodeId> participants;
  Answered answered;
  FIELDS(Promising, id, participants, answered)
};
// All participants know the decision, so none will ask again.
struct Ended {
  Id id{};
  FIELDS(Ended, id)
};

// Written to the replicated record by a restarted coordinator. It voids that coordinator's earlier commit proposals that are not
// yet in the record, so that clients can safely retry.
struct Restarted {
  core::NodeId coordinator{};
  Id below{};
  FIELDS(Restarted, coordinator, below)
};

// Compacted: what a key holds, and the accounts' changes so far.
struct Stored {
  std::string key;
  Version version;
  FIELDS(Stored, key, version)
};
struct Ledger {
  std::int64_t change{};
  Timestamp last{};
  FIELDS(Ledger, change, last)
};

struct Durable {
  core::DurableParts<consensus::AnyServer, "decisions"> decisions;  // With Decisions::replicated.
  static constexpr std::tuple kParts{&Durable::decisions};
  Id reserved = 0;
  std::map<std::string, Version> data;
  Ledger ledger;
  Sessions sessions;
  std::map<Id, Prepared> prepared;
  std::set<Id> promised;
  std::map<Id, Promising> promising;
  std::map<Id, bool> outcomes;  // Recent three-phase outcomes, which others may ask for.
  std::map<Id, Collecting> collecting;
  std::map<Id, Decided> decided;

  using Writes = core::Types<Reserve, Committed, Prepared, Promised, Finished, Promising, Collecting, Decided, Ended, Stored,
                             Ledger, Answered, Sessions>;
  void apply(const Reserve& w) { reserved = std::max(reserved, w.until); }
  void apply(const Committed& w) {
    install(w.writes, w.writer, w.change, w.at);
    apply(w.answered);
  }
  void apply(const Prepared& w) { prepared[w.id] = w; }
  void apply(const Finished& w) {
    const auto it = prepared.find(w.id);
    if (it == prepared.end()) return;
    if (!it->second.participants.empty()) remember(outcomes, w.id, w.commit);
    promised.erase(w.id);
    if (w.commit) install(it->second.writes, it->second.writer, it->second.change, w.at);
    prepared.erase(it);
  }
  void apply(const Promised& w) { promised.insert(w.id); }
  void apply(const Promising& w) { promising[w.id] = w; }
  static constexpr std::size_t kRemembered = 1000;
  static void remember(std::map<Id, bool>& outcomes, Id id, bool commit) {
    outcomes[id] = commit;
    if (outcomes.size() > kRemembered) outcomes.erase(outcomes.begin());
  }
  void apply(const Collecting& w) { collecting[w.id] = w; }
  void apply(const Decided& w) {
    collecting.erase(w.id), promising.erase(w.id);
    decided[w.id] = w;
    if (w.commit) apply(w.answered);
  }
  void apply(const Ended& w) { decided.erase(w.id), collecting.erase(w.id), promising.erase(w.id); }
  void apply(const Stored& w) { data[w.key] = w.version; }
  void apply(const Ledger& w) { ledger = w; }
  void apply(const Answered& w) { sessions.table.remember(w.session, w.serial, reply_of(w)); }
  void apply(const Sessions& w) { sessions = w; }

  void image(core::Step& step) const {
    step.persist(Reserve{reserved});
    for (const auto& [key, version] : data) step.persist(Stored{key, version});
    step.persist(ledger);
    for (const auto& [id, commit] : outcomes) {
      step.persist(Prepared{id, {}, 0, {}, 0, 0, {core::NodeId(1)}});
      step.persist(Finished{id, commit, 0});
    }
    for (const auto& [id, one] : prepared) step.persist(one);
    for (const Id id : promised) step.persist(Promised{id});
    for (const auto& [id, one] : promising) step.persist(one);
    for (const auto& [id, one] : collecting) step.persist(one);
    for (const auto& [id, one] : decided) step.persist(one);
    step.persist(sessions);  // Last, or an old decision would bring back a session that was forgotten since.
  }

 private:
  void install(const transactions::Writes& writes, std::uint64_t writer, std::int64_t change, Timestamp at) {
    for (const auto& [key, value] : writes) data[key] = {at, value, writer};
    ledger.change += change;
    ledger.last = std::max(ledger.last, at);
  }
};

}  // namespace transactions
