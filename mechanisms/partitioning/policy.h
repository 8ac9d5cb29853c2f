// The placement policy: when a piece of the key space is split, merged or moved. Sharded stores ask
// it from a central driver (shards/placement.h), and stores of replicated ranges from each range's
// leader (consensus/store/placement.h). The thresholds follow CockroachDB (splits by size and by
// load, rebalance threshold) and TiKV's placement driver (region merge).
//
// Guarantees
//   1. A move leaves the source fuller than the target was before, so the same statistics never
//      justify undoing it. Both nodes must be further from the mean than the tolerance
//      (hysteresis).
//   2. Nothing is moved to a node that has a copy of it.
#pragma once
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "mechanisms/core/ids.h"

namespace partitioning {

struct Usage {
  double size = 0;  // In bytes or in keys, as the thresholds are.
  double load = 0;  // Requests per second.
};

struct Thresholds {
  Usage split;  // More of either splits a piece; 0: no limit.
  Usage merge;  // Neighbors are merged if together they have no more of both.

  bool too_large(const Usage& usage) const { return split.size != 0 && usage.size > split.size; }
  bool too_busy(const Usage& usage) const { return split.load != 0 && usage.load > split.load; }
  bool should_merge(const Usage& left, const Usage& right) const {
    return left.size + right.size <= merge.size && left.load + right.load <= merge.load;
  }
};

// What each node carries: pieces, bytes or requests.
using NodeWeights = std::map<core::NodeId, double>;

// The lightest node that has no copy; kNobody if all have one.
core::NodeId lightest_node(const NodeWeights& nodes, std::span<const core::NodeId> copies);

// A copy that is free to move.
struct MovableCopy {
  std::uint64_t piece = 0;
  core::NodeId node = core::kNobody;
  double weight = 0;
  std::span<const core::NodeId> copies{};  // The nodes that cannot take it.
};
struct Move {
  std::uint64_t piece = 0;
  core::NodeId from = core::kNobody, to = core::kNobody;
};
// The allowed move that narrows a gap between two nodes the most. On a tie the wider gap wins, and
// then the earlier candidate.
std::optional<Move> best_move(
    const NodeWeights& nodes, std::span<const MovableCopy> candidates, double tolerance,
    const std::function<bool(core::NodeId from, core::NodeId to)>& is_allowed);

}  // namespace partitioning
