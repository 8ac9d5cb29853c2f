#include "mechanisms/partitioning/shards/server_invariants.h"

#include <algorithm>

#include "mechanisms/core/text.h"
#include "mechanisms/partitioning/invariants.h"

namespace sharding {
namespace {

std::vector<Shard> owned_by(const Server& node) {
  std::vector<Shard> shards;
  for (const auto& [id, owned] : node.shard_state().held) shards.push_back(owned.shard);
  return shards;
}

std::uint64_t version_of(const OwnedShard& owned, const std::string& point) {
  const std::string* row = owned.store.get(point);
  return row == nullptr ? 0 : decode_cell(*row).version;
}

}  // namespace

std::string ServerInvariants::after(std::span<const Server* const> servers, std::size_t stepped) {
  last_states_.resize(servers.size());
  LastState& last = last_states_[stepped];
  const Server* node = servers[stepped];
  if (node == nullptr) {
    last.up = false;
    return "";
  }
  const Ownership before{.up = std::exchange(last.up, true),
                         .answered = last.answered,
                         .owned = std::exchange(last.owned, owned_by(*node))};
  const bool changed = last.owned != before.owned || !before.up;
  if (last.known.shards != node->shard_state().known.shards) {
    if (const auto why = check_table_monotonic(last.known, node->shard_state().known); !why.empty())
      return "node " + node->names().of(node->id()) + ": " + why;
    last.known = node->shard_state().known;
  }
  if (const auto why = check_replies(*node, before); !why.empty()) return why;
  last.answered = node->last_write().count;
  if (const auto why = check_replicas(servers, *node, last); !why.empty()) return why;
  if (!changed) return "";
  if (const auto why = check_owners(servers); !why.empty()) return why;
  for (const Shard& shard : last.owned)
    if (!std::ranges::contains(before.owned, shard) || !before.up)
      if (const auto why = check_no_lost_writes(*node, shard); !why.empty()) return why;
  return "";
}

std::string ServerInvariants::check_owners(std::span<const Server* const> servers) const {
  std::vector<Shard> claimed;
  for (std::size_t i = 0; i < servers.size(); ++i) {
    const auto& owned = servers[i] != nullptr ? owned_by(*servers[i]) : last_states_[i].owned;
    for (const Shard& shard : owned) {
      if (servers[i] != nullptr)
        for (std::size_t j = 0; j < i; ++j)
          if (servers[j] != nullptr)
            for (const auto& [id, owned_shard] : servers[j]->shard_state().held)
              if (!intersection(owned_shard.shard.range, shard.range).empty())
                return "shard " + std::to_string(shard.id) + " of node " +
                       servers[i]->names().of(servers[i]->id()) + " and shard " +
                       std::to_string(id) + " of node " + servers[j]->names().of(servers[j]->id()) +
                       " overlap";
      claimed.push_back(shard);
    }
  }
  return check_single_owner(claimed);
}

// A node that was unobservable for a while may have acknowledged several writes, so nothing is
// known about its current or former shards.
std::string ServerInvariants::check_replies(const Server& node, const Ownership& before) {
  const Server::LastWrite& last = node.last_write();
  // A lower count means that it restarted.
  const std::uint64_t since = last.count >= before.answered ? before.answered : 0;
  if (last.count == since) return "";
  const auto& owned = node.shard_state().held;
  if (last.count > since + 1)
    std::erase_if(promised_, [&](const auto& entry) {
      return std::any_of(owned.begin(), owned.end(),
                         [&](const auto& shard) {
                           return shard.second.shard.range.contains(entry.first);
                         }) ||
             std::any_of(before.owned.begin(), before.owned.end(),
                         [&](const Shard& shard) { return shard.range.contains(entry.first); });
    });
  const auto owner = std::find_if(owned.begin(), owned.end(), [&](const auto& shard) {
    return shard.second.shard.range.contains(last.point);
  });
  // It may have received the shard and handed it off again while it was unobservable.
  if (owner == owned.end()) {
    if (!before.up || last.count > since + 1) return "";
    const bool had = std::any_of(before.owned.begin(), before.owned.end(), [&](const Shard& shard) {
      return shard.range.contains(last.point);
    });
    return had ? ""
               : "node " + node.names().of(node.id()) +
                     " acknowledged a write to a shard it does not own, at `" + last.point + "`";
  }
  if (last.leaves_nothing) promised_.erase(last.point);
  else promised_[last.point] = last.version;
  return "";
}

std::string ServerInvariants::check_replicas(std::span<const Server* const> servers,
                                             const Server& node, LastState& last) const {
  const std::string who = "the copy at node " + node.names().of(node.id()) + " of shard ";
  const Server::LastReplicaRead& read = node.last_replica_read();
  // A lower count means that it restarted.
  const bool fresh = read.count != 0 && read.count != last.copy_reads;
  last.copy_reads = read.count;
  if (fresh && !read.whole)
    return who + std::to_string(read.shard) + " was read before it was complete";
  if (fresh && read.lag > node.settings().copy.max_lag)
    return who + std::to_string(read.shard) + " was read " + core::text(read.lag) +
           " after it was last up to date";
  for (const auto& [id, copy] : node.copies()) {
    if (!copy.is_complete()) continue;
    std::uint64_t& place = last.places[{id, copy.shard.epoch.version}];
    if (place == copy.sequence) continue;  // Already checked.
    if (copy.sequence < place) return who + std::to_string(id) + " went back to an older write";
    place = copy.sequence;
    for (const Server* other : servers) {
      if (other == nullptr) continue;
      const auto owned = other->shard_state().held.find(id);
      if (owned == other->shard_state().held.end() ||
          owned->second.shard.epoch.version != copy.shard.epoch.version)
        continue;
      if (owned->second.sequence < copy.sequence)
        return who + std::to_string(id) + " has a write that its owner never applied";
      if (owned->second.sequence == copy.sequence && owned->second.store != copy.store)
        return who + std::to_string(id) + " differs from its owner's data";
    }
  }
  return "";
}

std::string ServerInvariants::check_no_lost_writes(const Server& node, const Shard& shard) const {
  const OwnedShard& owned = node.shard_state().held.at(shard.id);
  for (auto it = promised_.lower_bound(shard.range.from);
       it != promised_.end() && shard.range.contains(it->first); ++it)
    if (version_of(owned, it->first) < it->second)
      return "an acknowledged write is lost: shard " + std::to_string(shard.id) + " of node " +
             node.names().of(node.id()) + " has an older `" + it->first + "`";
  return "";
}

}  // namespace sharding
