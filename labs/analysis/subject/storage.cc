// `files` and `accuracy`: what nodes have on disk, and how well their filters and sketches do.
#include "labs/analysis/subject/scene.h"
#include "labs/text/format.h"

namespace subject {
namespace {

// For a node that has several rows.
Row named_row(const Scene& scene, const SceneNode& node, const std::string& name,
              const std::string& note) {
  Row row = node.row;
  row.name = scene.nodes.size() > 1 ? row.name + ": " + name : name;
  if (row.is_down) return row;
  row.note = note;
  row.tone = Tone::plain;
  return row;
}

Tile file_tile(const core::FileView& file, bool is_down) {
  using enum core::FileView::State;
  if (file.state == in_memory && is_down)
    return {.text = file.name, .tone = Tone::bad, .caption = "lost"};
  return {.text = file.name,
          .tone = file.state == in_memory   ? Tone::pending
                  : file.state == recovered ? Tone::good
                  : file.state == damaged   ? Tone::bad
                                            : Tone::plain,
          .caption = file.contents};
}

}  // namespace

Board files_board(const Scene& scene) {
  Board board;
  for (const SceneNode& node : scene.nodes) {
    for (const core::FileGroup& group : node.picture.files) {
      Row& row = board.rows.emplace_back(named_row(scene, node, group.name, group.note));
      for (const core::FileView& file : group.files)
        row.tiles.push_back(file_tile(file, row.is_down));
    }
  }
  return board.rows.empty() ? Board{.summary = "No files yet."} : board;
}

Board accuracy_board(const Scene& scene) {
  Board board{.columns = {{.text = "result"}, {.text = "measured error"}, {.text = "formula"}}};
  for (const SceneNode& node : scene.nodes) {
    for (const core::Accuracy& sketch : node.picture.accuracy) {
      // A rare error or two in a short run mean nothing.
      const bool is_off = sketch.measured > 2 * sketch.expected + 0.01;
      board.rows.emplace_back(named_row(scene, node, sketch.name, "")).tiles = {
          {.text = sketch.result, .tone = Tone::strong, .caption = sketch.result_caption},
          {.text = strings::format_percent(sketch.measured, 2),
           .tone = is_off ? Tone::bad : Tone::plain,
           .caption = "on average"},
          {.text = strings::format_percent(sketch.expected, 2),
           .tone = Tone::plain,
           .caption = sketch.formula}};
      if (is_off)
        board.summarize("On " + node.row.name + ", the error is far above the formula.", Tone::bad);
    }
  }
  return board.rows.empty() ? Board{.summary = "No filter or sketch is in use."} : board;
}

}  // namespace subject
