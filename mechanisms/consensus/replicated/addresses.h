// A group of n nodes has n shards, numbered like their ranges. To a shard and its clients, the
// address of shard i is that of node i, where it starts out, whichever node runs it now.
// A mechanism that is a single node is one shard, and has the address of the node that runs it.
#pragma once
#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/consensus/store/shape.h"
#include "mechanisms/core/parts.h"

namespace replicated {

using consensus::RangeId;

// A store's only range has the number 0.
inline std::size_t shard_index(RangeId shard) {
  return shard == 0 ? 0 : static_cast<std::size_t>(shard - 1);
}

inline std::optional<RangeId> shard_at(core::NodeId address,
                                       const std::vector<core::NodeId>& nodes) {
  const auto at = std::find(nodes.begin(), nodes.end(), address);
  if (at == nodes.end()) return std::nullopt;
  return nodes.size() == 1 ? 0 : static_cast<RangeId>(at - nodes.begin()) + 1;
}

// What a shard knows of the world. In its notes, its peers are called `shard 2` instead of `D2`.
inline core::Roster shard_roster(RangeId shard, core::Roster roster,
                                 const std::vector<core::NodeId>& addresses) {
  roster.peers = addresses;
  std::vector<std::string> names;
  for (core::NodeId id = 1; roster.names.of(id) != std::to_string(id); ++id) {
    const auto other = shard_at(id, roster.peers);
    names.push_back(other ? core::part_name("shard", *other) : roster.names.of(id));
  }
  roster.self = roster.peers[shard_index(shard)];
  roster.names = core::NodeNames(std::move(names));
  return roster;
}

}  // namespace replicated
