// The bar of fault tools at the left of the stage. A tool is picked by a click or by its key, or is
// dragged out of the bar. The stage applies it, and then picks Select again.
#pragma once
#include "app/window/panels/topology/geometry.h"
#include "app/window/shell/view.h"

namespace window {

enum class Tool : std::uint8_t { select, partition, crash, slow, skew, overload, heal, add };

class ToolBar {
 public:
  // For a stage of this size. A small one has room only for the icons. 0 during an incident, where a
  // person has only its actions.
  static float width(const RunView& view, Point stage);

  void draw(const Box& place, ActionQueue& actions);
  Tool tool() const { return tool_; }
  // The tool has been pressed in the bar and not let go, or was let go in this frame.
  bool is_carried() const { return is_carried_; }
  void put_down() { tool_ = Tool::select; }
  // What to do with the picked tool.
  std::string_view hint() const;

 private:
  void handle_keys(ActionQueue& actions);
  void pick(Tool tool, ActionQueue& actions);

  Tool tool_ = Tool::select;
  bool is_carried_ = false;
};

}  // namespace window
