#include "mechanisms/partitioning/invariants.h"

#include <algorithm>

#include "mechanisms/core/text.h"

namespace partitioning {
namespace {

std::string format_shard(const Shard& shard) {
  return "shard " + std::to_string(shard.id) + " [" + shard.range.from + ", " + shard.range.until +
         ") of node " + std::to_string(shard.owner) + " at " + core::text(shard.epoch);
}

}  // namespace

std::string check_full_coverage(const Table& table) {
  std::string reached;
  bool ended = false;
  for (const Shard& shard : table.shards) {
    if (ended) return format_shard(shard) + " follows an unbounded shard";
    if (shard.range.empty()) return format_shard(shard) + " is empty";
    if (shard.range.from > reached)
      return "no shard holds the points from `" + reached + "` to `" + shard.range.from + "`";
    if (shard.range.from < reached)
      return format_shard(shard) + " starts before the previous shard ends, at `" + reached + "`";
    reached = shard.range.until;
    ended = reached.empty();
  }
  return ended ? "" : "no shard holds the points from `" + reached + "` onward";
}

std::string check_single_owner(const std::vector<Shard>& shards) {
  for (std::size_t i = 0; i < shards.size(); ++i)
    for (std::size_t j = i + 1; j < shards.size(); ++j) {
      const Shard &a = shards[i], &b = shards[j];
      if (a.epoch == b.epoch && (a.owner != b.owner || a.id != b.id) &&
          !intersection(a.range, b.range).empty())
        return format_shard(a) + " and " + format_shard(b) + " overlap";
    }
  return "";
}

std::string check_replicas_distinct(const Table& table) {
  for (const Shard& shard : table.shards) {
    std::vector<core::NodeId> nodes = shard.replicas;
    nodes.push_back(shard.owner);
    std::sort(nodes.begin(), nodes.end());
    if (std::adjacent_find(nodes.begin(), nodes.end()) != nodes.end())
      return format_shard(shard) + " has two copies on one node";
  }
  return "";
}

std::string check_table_monotonic(const Table& before, const Table& after) {
  for (const Shard& was : before.shards)
    for (const Shard& is : after.overlapping(was.range))
      if (is.epoch < was.epoch)
        return format_shard(is) + " is older than " + format_shard(was) +
               ", which was already known";
  return "";
}

}  // namespace partitioning
