#include "mechanisms/partitioning/policy.h"

#include <algorithm>
#include <cmath>
#include <vector>

namespace partitioning {

core::NodeId lightest_node(const NodeWeights& nodes, std::span<const core::NodeId> copies) {
  core::NodeId best = core::kNobody;
  for (const auto& [node, weight] : nodes)
    if (std::ranges::count(copies, node) == 0 && (best == core::kNobody || weight < nodes.at(best)))
      best = node;
  return best;
}

std::optional<Move> best_move(
    const NodeWeights& nodes, std::span<const MovableCopy> candidates, double tolerance,
    const std::function<bool(core::NodeId from, core::NodeId to)>& is_allowed) {
  if (nodes.size() < 2) return std::nullopt;
  double total = 0;
  for (const auto& [node, weight] : nodes) total += weight;
  const double mean = total / static_cast<double>(nodes.size());
  std::optional<Move> best;
  std::pair<double, double> best_score;  // How much it narrows the gap, and the gap.
  for (const auto& [from, heavy] : nodes) {
    if (heavy <= mean * (1 + tolerance)) continue;
    std::vector<MovableCopy> held;
    for (const MovableCopy& copy : candidates)
      if (copy.node == from && copy.weight > 0) held.push_back(copy);
    if (held.empty()) continue;
    const double heaviest = std::ranges::max(held, {}, &MovableCopy::weight).weight;
    for (const auto& [to, light] : nodes) {
      if (light >= mean * (1 - tolerance) || !is_allowed(from, to)) continue;
      const double gap = heavy - light;
      if (std::pair(2 * heaviest, gap) <= best_score) continue;  // No copy can do better.
      for (const MovableCopy& copy : held) {
        if (copy.weight >= gap || std::ranges::count(copy.copies, to) > 0) continue;
        const std::pair score{gap - std::abs(gap - 2 * copy.weight), gap};
        if (score <= best_score) continue;
        best = Move{.piece = copy.piece, .from = from, .to = to};
        best_score = score;
      }
    }
  }
  return best;
}

}  // namespace partitioning
