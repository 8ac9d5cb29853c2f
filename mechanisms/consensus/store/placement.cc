#include "mechanisms/consensus/store/placement.h"

#include <algorithm>
#include <deque>
#include <limits>

#include "mechanisms/partitioning/policy.h"

namespace consensus {
namespace {

using Op = RangeOrder::Op;
using partitioning::NodeWeights;
using RangeInfo = RangeDirectory::RangeInfo;

// The statistics of a range that has just changed still describe its old shape.
constexpr int kRest = 10;  // Intervals.

partitioning::Usage usage_of(const RangeInfo& range) {
  return {.size = static_cast<double>(range.report.keys),
          .load = static_cast<double>(range.report.load)};
}

// A merged range must be well below the size at which it would be split again.
partitioning::Thresholds thresholds_of(const RangeSettings& settings) {
  const double keys = settings.split_keys;
  return {.split = {.size = keys, .load = static_cast<double>(settings.split_load)},
          .merge = {.size = keys == 0 ? std::numeric_limits<double>::max() : keys / 2,
                    .load = settings.merge_load - 1.0}};
}

bool should_merge(const RangeDirectory& directory, const RangeSettings& settings, core::Time now,
                  const RangeInfo& right) {
  if (settings.merge_load == 0) return false;
  const partitioning::Shard* const neighbor = directory.range_ending_at(right.report.span.from);
  if (neighbor == nullptr) return false;
  // In a run of quiet ranges, every other one stays and absorbs the next.
  const auto place = neighbor - directory.table().shards.data();
  const auto left = directory.ranges().find(neighbor->id);
  if (place % 2 != 0 || left == directory.ranges().end()) return false;
  const core::Time since = now - kRest * settings.rebalance;
  return left->second.changed < since && right.changed < since &&
         thresholds_of(settings).should_merge(usage_of(left->second), usage_of(right));
}

NodeWeights copies_per_live_node(const RangeDirectory& directory, const RangeSettings& settings,
                                 core::Time now) {
  NodeWeights copies;
  for (const auto& [holder, count] : directory.copies_per_node(now - 3 * settings.rebalance))
    copies[holder] = static_cast<double>(count);
  return copies;
}

// The nodes that must not take over the copy on `from`: those that have one, and those that share
// more of their fate with the remaining copies than another node would.
std::vector<core::NodeId> unfit_nodes(const NodeWeights& nodes, std::vector<core::NodeId> holders,
                                      core::NodeId from, const core::Locations& locations) {
  std::vector<core::NodeId> unfit = holders;
  if (locations.empty()) return unfit;
  std::erase(holders, from);
  std::pair least{holders.size(), holders.size()};
  for (const auto& [node, weight] : nodes)
    if (std::ranges::count(holders, node) == 0)
      least = std::min(least, locations.overlap(node, holders));
  for (const auto& [node, weight] : nodes)
    if (locations.overlap(node, holders) > least) unfit.push_back(node);
  return unfit;
}

// Those with more copies than the mean, and at least two more than another. Ascending.
std::vector<core::NodeId> overfull_nodes(const NodeWeights& copies) {
  double total = 0, least = std::numeric_limits<double>::max();
  for (const auto& [node, count] : copies) {
    total += count;
    least = std::min(least, count);
  }
  std::vector<core::NodeId> nodes;
  for (const auto& [node, count] : copies)
    if (count > least + 1 && count > total / static_cast<double>(copies.size()))
      nodes.push_back(node);
  return nodes;
}

// All nodes pick the same move, and the range's leader orders it. A follower's copy is preferred,
// because its range keeps serving during the move.
void plan_move(const RangeDirectory& directory, const NodeWeights& copies, core::NodeId node,
               const core::Locations& locations, std::vector<RangeOrder>& orders) {
  const std::vector<core::NodeId> overfull = overfull_nodes(copies);
  const auto is_overfull = [&](core::NodeId holder) {
    return std::binary_search(overfull.begin(), overfull.end(), holder);
  };
  const auto may_order = [&](const auto& entry) {
    return entry.second.leader == node &&
           std::ranges::any_of(entry.second.report.nodes, is_overfull);
  };
  if (overfull.empty() || std::ranges::none_of(directory.ranges(), may_order)) return;
  std::deque<std::vector<core::NodeId>> unfit;  // The candidates refer to these.
  std::vector<partitioning::MovableCopy> candidates, of_leaders;
  for (const auto& [id, range] : directory.ranges()) {
    const std::vector<core::NodeId>& holders = range.report.nodes;
    if (std::ranges::none_of(holders, is_overfull) || directory.was_merged(id)) continue;
    for (const core::NodeId holder : holders) {
      if (!is_overfull(holder)) continue;
      partitioning::MovableCopy copy{.piece = id, .node = holder, .weight = 1, .copies = holders};
      if (!locations.empty())
        copy.copies = unfit.emplace_back(unfit_nodes(copies, holders, holder, locations));
      (holder == range.leader ? of_leaders : candidates).push_back(copy);
    }
  }
  candidates.insert(candidates.end(), of_leaders.begin(), of_leaders.end());
  const auto best = partitioning::best_move(copies, candidates, 0,
                                            [](core::NodeId, core::NodeId) { return true; });
  if (!best) return;
  const auto range = static_cast<RangeId>(best->piece);
  if (directory.ranges().at(range).leader == node)
    orders.push_back({.does = Op::move, .range = range, .from = best->from, .to = best->to});
}

}  // namespace

std::vector<RangeOrder> plan_range_orders(const RangeDirectory& directory,
                                          const RangeSettings& settings, core::Time now,
                                          core::NodeId node, const core::Locations& locations) {
  std::vector<RangeOrder> orders;
  const partitioning::Thresholds thresholds = thresholds_of(settings);
  const core::Locations zones = settings.flaws.moves_ignore_zones ? core::Locations{} : locations;
  NodeWeights copies = copies_per_live_node(directory, settings, now);
  for (const auto& [id, range] : directory.ranges()) {
    if (range.leader != node || directory.was_merged(id)) continue;
    if (thresholds.too_busy(usage_of(range))) orders.push_back({Op::split_load, id});
    else if (thresholds.too_large(usage_of(range))) orders.push_back({Op::split, id});
    else if (should_merge(directory, settings, now, range)) orders.push_back({Op::merge, id});
    if (settings.replace_after == core::Duration{}) continue;
    for (const core::NodeId silent : range.report.nodes) {
      if (directory.has_reported_since(silent, now - settings.replace_after)) continue;
      const core::NodeId to = partitioning::lightest_node(
          copies, unfit_nodes(copies, range.report.nodes, silent, zones));
      if (to == core::kNobody) break;
      ++copies[to];
      orders.push_back({Op::move, id, "", silent, to});
      break;  // Only one change per group at a time.
    }
  }
  if (orders.empty()) plan_move(directory, copies, node, zones, orders);
  return orders;
}

ZoneChoice zone_choice(const RangeOrder& move, const RangeDirectory& directory,
                       const RangeSettings& settings, core::Time now,
                       const core::Locations& locations) {
  ZoneChoice choice{.range = move.range, .chosen = locations.of(move.to)};
  for (const core::NodeId holder : directory.ranges().at(move.range).report.nodes)
    if (holder != move.from) choice.occupied.push_back(locations.of(holder));
  for (const auto& [node, copies] : copies_per_live_node(directory, settings, now))
    choice.available.push_back(locations.of(node));
  return choice;
}

}  // namespace consensus
