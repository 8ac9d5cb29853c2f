// `clocks`: each clock against true time, with the error that it admits to, and the commit that
// waits for that error to pass (Corbett et al., Spanner, section 4.1.2).
#include <algorithm>

#include "labs/analysis/subject/scene.h"
#include "labs/text/format.h"

namespace subject {
namespace {

// With `correction` as the distance from true time, which the node itself cannot know.
core::ClockCorrection true_reading(const SceneNode& node) {
  core::ClockCorrection clock = node.picture.clock.value_or(core::ClockCorrection{});
  clock.correction += node.skew;
  return clock;
}

std::string describe_offset(core::Duration offset) {
  if (std::chrono::abs(offset) < std::chrono::microseconds(50)) return "on time";
  return strings::format_duration(std::chrono::abs(offset)) +
         (offset.count() < 0 ? " behind" : " ahead");
}

}  // namespace

Board clocks_board(const Scene& scene) {
  constexpr core::Duration kNoticeable = std::chrono::milliseconds(1);
  double reach_ms = 5;  // It doubles, so that the scale does not tremble.
  for (const SceneNode& node : scene.nodes) {
    const auto [offset, error, wait] = true_reading(node);
    while (reach_ms < std::abs(core::to_ms(offset)) + core::to_ms(std::max(error, wait)))
      reach_ms *= 2;
  }
  const auto scale = [&](core::Duration offset) {
    return 0.5 + core::to_ms(offset) / reach_ms / 2;
  };
  Board board{.columns = {{.text = "behind"}, {.text = "true time"}, {.text = "ahead"}}};
  std::vector<std::string> wrong;
  for (const SceneNode& node : scene.nodes) {
    Row& row = board.rows.emplace_back(node.row);
    const auto [offset, error, wait] = true_reading(node);
    const bool is_wrong = std::chrono::abs(offset) > error + kNoticeable;
    if (is_wrong) wrong.push_back(row.name);
    const Tone tone = is_wrong ? Tone::bad : Tone::strong;
    const std::string bound =
        error.count() > 0 ? ", \u00b1 " + strings::format_duration(error) : "";
    row.marks = {{scale(offset), describe_offset(offset) + bound, tone}};
    if (wait.count() > 0) {
      row.bars.push_back({scale(offset), scale(offset + wait), Tone::pending});
      row.marks.push_back(
          {scale(offset + wait), "commit waited " + strings::format_duration(wait), Tone::pending});
    }
    row.bars.push_back({scale(offset - error), scale(offset + error), tone});
    row.marks.push_back({.at = 0.5, .label = ""});
  }
  if (wrong.empty()) board.summarize("Each clock is within its error bound.");
  else
    board.summarize(
        list_with_verb(wrong, "is further off than it knows.", "are further off than they know."),
        Tone::bad);
  return board;
}

}  // namespace subject
