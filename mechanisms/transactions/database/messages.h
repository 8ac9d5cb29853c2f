// Messages between clients and databases, and among databases.
#pragma once
#include <array>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "mechanisms/core/ids.h"
#include "mechanisms/core/local_store/outbox.h"
#include "mechanisms/core/operation.h"
#include "mechanisms/core/packed.h"
#include "mechanisms/core/step.h"
#include "mechanisms/interfaces/store/access.h"
#include "mechanisms/traffic/clients/operation_number.h"

namespace transactions {

// Identifies one attempt at a transaction. Unique and increasing.
using TransactionId = std::uint64_t;

struct TransactionRequest {
  std::uint64_t session{}, serial{};  // A session runs one transaction at a time, numbered from 1.
  // The database's life when this was sent. After a restart it rejects older requests; otherwise a
  // delayed message could start a transaction that its client has given up on.
  std::uint64_t life{};
  std::vector<Access> accesses;
  std::uint64_t writer{};  // Labels the versions that it writes: the user's operation.
  storage::Outbox outbox{};
  FIELDS(TransactionRequest, session, serial, life, accesses, writer, outbox)
  core::CallIds call() const {
    const std::uint64_t operation = clients::make_operation_id(session, serial);
    return {operation, operation, false};
  }
};

enum class TransactionStatus : std::uint8_t {
  committed,
  aborted,    // It has changed nothing, and will not run again in this life.
  restarted,  // It was not started. Retry with this life.
  expired,    // Its session is forgotten, so it was not started now, but it may have run before.
};
constexpr auto names(TransactionStatus) {
  return std::array<std::string_view, 4>{"committed", "aborted", "restarted", "expired"};
}

struct TransactionReply {
  std::uint64_t session{}, serial{};
  TransactionStatus ending{};
  std::vector<AccessResult> seen;
  std::string why;  // The reason for an abort.
  std::uint64_t life{};
  static constexpr bool kReply = true;
  FIELDS(TransactionReply, session, serial, ending, seen, why, life)
  core::CallIds call() const { return {0, clients::make_operation_id(session, serial), true}; }
  core::TrafficClass traffic() const {
    return ending == TransactionStatus::aborted ? core::TrafficClass::failed
                                                : core::TrafficClass::ordinary;
  }
};

// --- Between the coordinator (the database that the client contacted) and the participants that
// own the keys.

struct AccessRequest {
  TransactionId id{};
  std::uint64_t age{};     // The first attempt's id. Older transactions have priority.
  std::uint64_t writer{};  // The client's operation.
  std::uint32_t place{};   // The number of earlier accesses on that database.
  Access access;
  storage::Outbox outbox{};  // With the transaction's first write.
  FIELDS(AccessRequest, id, age, writer, place, access, outbox)
};
struct AccessReply {
  TransactionId id{};
  std::uint32_t place{};
  AccessResult seen;
  std::string refused;  // Why the transaction cannot continue; empty if it can.
  static constexpr bool kReply = true;
  FIELDS(AccessReply, id, place, seen, refused)
};

// Two-phase commit (Gray, Notes on Data Base Operating Systems, 1978, section 5.8.3.3; Mohan,
// Lindsay and Obermarck, Transaction Management in the R* Distributed Database Management System,
// 1986).
struct Prepare {
  TransactionId id{};
  std::uint32_t accesses{};  // Its accesses there. A participant that knows of fewer has lost some.
  // Three-phase commit: the nodes that can decide without the coordinator.
  std::set<core::NodeId> participants;
  FIELDS(Prepare, id, accesses, participants)
};
struct Vote {
  TransactionId id{};
  bool yes{};
  FIELDS(Vote, id, yes)
};
struct Decision {
  TransactionId id{};
  bool commit{};
  FIELDS(Decision, id, commit)
};
struct Acknowledge {
  TransactionId id{};
  FIELDS(Acknowledge, id)
};
// The third phase, between the votes and the decision (Skeen, Nonblocking Commit Protocols, 1981).
struct PreCommit {
  TransactionId id{};
  FIELDS(PreCommit, id)
};
struct PreCommitted {
  TransactionId id{};
  FIELDS(PreCommitted, id)
};
// Among participants whose coordinator is silent.
enum class ParticipantState : std::uint8_t {
  undecided,  // From the coordinator: it is alive, and will decide.
  prepared,
  precommitted,
  committed,
  aborted,
  recovering,  // It has restarted since its vote, and may have missed a decision.
};
constexpr auto names(ParticipantState) {
  return std::array<std::string_view, 6>{"undecided", "prepared", "precommitted",
                                         "committed", "aborted",  "recovering"};
}
struct StateRequest {
  TransactionId id{};
  FIELDS(StateRequest, id)
};
struct StateReply {
  TransactionId id{};
  ParticipantState standing{};
  static constexpr bool kReply = true;
  FIELDS(StateReply, id, standing)
};
// To the leader of the replicated decision record. The first proposal wins: the coordinator's
// commit, or an abort from a participant that timed out waiting (a similar idea to Gray and
// Lamport, Consensus on Transaction Commit, 2006).
struct Propose {
  core::Packed decision;
  FIELDS(Propose, decision)
};
// From a participant that has voted yes and has received no decision.
struct Inquire {
  TransactionId id{};
  FIELDS(Inquire, id)
};

// Follows the edges of the wait-for graph from database to database (deadlocks.cc).
struct Probe {
  std::vector<TransactionId> path;  // Each waits for the next. The first started it.
  TransactionId age{};              // The age of the first.
  core::Time started{};             // Tells its probes apart.
  // To the last one's coordinator; otherwise to the database where it may be waiting.
  bool to_coordinator{};
  FIELDS(Probe, path, age, started, to_coordinator)
};

}  // namespace transactions
