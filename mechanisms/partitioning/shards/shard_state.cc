#include "mechanisms/partitioning/shards/shard_state.h"

#include <algorithm>

#include "mechanisms/core/check.h"

namespace sharding {
namespace {

void change(ShardState& kept, const ShardState& all) { kept = all; }

void change(ShardState& kept, const Wrote& wrote) {
  // Only a flaw writes to a shard that was given up.
  const auto held = kept.held.find(wrote.shard);
  Held& it = held != kept.held.end() ? held->second : kept.given.at(wrote.shard).held;
  it.store.put(wrote.row);
  ++it.sequence;
}

void change(ShardState& kept, const WroteRows& wrote) {
  for (const Row& row : wrote.rows) change(kept, Wrote{wrote.shard, row});
}

void change(ShardState& kept, const Began& began) { kept.held.at(began.attempt.shard).attempts = began.attempt.number; }

void change(ShardState& kept, const MoveChunk& chunk) {
  Receiving& receiving = kept.receiving[chunk.attempt.shard];
  // Discard data from an earlier attempt, since the writes after it were not streamed.
  if (receiving.attempt != chunk.attempt) receiving = {chunk.attempt, 0, chunk.range, {}};
  CHECK(chunk.number == receiving.chunks + 1);
  receiving.chunks = chunk.number;
  for (const Row& row : chunk.rows) receiving.store.put(row);
}

void change(ShardState& kept, const HandoffSent& gave) {
  const auto held = kept.held.find(gave.hand_over.shard.id);
  CHECK(held != kept.held.end());
  kept.given[held->first] = {gave.hand_over, std::move(held->second)};
  kept.held.erase(held);
  kept.known.absorb(gave.hand_over.shard);
}

void change(ShardState& kept, const HandoffAccepted& took) {
  const auto receiving = kept.receiving.find(took.hand_over.shard.id);
  CHECK(receiving != kept.receiving.end());
  kept.held[receiving->first] = {took.hand_over.shard, std::move(receiving->second.store), 0, took.hand_over.sequence};
  // The shard can only come back from a node that had accepted it.
  kept.given.erase(receiving->first);
  kept.receiving.erase(receiving);
  kept.known.absorb(took.hand_over.shard);
}

void change(ShardState& kept, const Accepted& accepted) { kept.given.erase(accepted.shard); }

void change(ShardState& kept, const SplitShard& split) {
  Held& left = kept.held.at(split.shard);
  CHECK(kept.held.find(split.fresh) == kept.held.end());
  ++left.shard.epoch.version;
  Held right{left.shard, left.store.split_off(split.at), 0, left.sequence};
  right.shard.id = split.fresh;
  right.shard.range.from = split.at;
  left.shard.range.until = split.at;
  left.attempts = 0;
  kept.known.absorb(left.shard);
  kept.known.absorb(right.shard);
  kept.held[split.fresh] = std::move(right);
}

void change(ShardState& kept, const MergeShards& merge) {
  Held& left = kept.held.at(merge.left);
  Held right = std::move(kept.held.at(merge.right));
  kept.held.erase(merge.right);
  CHECK(left.shard.range.until == right.shard.range.from);
  left.shard.range.until = right.shard.range.until;
  left.shard.epoch.version = std::max(left.shard.epoch.version, right.shard.epoch.version) + 1;
  left.attempts = 0;
  left.sequence = std::max(left.sequence, right.sequence);
  left.store.take_over(std::move(right.store));
  kept.known.absorb(left.shard);
}

void change(ShardState& kept, const CopyShard& copy) {
  Held& held = kept.held.at(copy.shard);
  held.shard.replicas = copy.replicas;
  ++held.shard.epoch.conf_version;
  held.attempts = 0;
  kept.known.absorb(held.shard);
}

void change(ShardState& kept, const Learned& learned) { kept.known.absorb(learned.shard); }

void change(ShardState& kept, const Dropped& dropped) { kept.receiving.erase(dropped.shard); }

}  // namespace

void Durable::apply(const Change& made) {
  std::visit([this](const auto& one) { change(kept, one); }, made);
}

}  // namespace sharding
