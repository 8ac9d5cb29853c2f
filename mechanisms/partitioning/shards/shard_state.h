// The durable state of a sharded store's node, and the changes to it, each a single atomic write.
// The order of these writes ensures that moving a shard neither loses nor duplicates anything
// (shard_store.h).
#pragma once
#include <map>
#include <variant>
#include <vector>

#include "mechanisms/partitioning/shards/messages.h"
#include "mechanisms/partitioning/store.h"
#include "mechanisms/partitioning/table.h"

namespace sharding {

// A shard that the node owns.
struct OwnedShard {
  Shard shard{};
  Store store{};
  std::uint64_t attempts{};  // Moves attempted in this epoch.
  // The last write's number. It continues across moves, splits and merges, so it only rises for
  // each point.
  std::uint64_t sequence{};
  FIELDS(OwnedShard, shard, store, attempts, sequence)
};

// A shard being received. It is not owned or served yet.
struct IncomingShard {
  MoveAttempt attempt{};
  std::uint64_t chunks{};  // The number of chunks applied.
  Range range{};
  Store store{};
  FIELDS(IncomingShard, attempt, chunks, range, store)
};

// A shard that was handed off, kept until the new owner confirms it.
struct HandedOffShard {
  HandOver hand_over{};
  OwnedShard held{};  // Its state before the handoff.
  FIELDS(HandedOffShard, hand_over, held)
};

struct ShardState {
  Table known{};  // The newest known entry for every point, including this node's shards.
  std::map<ShardId, OwnedShard> held{};
  std::map<ShardId, IncomingShard> receiving{};
  std::map<ShardId, HandedOffShard> given{};
  FIELDS(ShardState, known, held, receiving, given)
};

struct SaveRow {
  ShardId shard{};
  Row row{};
  FIELDS(SaveRow, shard, row)
};
// The rows of a transaction: a torn disk write must not keep only some.
struct SaveRows {
  ShardId shard{};
  std::vector<Row> rows{};
  FIELDS(SaveRows, shard, rows)
};
struct SaveMoveStart {
  MoveAttempt attempt{};
  FIELDS(SaveMoveStart, attempt)
};
struct SaveHandoffSent {
  HandOver hand_over{};
  FIELDS(SaveHandoffSent, hand_over)
};
struct SaveHandoffAccepted {
  HandOver hand_over{};
  FIELDS(SaveHandoffAccepted, hand_over)
};
struct SaveRoute {
  Shard shard{};
  FIELDS(SaveRoute, shard)
};
// Discards the data received for an abandoned move.
struct DropIncomingShard {
  ShardId shard{};
  FIELDS(DropIncomingShard, shard)
};

// Kept itself replaces everything, at startup and in a disk image. The others mirror their
// messages: a stored chunk, an accepted handoff, a split, a merge, or a new replica set.
using DurableChange = std::variant<ShardState, SaveRow, SaveMoveStart, MoveChunk, SaveHandoffSent,
                                   SaveHandoffAccepted, Accepted, SplitShard, MergeShards,
                                   SaveRoute, DropIncomingShard, SetReadReplicas, SaveRows>;

// The Durable of a node (core/step.h), or a part of it. `self` is not stored: a disk always belongs
// to the same node.
struct Durable {
  ShardState kept{};
  FIELDS(Durable, kept)

  void apply(const DurableChange& change);
  std::vector<DurableChange> write_snapshot() const { return {kept}; }
};

}  // namespace sharding
