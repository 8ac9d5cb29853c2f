// The durable state of a sharded store's node, and the changes to it, each a single atomic write. The order of these writes
// ensures that moving a shard neither loses nor duplicates anything (shard_store.h).
#pragma once
#include <map>
#include <variant>
#include <vector>

#include "mechanisms/partitioning/shards/messages.h"
#include "mechanisms/partitioning/store.h"
#include "mechanisms/partitioning/table.h"

namespace sharding {

// A shard that the node owns.
struct Held {
  Shard shard{};
  Store store{};
  std::uint64_t attempts{};  // Moves attempted in this epoch.
  // The last write's number. It continues across moves, splits and merges, so it only rises for each point.
  std::uint64_t sequence{};
  FIELDS(Held, shard, store, attempts, sequence)
};

// A shard being received. It is not owned or served yet.
struct Receiving {
  Attempt attempt{};
  std::uint64_t chunks{};  // The number of chunks applied.
  Range range{};
  Store store{};
  FIELDS(Receiving, attempt, chunks, range, store)
};

// A shard that was handed off, kept until the new owner confirms it.
struct Given {
  HandOver hand_over{};
  Held held{};  // Its state before the handoff.
  FIELDS(Given, hand_over, held)
};

struct ShardState {
  Table known{};  // The newest known entry for every point, including this node's shards.
  std::map<ShardId, Held> held{};
  std::map<ShardId, Receiving> receiving{};
  std::map<ShardId, Given> given{};
  FIELDS(ShardState, known, held, receiving, given)
};

struct Wrote {
  ShardId shard{};
  Row row{};
  FIELDS(Wrote, shard, row)
};
// The rows of a transaction: a torn disk write must not keep only some.
struct WroteRows {
  ShardId shard{};
  std::vector<Row> rows{};
  FIELDS(WroteRows, shard, rows)
};
struct Began {
  Attempt attempt{};
  FIELDS(Began, attempt)
};
struct HandoffSent {
  HandOver hand_over{};
  FIELDS(HandoffSent, hand_over)
};
struct HandoffAccepted {
  HandOver hand_over{};
  FIELDS(HandoffAccepted, hand_over)
};
struct Learned {
  Shard shard{};
  FIELDS(Learned, shard)
};
// Discards the data received for an abandoned move.
struct Dropped {
  ShardId shard{};
  FIELDS(Dropped, shard)
};

// Kept itself replaces everything, at startup and in a disk image. The others mirror their messages: a stored chunk, an accepted
// handoff, a split, a merge, or a new replica set.
using Change = std::variant<ShardState, Wrote, Began, MoveChunk, HandoffSent, HandoffAccepted, Accepted, SplitShard, MergeShards,
                            Learned, Dropped, CopyShard, WroteRows>;

// The Durable of a node (core/step.h), or a part of it. `self` is not stored: a disk always belongs to the same node.
struct Durable {
  ShardState kept{};
  FIELDS(Durable, kept)

  void apply(const Change& change);
  std::vector<Change> image() const { return {kept}; }
};

}  // namespace sharding
