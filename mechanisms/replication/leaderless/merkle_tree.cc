#include "mechanisms/replication/leaderless/merkle_tree.h"

#include <algorithm>

#include "mechanisms/core/check.h"
#include "mechanisms/core/fingerprint.h"

namespace leaderless {

MerkleTree::MerkleTree(partitioning::Arc arc, unsigned levels) : arc_(arc), levels_(levels) {
  CHECK(levels >= 1 && levels <= 8);
  // The whole ring has 2^64 positions, one more than a uint64_t can hold.
  const std::uint64_t last = arc.until - arc.after - 1;
  width_ = last / nodes_at_level(levels) + 1;
}

std::uint64_t MerkleTree::leaf_of(partitioning::Position at) const {
  return (at - arc_.after - 1) / width_;
}

std::optional<partitioning::Arc> MerkleTree::leaf(std::uint64_t index) const {
  const std::uint64_t last = arc_.until - arc_.after - 1;
  if (index >= nodes_at_level(levels_) || index > last / width_) return {};
  const std::uint64_t first = index * width_;
  const std::uint64_t count = std::min(width_ - 1, last - first) + 1;
  return partitioning::Arc{arc_.after + first, arc_.after + first + count};
}

void MerkleTree::update_key(partitioning::Position at, Digest before, Digest after) {
  const std::uint64_t leaf = leaf_of(at);
  Digest& sum = leaves_[leaf];
  sum = sum - before + after;
  if (sum == 0) leaves_.erase(leaf);
}

Digest MerkleTree::digest(unsigned level, std::uint64_t index) const {
  const std::uint64_t leaves = nodes_at_level(levels_ - level), first = index * leaves;
  Digest combined = 0;
  for (auto it = leaves_.lower_bound(first); it != leaves_.end() && it->first - first < leaves;
       ++it)
    combined = core::fingerprint(core::fingerprint(combined, it->first), it->second);
  return combined;
}

std::vector<std::uint64_t> MerkleTree::differing_nodes(
    unsigned level, const std::vector<NodeDigest>& theirs) const {
  std::vector<std::uint64_t> result;
  for (const NodeDigest& part : theirs)
    if (part.index < nodes_at_level(level) && part.digest != digest(level, part.index))
      result.push_back(part.index);
  return result;
}

std::vector<MerkleTree::NodeDigest> MerkleTree::children(
    unsigned level, const std::vector<std::uint64_t>& of) const {
  std::vector<NodeDigest> result;
  for (const std::uint64_t part : of)
    for (std::uint64_t child = part * kFanout; child < (part + 1) * kFanout; ++child)
      result.push_back({child, digest(level + 1, child)});
  return result;
}

}  // namespace leaderless
