// Manual orders (placement.h): the same instructions, without the thresholds, limits and cool-down.
#include <algorithm>

#include "mechanisms/partitioning/shards/placement.h"

namespace sharding {

const Shard* Placement::find(ShardId shard) const {
  const auto it = std::find_if(table_.shards.begin(), table_.shards.end(),
                               [shard](const Shard& item) { return item.id == shard; });
  return it == table_.shards.end() ? nullptr : &*it;
}

// Why the shard cannot take an order now.
std::string Placement::busy_reason(const Shard& shard) const {
  return pending_.find(shard.id) == pending_.end()
             ? ""
             : "shard " + std::to_string(shard.id) + " already has a pending order";
}

std::string Placement::split(core::Time now, ShardId id, std::string at,
                             std::vector<AddressedOrder>& out) {
  const Shard* shard = find(id);
  if (shard == nullptr) return "there is no shard " + std::to_string(id);
  if (const auto busy = busy_reason(*shard); !busy.empty()) return busy;
  if (at.empty())
    if (const ShardReport* report = report_of(*shard)) at = report->size_cut;
  if (at.empty())
    return "no split point has been reported for shard " + std::to_string(id) + " yet";
  if (at <= shard->range.from || !shard->range.contains(at))
    return "shard " + std::to_string(id) + " cannot be split there";
  pending_[id] = {shard->epoch, now, {}, {}};
  out.push_back(
      {.to = shard->owner,
       .order = SplitShard{.shard = id, .epoch = shard->epoch, .at = at, .fresh = fresh_++}});
  return "";
}

std::string Placement::merge(core::Time now, ShardId left_id, ShardId right_id,
                             std::vector<AddressedOrder>& out) {
  const Shard *left = find(left_id), *right = find(right_id);
  if (left == nullptr || right == nullptr)
    return "there is no shard " + std::to_string(left == nullptr ? left_id : right_id);
  for (const Shard* shard : {left, right})
    if (const auto busy = busy_reason(*shard); !busy.empty()) return busy;
  if (left->range.until.empty() || left->range.until != right->range.from)
    return "the second is not the right neighbor of the first";
  if (left->owner != right->owner) return "they are on different nodes: move one of them first";
  pending_[left_id] = pending_[right_id] = {std::max(left->epoch, right->epoch), now, {}, {}};
  out.push_back({.to = left->owner,
                 .order = MergeShards{.left = left_id,
                                      .left_epoch = left->epoch,
                                      .right = right_id,
                                      .right_epoch = right->epoch}});
  return "";
}

std::string Placement::move(core::Time now, ShardId id, core::NodeId to,
                            std::vector<AddressedOrder>& out) {
  const Shard* shard = find(id);
  if (shard == nullptr) return "there is no shard " + std::to_string(id);
  if (const auto busy = busy_reason(*shard); !busy.empty()) return busy;
  if (shard->owner == to) return "it is already there";
  pending_[id] = {shard->epoch, now, shard->owner, to};
  out.push_back(
      {.to = shard->owner, .order = MoveShard{.shard = id, .epoch = shard->epoch, .to = to}});
  return "";
}

std::string Placement::set_replicas(core::Time now, ShardId id, std::vector<core::NodeId> nodes,
                                    std::vector<AddressedOrder>& out) {
  const Shard* shard = find(id);
  if (shard == nullptr) return "there is no shard " + std::to_string(id);
  if (const auto busy = busy_reason(*shard); !busy.empty()) return busy;
  std::vector<core::NodeId> replicas = nodes;
  replicas.push_back(shard->owner);
  std::sort(replicas.begin(), replicas.end());
  if (std::adjacent_find(replicas.begin(), replicas.end()) != replicas.end())
    return "two copies would be on one node: its owner already has one";
  if (nodes == shard->replicas) return "they already have copies";
  pending_[id] = {shard->epoch, now, {}, {}};
  out.push_back(
      {.to = shard->owner,
       .order = SetReadReplicas{.shard = id, .epoch = shard->epoch, .replicas = std::move(nodes)}});
  return "";
}

}  // namespace sharding
