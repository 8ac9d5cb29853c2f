// `placement`: which node holds and leads which range, shard or partition.
#include <algorithm>
#include <map>
#include <tuple>

#include "labs/analysis/subject/scene.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace subject {
namespace {

using core::CopyRole;

struct PlacedShard {
  std::string first_key{};
  std::uint64_t id{};
  bool is_led = false;
  std::uint64_t load = 0;
  friend auto operator<=>(const PlacedShard&, const PlacedShard&) = default;
};

bool is_in_charge(const core::ShardCopy& copy) {
  return copy.role == CopyRole::leader || copy.role == CopyRole::owner;
}

std::vector<PlacedShard> shards_in_key_order(const Scene& scene) {
  std::map<std::uint64_t, PlacedShard> by_id;
  for (const SceneNode& node : scene.nodes)
    for (const core::ShardCopy& copy : node.picture.placement.copies) {
      PlacedShard& shard = by_id[copy.id];
      shard.id = copy.id;
      shard.first_key = std::max(shard.first_key, copy.first_key);
      if (node.row.is_down) continue;
      shard.is_led |= is_in_charge(copy);
      shard.load += copy.load;
    }
  std::vector<PlacedShard> shards;
  for (const auto& [id, shard] : by_id) shards.push_back(shard);
  std::ranges::sort(shards);
  return shards;
}

Tile copy_tile(const std::string& node, const std::string& shard, CopyRole role) {
  const auto tile = [&](const char* text, Tone tone, const char* verb) {
    return Tile{.text = text, .tone = tone, .tooltip = node + " " + verb + " " + shard + "."};
  };
  switch (role) {
    case CopyRole::leader:
      return tile("leader", Tone::strong, "leads");
    case CopyRole::owner:
      return tile("owner", Tone::strong, "serves");
    case CopyRole::follower:
      return tile("copy", Tone::plain, "has a copy of");
    case CopyRole::leaderless:
      return tile("no leader", Tone::pending, "knows no leader of");
    case CopyRole::lagging:
      return tile("behind", Tone::pending, "is out of sync on");
    case CopyRole::arriving:
      return tile("arriving", Tone::pending, "is receiving");
  }
  return {};
}

Row placement_row(const SceneNode& node, const std::vector<PlacedShard>& shards) {
  const auto& [noun, copies] = node.picture.placement;
  Row row = node.row;
  for (const PlacedShard& shard : shards) {
    const auto copy = std::ranges::find(copies, shard.id, &core::ShardCopy::id);
    Tile& tile = row.tiles.emplace_back();
    if (copy == copies.end()) continue;
    tile = copy_tile(row.name, noun + " " + std::to_string(shard.id),
                     row.is_down ? CopyRole::follower : copy->role);
    if (copy->load > 0 && !row.is_down) tile.caption = strings::format_integer(copy->load) + "/s";
  }
  if (row.tone == Tone::bad || shards.empty()) return row;
  const bool owns = std::ranges::count(copies, CopyRole::owner, &core::ShardCopy::role) > 0;
  row.note =
      (owns ? "owns " : "leads ") + std::to_string(std::ranges::count_if(copies, is_in_charge));
  if (copies.empty()) row.note = "empty";
  row.tone = Tone::plain;
  return row;
}

}  // namespace

Board placement_board(const Scene& scene) {
  const std::vector<PlacedShard> shards = shards_in_key_order(scene);
  Board board;
  std::string noun = "shard";
  for (const SceneNode& node : scene.nodes) {
    board.rows.push_back(placement_row(node, shards));
    if (!node.picture.placement.noun.empty()) noun = node.picture.placement.noun;
  }
  if (shards.empty()) return board;
  board.summarize("The keys are in " + strings::format_count(shards.size(), noun) + ".");
  std::uint64_t load = 0;
  for (const PlacedShard& shard : shards) load += shard.load;
  std::vector<std::string> leaderless;
  for (const PlacedShard& shard : shards) {
    const std::string id = std::to_string(shard.id);
    const bool is_hot = shards.size() > 2 && shard.load * 3 > load * 2;
    board.columns.push_back({.text = shards.size() <= 4 ? noun + " " + id : id,
                             .tone = !shard.is_led ? Tone::bad
                                     : is_hot      ? Tone::pending
                                                   : Tone::plain,
                             .caption = shard.first_key.empty() ? "" : shard.first_key + "\u2026"});
    if (!shard.is_led) leaderless.push_back(id);
    if (is_hot)
      board.summarize(strings::capitalize(noun) + " " + id + " gets " +
                          std::to_string(100 * shard.load / load) + " % of the requests.",
                      Tone::pending);
  }
  if (!leaderless.empty())
    board.summarize(strings::capitalize(noun) + (leaderless.size() > 1 ? "s " : " ") +
                        list_with_verb(leaderless, "has", "have") + " no leader.",
                    Tone::bad);
  return board;
}

}  // namespace subject
