// `logs`: the last entries of each node's log, side by side. Where a node lies, they show what each
// of the others was told.
#include <algorithm>
#include <optional>

#include "labs/analysis/subject/scene.h"
#include "labs/text/format.h"

namespace subject {
namespace {

constexpr std::uint64_t kEntriesShown = 4;

struct LogEntry {
  std::uint64_t epoch = 0;
  std::string text{};
  friend bool operator==(const LogEntry&, const LogEntry&) = default;
};

// Nothing if the node does not have that entry, or no longer shows it.
std::optional<LogEntry> entry_at(const SceneNode& node, std::uint64_t index) {
  if (!node.picture.log || index > node.picture.log->last) return std::nullopt;
  const core::LogTail& log = *node.picture.log;
  const std::uint64_t back = log.last - index;
  LogEntry entry;
  if (back < log.epochs.size()) entry.epoch = log.epochs[log.epochs.size() - 1 - back];
  if (back < log.texts.size()) entry.text = log.texts[log.texts.size() - 1 - back];
  return entry == LogEntry{} ? std::nullopt : std::optional(entry);
}

// Whether at least as many nodes have something else in its place.
bool is_disputed(const Scene& scene, std::uint64_t index, const LogEntry& entry) {
  int support = 0;
  for (const SceneNode& node : scene.nodes)
    if (const auto other = entry_at(node, index)) support += *other == entry ? 1 : -1;
  return support <= 0;
}

Tile entry_tile(const Scene& scene, const SceneNode& node, std::uint64_t index) {
  const core::LogTail& log = *node.picture.log;
  if (index > log.last) return {};
  const std::optional<LogEntry> entry = entry_at(node, index);
  const bool is_applied = index <= log.commit;
  Tile tile{.tone = is_applied ? Tone::plain : Tone::pending,
            .tooltip = "Entry " + std::to_string(index) + " on " + node.row.name +
                       (is_applied ? " is applied." : " is not applied yet.")};
  if (!entry) return tile;
  tile.text = entry->text;
  if (!entry->text.empty()) tile.tooltip += " It says: " + entry->text;
  if (entry->epoch > 0) tile.caption = node.epoch_word + " " + std::to_string(entry->epoch);
  else if (!is_applied) tile.caption = "pending";
  if (is_disputed(scene, index, *entry)) tile.tone = Tone::bad;
  return tile;
}

// For a log that ends before the first column.
Tile lagging_log_tile(const SceneNode& node, std::uint64_t newest) {
  const core::LogTail& log = *node.picture.log;
  Tile tile{.text = strings::format_integer(newest - log.last) + " entries behind",
            .tone = Tone::pending,
            .caption = "ends at " + std::to_string(log.last)};
  if (!log.epochs.empty())
    tile.caption += " in " + node.epoch_word + " " + std::to_string(log.epochs.back());
  if (log.commit < log.last)
    tile.caption += ", " + std::to_string(log.last - log.commit) + " not applied";
  return tile;
}

}  // namespace

Board logs_board(const Scene& scene) {
  std::uint64_t newest = 0;
  for (const SceneNode& node : scene.nodes) {
    if (!node.picture.log) continue;
    newest = std::max(newest, node.picture.log->last);
  }
  const std::uint64_t first = std::max(newest, kEntriesShown) - kEntriesShown + 1;
  Board board;
  for (std::uint64_t i = 0; i < kEntriesShown; ++i)
    board.columns.push_back({.text = std::to_string(first + i)});
  std::vector<std::string> behind, differing;
  for (const SceneNode& node : scene.nodes) {
    Row& row = board.rows.emplace_back(node.row);
    if (!node.picture.log) continue;
    if (node.picture.log->last + 1 < first) {
      row.tiles = {lagging_log_tile(node, newest)};
      behind.push_back(row.name);
      continue;
    }
    for (std::uint64_t i = 0; i < kEntriesShown; ++i)
      row.tiles.push_back(entry_tile(scene, node, first + i));
    if (std::ranges::count(row.tiles, Tone::bad, &Tile::tone) > 0) differing.push_back(row.name);
  }
  board.summarize("A highlighted entry is not applied yet.");
  if (!behind.empty())
    board.summarize(list_with_verb(behind, "is", "are") + " behind.", Tone::pending);
  const bool has_liar = std::ranges::any_of(scene.nodes, &SceneNode::lies);
  if (!differing.empty())
    board.summarize(
        has_liar ? "The nodes were told different things about the same entry."
                 : list_with_verb(differing, "disagrees", "disagree") + " with the other logs.",
        Tone::bad);
  return board;
}

}  // namespace subject
