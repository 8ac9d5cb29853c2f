// What a node keeps in memory about transactions that are under way. A crash loses all of it.
#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "mechanisms/transactions/locking/lock_table.h"
#include "mechanisms/transactions/spanner/messages.h"

namespace spanner {

using transactions::TransactionRequest;

// --- At the gateway.

enum class Phase : std::uint8_t { locking, preparing, committing };

struct BranchWrites {
  std::string key;  // The first one there.
  Writes writes;
  friend bool operator==(const BranchWrites&, const BranchWrites&) = default;
};

struct ActiveTransaction {
  core::NodeId client = core::kNobody;
  TransactionRequest request;
  TransactionId age = 0;
  std::uint32_t attempts = 1;
  Phase phase = Phase::locking;
  std::vector<AccessResult> seen;
  std::map<TransactionId, BranchWrites> branches;
  std::set<TransactionId> awaited;  // The branches whose votes are missing.
  CommitRequest commit;
  friend bool operator==(const ActiveTransaction&, const ActiveTransaction&) = default;
};

struct ReadOnlyTransaction {  // One that only reads.
  core::NodeId client = core::kNobody;
  TransactionRequest request;
  Timestamp at = 0, limit = 0;
  std::uint32_t attempts = 1;
  std::map<std::uint32_t, ReadResult> found;   // By access.
  std::map<std::uint32_t, ScannedRows> scans;  // Likewise: all their parts so far.
  friend bool operator==(const ReadOnlyTransaction&, const ReadOnlyTransaction&) = default;
};

// --- At a range's leader.

struct Branch {  // What a transaction has here.
  core::NodeId gateway = core::kNobody;
  TransactionId id = 0;  // 0: it was taken over from an earlier leader.
  // Of its accesses, those before this one came already: a copy of their message does not count.
  std::uint32_t next = 0;
  std::optional<Lock> waiting;
  std::optional<core::Time> waits_since;  // Once that has been refused.
  bool voted = false;                     // It may not be aborted by others any more.
  bool deciding = false;                  // This range coordinates, and its decision is under way.
  Timestamp until = 0;        // It voted without writes: if it commits, then before this.
  std::uint64_t session = 0;  // The client's, if this range coordinates.
  core::Time heard{};
  friend bool operator==(const Branch&, const Branch&) = default;
};

struct LeaderState {
  transactions::LockTable locks;
  std::map<TransactionId, Branch> branches;
  std::map<TransactionId, Timestamp> open;  // Those that have a timestamp, and may not be seen yet.
  Timestamp last = 0;                       // No commit gets a timestamp up to this.
  std::optional<core::Packed> change;  // A split or freeze: no locks are granted until it is done,
  core::Time give_up{};                // or until then.
  Timestamp horizon = 0;               // The last one that it has proposed.
  bool resigned = false;  // The change is in the log, and nothing may follow it under this lease.
  bool is_deciding(TransactionId id) const {
    return branches.contains(id) && branches.at(id).deciding;
  }
  friend bool operator==(const LeaderState&, const LeaderState&) = default;
};

// A read that a copy cannot answer yet.
struct PendingRead {
  core::NodeId from = core::kNobody;
  ReadKey read;
  core::Time since{};
  friend bool operator==(const PendingRead&, const PendingRead&) = default;
};

}  // namespace spanner
