// The messages of a sharded store: placement orders and reports, moving a shard from its owner (the
// source) to another node (the target), and redirects for callers with an outdated table. There is
// no variant here; they are alternatives of the enclosing request path's message type.
#pragma once
#include <algorithm>
#include <compare>
#include <cstdint>
#include <string>
#include <vector>

#include "mechanisms/core/codec.h"
#include "mechanisms/core/fields.h"
#include "mechanisms/partitioning/store.h"
#include "mechanisms/partitioning/table.h"

namespace sharding {

// The partitioning types are plain objects, defined separately.
using partitioning::Epoch, partitioning::KeyOrder, partitioning::Range, partitioning::Row,
    partitioning::Shard, partitioning::ShardId;
using partitioning::Store, partitioning::Table;

// For nodes and shards that a message names: the receiver will send to these nodes. Both throw
// Malformed.
inline void validate_node_ids(const std::vector<core::NodeId>& nodes) {
  if (std::ranges::contains(nodes, core::kNobody)) core::throw_malformed("a shard on node 0");
}
inline void validate_node_ids(const Shard& shard) {
  if (shard.owner == core::kNobody) core::throw_malformed("a shard without an owner");
  validate_node_ids(shard.replicas);
}

// One attempt to move a shard. The epoch distinguishes attempts by different owners, and the number
// those by one owner. The greater attempt is the later one.
struct MoveAttempt {
  ShardId shard{};
  Epoch epoch{};           // The shard's epoch when the attempt began.
  std::uint64_t number{};  // A durable counter at the source, never reused after a crash.
  FIELDS(MoveAttempt, shard, epoch, number)
  friend auto operator<=>(const MoveAttempt&, const MoveAttempt&) = default;
};

// Source to target: some of the shard's rows, or some writes made since they were copied. Chunks
// are applied in order: applying a row twice is harmless, but applying an older one over a newer
// one would lose a write.
struct MoveChunk {
  MoveAttempt attempt{};
  std::uint64_t number{};  // From 1, shared by both kinds of chunk.
  bool snapshot{};         // Current rows; otherwise writes in acknowledgement order.
  std::vector<Row> rows{};
  Range range{};  // The shard's range.
  FIELDS(MoveChunk, attempt, number, snapshot, rows, range)
};

// Target to source: all chunks up to this one are durable.
struct ChunkAck {
  MoveAttempt attempt{};
  std::uint64_t number{};
  static constexpr bool kReply = true;
  FIELDS(ChunkAck, attempt, number)
};

// Source to target, repeated until accepted: the source has durably given up the shard, and the
// target now owns it.
struct HandOver {
  MoveAttempt attempt{};
  Shard shard{};             // The shard's new entry.
  std::uint64_t sequence{};  // The last write's number, from which the new owner continues.
  FIELDS(HandOver, attempt, shard, sequence)
};

// Target to source: it durably owns the shard, so the source may delete its data.
struct Accepted {
  ShardId shard{};
  Epoch epoch{};
  FIELDS(Accepted, shard, epoch)
};

// To a caller with an outdated table: the newer entry for the requested point.
struct Moved {
  Shard newer{};
  FIELDS(Moved, newer)
};

// Orders. An owner rejects an order whose epoch does not match the shard's, because the shard has
// changed since.
struct MoveShard {
  ShardId shard{};
  Epoch epoch{};
  core::NodeId to{};
  FIELDS(MoveShard, shard, epoch, to)
};
struct SplitShard {
  ShardId shard{};
  Epoch epoch{};
  std::string at{};  // Where the right half begins.
  ShardId fresh{};   // The id of the right half, never used before.
  FIELDS(SplitShard, shard, epoch, at, fresh)
};
struct MergeShards {
  ShardId left{};
  Epoch left_epoch{};
  ShardId right{};  // Its right neighbor, with the same owner. Its ID is retired.
  Epoch right_epoch{};
  FIELDS(MergeShards, left, left_epoch, right, right_epoch)
};
struct SetReadReplicas {
  ShardId shard{};
  Epoch epoch{};
  std::vector<core::NodeId> replicas{};  // The complete new replica set.
  FIELDS(SetReadReplicas, shard, epoch, replicas)
};

// Owner to placement driver: one shard's statistics.
struct ShardReport {
  Shard shard{};
  std::uint64_t rows{};
  std::uint64_t bytes{};
  double load{};           // Requests per second.
  double reads{};          // Read-only requests per second.
  std::string size_cut{};  // The point that halves its size; empty if none.
  // The point that halves its load; empty if none, as with a single hot key.
  std::string load_cut{};
  FIELDS(ShardReport, shard, rows, bytes, load, reads, size_cut, load_cut)
};

// --- Read replicas (read_replicas.h).

// Replica to owner: requests rows from a given point, or the writes after its last one.
struct FetchCopy {
  ShardId shard{};
  Epoch epoch{};
  std::uint64_t number{};    // Identifies this copy attempt; never reused by this node.
  bool rows{};               // Rows; otherwise writes.
  std::string from{};        // Rows from this point onward.
  std::uint64_t sequence{};  // Writes after this one.
  FIELDS(FetchCopy, shard, epoch, number, rows, from, sequence)
};

// A chunk of rows, as of write `sequence`.
struct CopyRows {
  Shard shard{};
  std::uint64_t number{};  // The attempt that requested them.
  std::uint64_t sequence{};
  std::string from{};
  std::vector<Row> rows{};
  std::string next{};  // Where the next chunk starts.
  bool last{};         // This is the last chunk.
  FIELDS(CopyRows, shard, number, sequence, from, rows, next, last)
};

// The writes following `after`, in order. If there are none, it only announces the owner's
// position.
struct CopyWrites {
  Shard shard{};
  std::uint64_t after{};
  std::vector<Row> rows{};
  std::uint64_t sequence{};  // The owner's last write.
  std::uint64_t oldest{};    // The oldest write still in its backlog.
  FIELDS(CopyWrites, shard, after, rows, sequence, oldest)
};

}  // namespace sharding
