#include "mechanisms/partitioning/table.h"

#include <algorithm>

#include "mechanisms/core/check.h"

namespace partitioning {
namespace {

Shard clip_to_range(Shard shard, Range range) {
  shard.range = std::move(range);
  return shard;
}

// Appends a piece, merging it into the last one if both have the same shard and epoch.
void append_coalescing(std::vector<Shard>& shards, Shard piece) {
  if (piece.range.empty()) return;
  if (!shards.empty()) {
    Shard& last = shards.back();
    if (last.id == piece.id && last.range.until == piece.range.from && !piece.range.from.empty() &&
        clip_to_range(last, piece.range) == piece) {
      last.range.until = piece.range.until;
      return;
    }
  }
  shards.push_back(std::move(piece));
}

// Assigns the owner and then `replicas` further nodes, starting at `first`.
void assign_nodes(Shard& shard, const std::vector<core::NodeId>& nodes, std::size_t first,
                  std::size_t replicas) {
  shard.owner = nodes[first % nodes.size()];
  for (std::size_t i = 1; i <= replicas && i < nodes.size(); ++i)
    shard.replicas.push_back(nodes[(first + i) % nodes.size()]);
}

Table table_from_splits(KeyOrder order, const std::vector<std::string>& cuts,
                        const std::vector<core::NodeId>& nodes, std::size_t replicas) {
  CHECK(!nodes.empty());
  CHECK(std::is_sorted(cuts.begin(), cuts.end()) && (cuts.empty() || !cuts.front().empty()));
  Table table{.order = order, .version = 1, .shards = {}};
  for (std::size_t i = 0; i <= cuts.size(); ++i) {
    Shard shard{
        i + 1, {i == 0 ? "" : cuts[i - 1], i == cuts.size() ? "" : cuts[i]}, {}, {}, {1, 1}};
    assign_nodes(shard, nodes, i, replicas);
    table.shards.push_back(std::move(shard));
  }
  return table;
}

}  // namespace

bool Range::contains_range(const Range& other) const {
  return from <= other.from && (until.empty() || (!other.until.empty() && other.until <= until));
}

Range intersection(const Range& a, const Range& b) {
  Range both{std::max(a.from, b.from), {}};
  both.until = a.until.empty() ? b.until : b.until.empty() ? a.until : std::min(a.until, b.until);
  // An empty range must not look unbounded.
  if (both.empty()) both.until = both.from;
  return both;
}

const Shard* Table::find(std::string_view point) const {
  const auto behind =
      std::upper_bound(shards.begin(), shards.end(), point,
                       [](std::string_view p, const Shard& shard) { return p < shard.range.from; });
  if (behind == shards.begin()) return nullptr;
  const Shard& found = *(behind - 1);
  return found.range.contains(point) ? &found : nullptr;
}

std::span<const Shard> Table::overlapping(const Range& range) const {
  if (range.empty()) return {};
  const auto first = std::ranges::partition_point(shards, [&](const Shard& shard) {
    return !shard.range.until.empty() && shard.range.until <= range.from;
  });
  const auto end = std::find_if(first, shards.end(), [&](const Shard& shard) {
    return !range.until.empty() && range.until <= shard.range.from;
  });
  return {first, end};
}

bool Table::is_behind(const Shard& piece) const {
  return std::ranges::any_of(overlapping(piece.range),
                             [&](const Shard& shard) { return shard.epoch < piece.epoch; });
}

bool Table::merge_newer(const Shard& piece) {
  if (!is_behind(piece)) return false;
  const std::span<const Shard> old = overlapping(piece.range);
  auto first = shards.begin() + (old.data() - shards.data());
  auto end = first + std::ssize(old);
  // A neighbor may be another piece of the same shard.
  if (first != shards.begin() && (first - 1)->id == piece.id) --first;
  if (end != shards.end() && end->id == piece.id) ++end;
  std::vector<Shard> next;
  for (const Shard& existing : std::span(first, end)) {
    const Range both = intersection(existing.range, piece.range);
    if (both.empty() || existing.epoch >= piece.epoch) {
      append_coalescing(next, existing);
      continue;
    }
    if (existing.range.from < both.from)
      append_coalescing(next, clip_to_range(existing, {existing.range.from, both.from}));
    append_coalescing(next, clip_to_range(piece, both));
    if (both.until != existing.range.until)
      append_coalescing(next, clip_to_range(existing, {both.until, existing.range.until}));
  }
  if (std::ssize(next) == end - first) std::ranges::move(next, first);
  else shards.insert(shards.erase(first, end), next.begin(), next.end());
  return true;
}

bool Table::merge_newer(const Table& other) {
  if (shards.empty()) {
    const bool newer = !other.shards.empty();
    *this = other;
    return newer;
  }
  bool newer = false;
  for (const Shard& piece : other.shards) newer = merge_newer(piece) || newer;
  version = std::max(version, other.version);
  return newer;
}

Table even_table(KeyOrder order, std::size_t count, const std::vector<core::NodeId>& nodes,
                 std::size_t replicas) {
  CHECK(count > 0 && order != KeyOrder::key);
  CHECK(order != KeyOrder::slot || count <= kSlots);
  std::vector<std::string> cuts;
  for (std::size_t i = 1; i < count; ++i) {
    if (order == KeyOrder::slot) cuts.push_back(first_point(static_cast<Slot>(i * kSlots / count)));
    else cuts.push_back(first_point(Position{~Position{0} / count * i}));
  }
  return table_from_splits(order, cuts, nodes, replicas);
}

Table range_table(const std::vector<std::string>& cuts, const std::vector<core::NodeId>& nodes,
                  std::size_t replicas) {
  return table_from_splits(KeyOrder::key, cuts, nodes, replicas);
}

Table spread_over_zones(Table table, std::vector<core::NodeId> nodes,
                        const core::Locations& locations) {
  if (locations.empty()) return table;
  for (Shard& shard : table.shards) {
    std::rotate(nodes.begin(), std::ranges::find(nodes, shard.owner), nodes.end());
    shard.replicas = locations.spread(nodes, shard.replicas.size() + 1);
    std::erase(shard.replicas, shard.owner);
  }
  return table;
}

Table ring_table(const Ring& ring, std::size_t replicas) {
  CHECK(ring.arc_count() > 0);
  Table table{.order = KeyOrder::hash, .version = 1, .shards = {}};
  // The first arc wraps around, so its two ends become separate shards. An arc includes its last
  // position; a range does not.
  for (std::size_t i = 0; i <= ring.arc_count(); ++i) {
    const Arc arc = ring.arc(i % ring.arc_count());
    Shard shard{i + 1, {}, {}, {}, {1, 1}};
    if (i > 0) shard.range.from = first_point(arc.after + 1);
    if (i < ring.arc_count()) shard.range.until = first_point(arc.until + 1);
    shard.replicas = ring.preference_list(arc.until, replicas + 1);
    shard.owner = shard.replicas.front();
    shard.replicas.erase(shard.replicas.begin());
    if (i < ring.arc_count() && arc.until == ~Position{0}) shard.range.until.clear();
    table.shards.push_back(std::move(shard));
    if (table.shards.back().range.until.empty()) break;
  }
  return table;
}

}  // namespace partitioning
