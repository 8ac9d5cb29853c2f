// Explains the shapes and colors on the stage. It lists only those this run can show, based on what
// its node kinds declare, the roles its nodes have had, and the picture elements of their insides.
#pragma once
#include <string>
#include <vector>

#include "app/window/panels/topology/paint/drawing.h"
#include "app/window/shell/view.h"
#include "imgui.h"

namespace window {

struct LegendRow {
  enum class Symbol : unsigned char {
    node,  // With the given look.
    paused,
    card,
    timer,
    entry,  // A log entry.
    worker,
    cut,
    fault,
    retries,
    failures,
    lost
  } sign{};
  std::string words;
  DrawnNode::Appearance look{};
  LogEntryState entry{};
};
struct LegendGroup {
  std::string title;
  std::vector<LegendRow> rows;
};
std::vector<LegendGroup> build_legend(const RunView& view);

class StageLegend {
 public:
  void open() { wanted_ = true; }
  // Draws the button in the corner of the given stage rectangle, and its popup.
  void draw(const RunView& view, ImVec2 stage, ImVec2 size);

 private:
  bool wanted_ = false;
  std::vector<LegendGroup> groups_;  // Captured when the legend was opened.
};

}  // namespace window
