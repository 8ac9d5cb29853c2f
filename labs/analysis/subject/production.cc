// `versions`, `comparisons` and `routes`: what nodes run, how a canary or a shadow does, and where a gateway's requests go.
#include <algorithm>
#include <map>

#include "labs/analysis/subject/scene.h"
#include "labs/text/format.h"

namespace subject {
namespace {

Tile version_tile(const core::SoftwareVersion& version, std::uint32_t column) {
  if (column == version.starting) return {.text = "starting", .tone = Tone::pending};
  if (column == version.running) return {.text = "running", .tone = Tone::strong};
  return column == version.spare ? Tile{.text = "ready", .tone = Tone::plain} : Tile{};
}

Tile request_count_tile(std::uint64_t count, Tone tone) {
  if (count == 0) return {};
  return {.text = strings::format_count(static_cast<double>(count)), .tone = tone};
}

}  // namespace

Board versions_board(const Scene& scene) {
  std::map<std::uint32_t, std::string> columns;
  for (const SceneNode& node : scene.nodes)
    if (const auto& version = node.picture.version)
      for (const std::uint32_t number : {version->running, version->spare, version->starting})
        if (number != 0) columns[number] = 'v' + std::to_string(number);
  if (columns.empty()) return {.summary = "There is only one version."};
  Board board;
  for (const auto& [number, name] : columns) board.columns.push_back({.text = name});
  for (const SceneNode& node : scene.nodes) {
    if (!node.picture.version) continue;
    Row& row = board.rows.emplace_back(node.row);
    for (const auto& [number, name] : columns)
      row.tiles.push_back(version_tile(*node.picture.version, number));
  }
  return board;
}

Board comparisons_board(const Scene& scene) {
  Board board{.columns = {{.text = "current"}, {.text = "on trial"}, {.text = "verdict"}}};
  for (const SceneNode& node : scene.nodes) {
    for (const core::Comparison& item : node.picture.comparisons) {
      const Tone tone = !item.passes ? Tone::pending : *item.passes ? Tone::good : Tone::bad;
      const char* const verdict = !item.passes ? "open" : *item.passes ? "passes" : "fails";
      board.rows.push_back({.name = item.name,
                            .note = core::counted(item.samples, "sample"),
                            .node = node.row.node,
                            .is_down = node.row.is_down,
                            .tiles = {{.text = item.baseline, .tone = Tone::plain},
                                      {.text = item.candidate, .tone = Tone::plain},
                                      {.text = verdict, .tone = tone}}});
    }
  }
  return board.rows.empty() ? Board{.summary = "Nothing is on trial."} : board;
}

Board routes_board(const Scene& scene) {
  std::map<std::string, core::RouteCounts> totals;
  for (const SceneNode& node : scene.nodes) {
    for (const core::RouteCounts& route : node.picture.routes) {
      core::RouteCounts& total = totals[route.name];
      total.target = route.target;
      total.forwarded += route.forwarded;
      total.cached += route.cached;
      total.refused += route.refused;
    }
  }
  Board board{.columns = {{.text = "forwarded"}, {.text = "cached"}, {.text = "refused"}}};
  for (const auto& [name, total] : totals)
    board.rows.push_back({.name = name,
                          .note = "to " + total.target,
                          .tiles = {request_count_tile(total.forwarded, Tone::plain),
                                    request_count_tile(total.cached, Tone::good),
                                    request_count_tile(total.refused, Tone::bad)}});
  return board.rows.empty() ? Board{.summary = "No routes are set."} : board;
}

}  // namespace subject
