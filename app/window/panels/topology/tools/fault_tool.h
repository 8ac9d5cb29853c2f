// Applies the picked tool with the mouse, after a preview of what it will hit.
#pragma once
#include "app/window/panels/topology/tools/fault_plan.h"

namespace window {

class FaultTool {
 public:
  // Once a frame while a tool is over the stage. Returns true if it has been applied.
  bool point_at(Tool tool, const FaultTarget& target, const FaultContext& context, bool is_released,
                ActionQueue& actions);
  void clear() { *this = {}; }
  void paint_preview(ImDrawList& list, const ClusterLayout& places, const Drawing& drawing,
                     const Box& window) const;

 private:
  Tool tool_ = Tool::select;
  FaultTarget target_;
  FaultPlan plan_;  // For those two. An overload takes a while to work out.
};

}  // namespace window
