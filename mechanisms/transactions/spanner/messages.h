// Messages between nodes. The node that receives a client's request is the transaction's gateway.
// It takes the locks one by one, and then asks the coordinator, the range of the first key written,
// to commit. The receiver finds the range by the key.
//
// The locks that a transaction holds at one leader form a branch with its own id. A branch does not
// survive a leader change, a split or a merge: its id is then unknown, and the transaction aborts.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/transactions/database/messages.h"
#include "mechanisms/transactions/spanner/tablet_state.h"

namespace spanner {

struct Lock {
  TransactionId id{};
  TransactionId age{};     // The first attempt's id. Older transactions have priority.
  std::uint32_t number{};  // The number of the access.
  std::string key;
  bool write{};
  FIELDS(Lock, id, age, number, key, write)
};
struct Locked {
  TransactionId id{};
  std::uint32_t number{};
  ReadResult found;
  std::string refused;  // Why the transaction cannot go on; empty: it can.
  TransactionId branch{};
  FIELDS(Locked, id, number, found, refused, branch)
};
// This node cannot grant the lock now: it does not serve the key, or the range is about to split or
// merge.
struct TryLater {
  TransactionId id{};
  std::uint32_t number{};
  FIELDS(TryLater, id, number)
};

// To a range that is not the coordinator. Without writes it only has to keep its locks.
struct PrepareRequest {
  TransactionId id{};
  std::string key;
  TransactionId branch{};
  std::string anchor;  // The coordinator's key.
  Writes writes;
  std::uint64_t writer{};
  FIELDS(PrepareRequest, id, key, branch, anchor, writes, writer)
};
struct Prepared {
  TransactionId id{};
  std::string key;
  bool yes{};
  Timestamp at{}, until{};  // The commit must not be earlier, nor later.
  TransactionId branch{};
  FIELDS(Prepared, id, key, yes, at, until, branch)
};
struct CommitRequest {
  DecideCommand decide;  // Without its timestamp.
  std::string anchor;
  TransactionId branch{};
  Timestamp after{}, until{};
  std::int64_t deposit{};  // What the transaction adds to the sum of all accounts.
  FIELDS(CommitRequest, decide, anchor, branch, after, until, deposit)
};
struct Committed {
  TransactionId id{};
  Outcome outcome;
  CachedReply earlier;  // The earlier reply to the same request. Serial 0: none.
  FIELDS(Committed, id, outcome, earlier)
};
// To a range that has locks, or has prepared.
struct Finish {
  TransactionId id{};
  std::string key;
  Outcome outcome;
  FIELDS(Finish, id, key, outcome)
};
// To the coordinator, from a prepared range that has received no decision.
struct Inquire {
  TransactionId id{};
  std::string anchor, key;
  FIELDS(Inquire, id, anchor, key)
};

// A scan visits the ranges in order, all at its transaction's timestamp.
struct ScanPart {
  std::string until{};  // The first key after the scan.
  std::string point{};  // Where this part begins (partitioning/point.h). It ends with that range.
  FIELDS(ScanPart, until, point)
};
struct ScannedRows {
  std::string point{}, next{};  // Of this part and of the next; empty: there is no next.
  std::vector<transactions::Row> rows{};
  FIELDS(ScannedRows, point, next, rows)
};
struct ReadKey {
  TransactionId id{};
  std::uint32_t number{};
  std::string key;
  Timestamp at{}, limit{};  // The uncertainty interval: a write in it may have preceded the read.
  std::optional<ScanPart> scan{};
  FIELDS(ReadKey, id, number, key, at, limit, scan)
};
struct ReadReply {
  TransactionId id{};
  std::uint32_t number{};
  Timestamp at{};
  ReadResult found;
  Timestamp restart{};  // Retry the read at this timestamp; 0: this is the result.
  static constexpr bool kReply = true;
  std::optional<ScannedRows> scanned{};
  FIELDS(ReadReply, id, number, at, found, restart, scanned)
};
// The versions that this read needs have been collected.
struct TooOld {
  TransactionId id{};
  FIELDS(TooOld, id)
};
// From a gateway to all nodes, while it has an open read whose versions could soon be collected.
struct OldestRead {
  Timestamp at{};
  FIELDS(OldestRead, at)
};

// From a leader, to all nodes: no transaction with a timestamp up to `at` is still prepared on
// these keys.
struct ResolvedTimestamp {
  partitioning::Range span;
  Timestamp at{};
  FIELDS(ResolvedTimestamp, span, at)
};

// Nothing more will commit at or before `at`, and everything that has is in the log up to `index`.
struct ClosedRange {
  consensus::RangeId range{};
  Timestamp at{};
  consensus::Index index{};
  FIELDS(ClosedRange, range, at, index)
};
struct ClosedTimestamps {
  std::vector<ClosedRange> ranges;
  FIELDS(ClosedTimestamps, ranges)
};

}  // namespace spanner
