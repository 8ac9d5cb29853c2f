// A node's compact view of key ownership. Only a few numbers are recorded; the ring picture is
// computed from them on demand.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/partitioning/table.h"

namespace partitioning {

struct KeyOwnership {
  std::vector<core::NodeId> nodes;          // With hashing: the nodes on the ring.
  std::uint32_t points{};                   // Ring points per node; 0: modulo hashing.
  std::vector<core::KeySpaceShare> shares;  // With a routing table.
  std::vector<core::Location> zones{};      // Of `nodes`, if they have any.
  FIELDS(KeyOwnership, nodes, points, shares, zones)
};

// Ownership according to a table. If it is ordered by key, all shards are drawn the same size.
KeyOwnership ownership_of(const Table& table);

// `copies`: replicas per key. `keys`: the keys to mark on the ring.
core::Ring make_ring_picture(const KeyOwnership& owners, std::size_t copies = 1,
                             const std::vector<std::string>& keys = {});

}  // namespace partitioning
