// A hash tree over the keys of one arc of the ring, so that two replicas can find their differences
// without sending the data they share (DeCandia et al., Dynamo, section 4.7; Merkle 1987). Equal
// digests imply equal keys and values below, except with probability 2^-64. Where digests differ,
// the children are compared level by level, down to leaves that hold few keys.
//
// Each write updates the tree in constant time, because a leaf's digest is the sum of its keys'
// digests. Inner digests are computed on demand. Only non-empty leaves use memory.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/partitioning/ring.h"

namespace leaderless {

using Digest = std::uint64_t;  // 0: empty.

class MerkleTree {
 public:
  static constexpr unsigned kFanout = 16;

  // One part of the arc at some level, and its digest.
  struct NodeDigest {
    std::uint64_t index{};
    Digest digest{};
    FIELDS(NodeDigest, index, digest)
  };

  // A tree has kFanout^levels leaves.
  explicit MerkleTree(partitioning::Arc arc, unsigned levels = 3);

  // Updates a key's digest; 0 means that the key is absent.
  void update_key(partitioning::Position at, Digest before, Digest after);

  // Level 0 has a single part: the whole arc.
  Digest digest(unsigned level, std::uint64_t index) const;
  // Those of the given parts whose digests differ from this tree's.
  std::vector<std::uint64_t> differing_nodes(unsigned level,
                                             const std::vector<NodeDigest>& theirs) const;
  // The children of these parts. Includes the children of empty parts, because the peer may have
  // keys there.
  std::vector<NodeDigest> children(unsigned level, const std::vector<std::uint64_t>& of) const;

  std::uint64_t leaf_of(partitioning::Position at) const;
  // The positions that a leaf covers; nullopt if the arc has no such leaf.
  std::optional<partitioning::Arc> leaf(std::uint64_t index) const;
  unsigned levels() const { return levels_; }
  const partitioning::Arc& arc() const { return arc_; }
  friend bool operator==(const MerkleTree&, const MerkleTree&) = default;

 private:
  std::uint64_t nodes_at_level(unsigned level) const { return std::uint64_t{1} << (4 * level); }

  partitioning::Arc arc_;
  unsigned levels_;
  std::uint64_t width_;                     // Positions in a leaf.
  std::map<std::uint64_t, Digest> leaves_;  // None of them is 0.
};

}  // namespace leaderless
