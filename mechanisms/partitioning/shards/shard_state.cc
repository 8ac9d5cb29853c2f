#include "mechanisms/partitioning/shards/shard_state.h"

#include <algorithm>

#include "mechanisms/core/check.h"

namespace sharding {
namespace {

void apply_change(ShardState& state, const ShardState& snapshot) { state = snapshot; }

void apply_change(ShardState& state, const SaveRow& wrote) {
  // Only a flaw writes to a shard that was given up.
  const auto owned = state.held.find(wrote.shard);
  OwnedShard& it = owned != state.held.end() ? owned->second : state.given.at(wrote.shard).held;
  it.store.put(wrote.row);
  ++it.sequence;
}

void apply_change(ShardState& state, const SaveRows& wrote) {
  for (const Row& row : wrote.rows) apply_change(state, SaveRow{.shard = wrote.shard, .row = row});
}

void apply_change(ShardState& state, const SaveMoveStart& began) {
  state.held.at(began.attempt.shard).attempts = began.attempt.number;
}

void apply_change(ShardState& state, const MoveChunk& chunk) {
  IncomingShard& receiving = state.receiving[chunk.attempt.shard];
  // Discard data from an earlier attempt, since the writes after it were not streamed.
  if (receiving.attempt != chunk.attempt) receiving = {chunk.attempt, 0, chunk.range, {}};
  CHECK(chunk.number == receiving.chunks + 1);
  receiving.chunks = chunk.number;
  for (const Row& row : chunk.rows) receiving.store.put(row);
}

void apply_change(ShardState& state, const SaveHandoffSent& gave) {
  const auto owned = state.held.find(gave.hand_over.shard.id);
  CHECK(owned != state.held.end());
  state.given[owned->first] = {gave.hand_over, std::move(owned->second)};
  state.held.erase(owned);
  state.known.merge_newer(gave.hand_over.shard);
}

void apply_change(ShardState& state, const SaveHandoffAccepted& took) {
  const auto receiving = state.receiving.find(took.hand_over.shard.id);
  CHECK(receiving != state.receiving.end());
  state.held[receiving->first] = {took.hand_over.shard, std::move(receiving->second.store), 0,
                                  took.hand_over.sequence};
  // The shard can only come back from a node that had accepted it.
  state.given.erase(receiving->first);
  state.receiving.erase(receiving);
  state.known.merge_newer(took.hand_over.shard);
}

void apply_change(ShardState& state, const Accepted& accepted) {
  state.given.erase(accepted.shard);
}

void apply_change(ShardState& state, const SplitShard& split) {
  OwnedShard& left = state.held.at(split.shard);
  CHECK(state.held.find(split.fresh) == state.held.end());
  ++left.shard.epoch.version;
  OwnedShard right{left.shard, left.store.split_off(split.at), 0, left.sequence};
  right.shard.id = split.fresh;
  right.shard.range.from = split.at;
  left.shard.range.until = split.at;
  left.attempts = 0;
  state.known.merge_newer(left.shard);
  state.known.merge_newer(right.shard);
  state.held[split.fresh] = std::move(right);
}

void apply_change(ShardState& state, const MergeShards& merge) {
  OwnedShard& left = state.held.at(merge.left);
  OwnedShard right = std::move(state.held.at(merge.right));
  state.held.erase(merge.right);
  CHECK(left.shard.range.until == right.shard.range.from);
  left.shard.range.until = right.shard.range.until;
  left.shard.epoch.version = std::max(left.shard.epoch.version, right.shard.epoch.version) + 1;
  left.attempts = 0;
  left.sequence = std::max(left.sequence, right.sequence);
  left.store.merge_from(std::move(right.store));
  state.known.merge_newer(left.shard);
}

void apply_change(ShardState& state, const SetReadReplicas& copy) {
  OwnedShard& owned = state.held.at(copy.shard);
  owned.shard.replicas = copy.replicas;
  ++owned.shard.epoch.conf_version;
  owned.attempts = 0;
  state.known.merge_newer(owned.shard);
}

void apply_change(ShardState& state, const SaveRoute& learned) {
  state.known.merge_newer(learned.shard);
}

void apply_change(ShardState& state, const DropIncomingShard& dropped) {
  state.receiving.erase(dropped.shard);
}

}  // namespace

void Durable::apply(const DurableChange& made) {
  std::visit([this](const auto& item) { apply_change(kept, item); }, made);
}

}  // namespace sharding
