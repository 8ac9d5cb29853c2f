#include "mechanisms/partitioning/shards/shard_state.h"

#include <algorithm>

#include "mechanisms/core/check.h"

namespace sharding {
namespace {

void apply_change(ShardState& kept, const ShardState& all) { kept = all; }

void apply_change(ShardState& kept, const SaveRow& wrote) {
  // Only a flaw writes to a shard that was given up.
  const auto held = kept.held.find(wrote.shard);
  OwnedShard& it = held != kept.held.end() ? held->second : kept.given.at(wrote.shard).held;
  it.store.put(wrote.row);
  ++it.sequence;
}

void apply_change(ShardState& kept, const SaveRows& wrote) {
  for (const Row& row : wrote.rows) apply_change(kept, SaveRow{.shard = wrote.shard, .row = row});
}

void apply_change(ShardState& kept, const SaveMoveStart& began) {
  kept.held.at(began.attempt.shard).attempts = began.attempt.number;
}

void apply_change(ShardState& kept, const MoveChunk& chunk) {
  IncomingShard& receiving = kept.receiving[chunk.attempt.shard];
  // Discard data from an earlier attempt, since the writes after it were not streamed.
  if (receiving.attempt != chunk.attempt) receiving = {chunk.attempt, 0, chunk.range, {}};
  CHECK(chunk.number == receiving.chunks + 1);
  receiving.chunks = chunk.number;
  for (const Row& row : chunk.rows) receiving.store.put(row);
}

void apply_change(ShardState& kept, const SaveHandoffSent& gave) {
  const auto held = kept.held.find(gave.hand_over.shard.id);
  CHECK(held != kept.held.end());
  kept.given[held->first] = {gave.hand_over, std::move(held->second)};
  kept.held.erase(held);
  kept.known.merge_newer(gave.hand_over.shard);
}

void apply_change(ShardState& kept, const SaveHandoffAccepted& took) {
  const auto receiving = kept.receiving.find(took.hand_over.shard.id);
  CHECK(receiving != kept.receiving.end());
  kept.held[receiving->first] = {took.hand_over.shard, std::move(receiving->second.store), 0,
                                 took.hand_over.sequence};
  // The shard can only come back from a node that had accepted it.
  kept.given.erase(receiving->first);
  kept.receiving.erase(receiving);
  kept.known.merge_newer(took.hand_over.shard);
}

void apply_change(ShardState& kept, const Accepted& accepted) { kept.given.erase(accepted.shard); }

void apply_change(ShardState& kept, const SplitShard& split) {
  OwnedShard& left = kept.held.at(split.shard);
  CHECK(kept.held.find(split.fresh) == kept.held.end());
  ++left.shard.epoch.version;
  OwnedShard right{left.shard, left.store.split_off(split.at), 0, left.sequence};
  right.shard.id = split.fresh;
  right.shard.range.from = split.at;
  left.shard.range.until = split.at;
  left.attempts = 0;
  kept.known.merge_newer(left.shard);
  kept.known.merge_newer(right.shard);
  kept.held[split.fresh] = std::move(right);
}

void apply_change(ShardState& kept, const MergeShards& merge) {
  OwnedShard& left = kept.held.at(merge.left);
  OwnedShard right = std::move(kept.held.at(merge.right));
  kept.held.erase(merge.right);
  CHECK(left.shard.range.until == right.shard.range.from);
  left.shard.range.until = right.shard.range.until;
  left.shard.epoch.version = std::max(left.shard.epoch.version, right.shard.epoch.version) + 1;
  left.attempts = 0;
  left.sequence = std::max(left.sequence, right.sequence);
  left.store.merge_from(std::move(right.store));
  kept.known.merge_newer(left.shard);
}

void apply_change(ShardState& kept, const SetReadReplicas& copy) {
  OwnedShard& held = kept.held.at(copy.shard);
  held.shard.replicas = copy.replicas;
  ++held.shard.epoch.conf_version;
  held.attempts = 0;
  kept.known.merge_newer(held.shard);
}

void apply_change(ShardState& kept, const SaveRoute& learned) {
  kept.known.merge_newer(learned.shard);
}

void apply_change(ShardState& kept, const DropIncomingShard& dropped) {
  kept.receiving.erase(dropped.shard);
}

}  // namespace

void Durable::apply(const DurableChange& made) {
  std::visit([this](const auto& item) { apply_change(kept, item); }, made);
}

}  // namespace sharding
