// Serving, redirecting and in-place operations (shard_store.h). Moves are in moving.cc.
#include "mechanisms/partitioning/shards/shard_store.h"

#include <algorithm>

#include "mechanisms/core/check.h"

namespace sharding {

std::string MoveSettings::conflict() const {
  if (resend >= give_up)
    return "a move would be abandoned (give_up) before anything is resent (resend)";
  if (rate != 0 && static_cast<double>(chunk_bytes) / static_cast<double>(rate) * 1e9 >=
                       static_cast<double>(give_up.count()))
    return "at this rate a chunk (chunk_bytes) takes longer than a move may stall (give_up)";
  return "";
}

void ShardStore::persist(DurableChange change, StoreOutput& out) {
  durable_.apply(change);
  out.changes.push_back(std::move(change));
}

void ShardStore::bootstrap(const Table& first, StoreOutput& out) {
  if (!durable_.kept.known.shards.empty()) return;  // It already has a newer table from before.
  ShardState begin;
  begin.known = first;
  for (const Shard& shard : first.shards)
    if (shard.owner == self_) begin.held[shard.id] = {shard, {}, 0};
  persist(std::move(begin), out);
}

// The shard that holds the point, if it is here at the assumed epoch. Otherwise the reason goes
// into the answer.
const OwnedShard* ShardStore::find_serving_shard(Epoch assumed, const std::string& point,
                                                 AccessResult& answer, StoreOutput& out) const {
  const ShardState& state = durable_.kept;
  const Shard* newest = state.known.find(point);
  const auto owned = newest == nullptr ? state.held.end() : state.held.find(newest->id);
  if (owned != state.held.end() && owned->second.shard.range.contains(point) &&
      (assumed == Epoch{} || assumed == owned->second.shard.epoch))
    return &owned->second;
  if (settings_.flaws.serve_after_handover)
    for (const auto& [id, given] : state.given)
      if (given.hand_over.attempt.epoch == assumed && given.hand_over.shard.range.contains(point))
        return &given.held;
  // Callers may learn of a handoff before the new owner does; redirecting them would send them in
  // circles.
  const bool on_its_way = newest != nullptr && newest->owner == self_ && owned == state.held.end();
  if (newest == nullptr || newest->epoch < assumed || on_its_way) {
    answer.outcome = AccessResult::Outcome::busy;
    return nullptr;
  }
  answer = {AccessResult::Outcome::moved, {}, *newest};
  out.samples.push_back({&kRedirects, 1});
  return nullptr;
}

AccessResult ShardStore::get(Epoch assumed, const std::string& point, StoreOutput& out) const {
  AccessResult answer;
  const OwnedShard* owned = find_serving_shard(assumed, point, answer, out);
  if (owned == nullptr) return answer;
  if (const std::string* value = owned->store.get(point)) answer.rows.push_back({point, *value});
  return answer;
}

AccessResult ShardStore::scan(Epoch assumed, const Range& range, std::size_t limit,
                              StoreOutput& out) const {
  AccessResult answer;
  if (const OwnedShard* owned = find_serving_shard(assumed, range.from, answer, out))
    answer.rows = owned->store.scan(range, limit);
  return answer;
}

AccessResult ShardStore::put_all(Epoch assumed, std::span<const Row> rows, StoreOutput& out) {
  AccessResult answer;
  const OwnedShard* owned = find_serving_shard(assumed, rows.front().point, answer, out);
  if (owned == nullptr) return answer;
  const ShardId shard = owned->shard.id;
  const auto move = outgoing_.find(shard);
  if (move != outgoing_.end() && move->second.closing) {
    answer.outcome = AccessResult::Outcome::busy;
    return answer;
  }
  if (rows.size() == 1) persist(SaveRow{.shard = shard, .row = rows.front()}, out);
  else persist(SaveRows{.shard = shard, .rows = {rows.begin(), rows.end()}}, out);
  if (move == outgoing_.end() || settings_.flaws.copy_without_log) return answer;
  // A row not yet copied will include this write; a row already copied needs the write sent
  // separately.
  for (const Row& row : rows)
    if (move->second.all_copied || row.point < move->second.copied) move->second.log.push_back(row);
  return answer;
}

std::uint64_t ShardStore::next_sequence(Epoch assumed, const std::string& point) const {
  AccessResult unused;
  StoreOutput nothing;
  const OwnedShard* owned = find_serving_shard(assumed, point, unused, nothing);
  return owned == nullptr ? 0 : owned->sequence + 1;
}

std::string ShardStore::execute_order(const SplitShard& split, StoreOutput& out) {
  const ShardState& state = durable_.kept;
  const auto owned = state.held.find(split.shard);
  if (owned == state.held.end()) return "it is not on this node";
  const Shard& shard = owned->second.shard;
  if (shard.epoch != split.epoch) return "its epoch does not match";
  if (is_moving(split.shard)) return "it is being moved";
  if (split.at <= shard.range.from || !shard.range.contains(split.at))
    return "it cannot be split there: one half would be empty";
  if (align_split_point(state.known.order, split.at) != split.at)
    return "it cannot be split there: keys of one slot must stay together";
  if (split.fresh == split.shard || state.held.find(split.fresh) != state.held.end())
    return "the id of the right half is taken";
  persist(split, out);
  out.news.push_back(state.held.at(split.shard).shard);
  out.news.push_back(state.held.at(split.fresh).shard);
  out.samples.push_back({&kSplits, 1});
  return "";
}

std::string ShardStore::execute_order(const MergeShards& merge, StoreOutput& out) {
  const ShardState& state = durable_.kept;
  const auto left = state.held.find(merge.left), right = state.held.find(merge.right);
  if (left == state.held.end() || right == state.held.end()) return "both must be on this node";
  if (left->second.shard.epoch != merge.left_epoch ||
      right->second.shard.epoch != merge.right_epoch)
    return "an epoch does not match";
  if (is_moving(merge.left) || is_moving(merge.right)) return "one of them is being moved";
  if (left->second.shard.range.until.empty() ||
      left->second.shard.range.until != right->second.shard.range.from)
    return "they are not neighbors";
  persist(merge, out);
  out.news.push_back(state.held.at(merge.left).shard);
  out.samples.push_back({&kMerges, 1});
  return "";
}

std::string ShardStore::execute_order(const SetReadReplicas& copy, StoreOutput& out) {
  const auto owned = durable_.kept.held.find(copy.shard);
  if (owned == durable_.kept.held.end()) return "it is not on this node";
  if (owned->second.shard.epoch != copy.epoch) return "its epoch does not match";
  if (is_moving(copy.shard)) return "it is being moved";
  std::vector<core::NodeId> nodes = copy.replicas;
  nodes.push_back(self_);
  std::sort(nodes.begin(), nodes.end());
  if (std::adjacent_find(nodes.begin(), nodes.end()) != nodes.end())
    return "two copies would be on one node";
  persist(copy, out);
  out.news.push_back(durable_.kept.held.at(copy.shard).shard);
  return "";
}

void ShardStore::update_route(const Shard& shard, StoreOutput& out) {
  if (!durable_.kept.known.is_behind(shard)) return;
  persist(SaveRoute{shard}, out);
  // A shard that was moving here but is now elsewhere at a later epoch will never be handed off.
  std::vector<ShardId> worthless;
  for (const auto& [id, receiving] : durable_.kept.receiving)
    if (receiving.attempt.epoch < shard.epoch && shard.owner != self_ &&
        !intersection(receiving.range, shard.range).empty())
      worthless.push_back(id);
  for (const ShardId id : worthless) persist(DropIncomingShard{id}, out);
}

}  // namespace sharding
