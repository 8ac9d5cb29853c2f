#include "app/window/panels/topology/tools/fault_tool.h"

#include "app/window/widgets/widgets.h"

namespace window {

bool FaultTool::point_at(Tool tool, const FaultTarget& target, const FaultContext& context,
                         bool is_released, ActionQueue& actions) {
  if (tool != tool_ || target != target_ || tool != Tool::overload || is_released)
    plan_ = plan_fault(tool, target, context);
  tool_ = tool;
  target_ = target;
  if (!is_released || plan_.commands.empty()) return false;
  actions.issue_command(std::move(plan_.commands));
  clear();
  return true;
}

void FaultTool::paint_preview(ImDrawList& list, const ClusterLayout& places, const Drawing& drawing,
                              const Box& window) const {
  if (plan_.text.empty()) return;
  const Color ink = plan_.commands.empty() ? theme().strong_line
                    : tool_ == Tool::heal  ? theme().good
                                           : theme().bad;
  const auto outline = [&](const Box& box, float rounding) {
    const Box around = grown(box, px(4));
    list.AddRectFilled(to_imvec(around.least), to_imvec(around.greatest), faded(ink, 0.16f),
                       rounding);
    list.AddRect(to_imvec(around.least), to_imvec(around.greatest), ink, rounding, 0, px(2));
  };
  const auto highlight = [&](const Route& route) {
    route.for_each_leg(
        [&](Point a, Point b) { list.AddLine(to_imvec(a), to_imvec(b), ink, px(4)); });
  };
  if (target_.far_ends.empty()) {
    std::set<std::size_t> sites;
    for (const core::NodeId id : target_.nodes) sites.insert(places.site_of[id - 1]);
    for (const std::size_t site : sites)
      outline(shape_of(drawing.nodes[site]), drawing.nodes[site].box ? px(9) : px(60));
    if (const DrawnShard* const tile = find_shard(places, drawing, target_.nodes, target_.shard))
      outline(tile->box, px(9));
  } else if (const Route* const route =
                 find_route(places, drawing, target_.nodes, target_.far_ends)) {
    highlight(*route);
  }
  const Point mouse = to_point(ImGui::GetMousePos());
  add_test_probe("preview:" + plan_.text, to_imvec(mouse), to_imvec(mouse));
  paint_note(list, mouse + Point{px(16), px(18)}, plan_.text, ink, window, ui().fonts.body);
}

}  // namespace window
