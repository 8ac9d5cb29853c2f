// The space-time diagram's context menu.
#include "app/window/panels/events/event_menu.h"
#include "app/window/panels/space_time/space_time.h"
#include "app/window/widgets/event_text.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {

void SpaceTimePanel::draw_menu(const RunView& view, Selection& selection, ActionQueue& actions) {
  // Read before the menu changes the region.
  const ImVec2 least = region_min(), greatest = region_max();
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(6, 6));
  if (ImGui::BeginPopup("space-time menu")) {
    if (menu_row_ != kNoRow && menu_row_ < view.line.rows()) {
      draw_event_menu(view, menu_row_, selection, actions);
      const auto event = view.run.at(menu_row_).event;
      const std::size_t send =
          event.kind == record::EventKind::send ? menu_row_ : view.line.row_of(event.ref);
      if (send != timeline::kNone && send < view.line.rows() &&
          view.run.at(send).event.kind == record::EventKind::send) {
        const auto type = view.run.at(send).event.type;
        if (menu_item("Hide " + view.run.name(type))) hidden_.insert(type);
      }
    } else {
      if (menu_item("Go to " + strings::format_time(menu_at_)))
        actions.enqueue(Seek{std::min(menu_at_, view.end)});
      if (menu_item("Fork at " + strings::format_time(menu_at_)))
        actions.enqueue(Fork{std::min(menu_at_, view.end)});
      if (menu_item("See the whole run")) {
        const TimeRange whole_run = full_range(view.end);
        selection.from = whole_run.from;
        selection.to = whole_run.to;
        selection.follow = false;
      }
    }
    if (const auto* const node = view.run.node(menu_node_)) {
      ImGui::Separator();
      if (menu_item("Inspect " + node->name)) {
        selection.node = node->id;
        selection.row = timeline::kNone;
      }
      if (menu_item("Only " + node->name)) selection.filter = "node:" + node->name;
      const bool folded = folded_.groups.count(node->group) > 0;
      if (!folded && menu_item((lanes_.is_thin(node->id) ? "Expand " : "Collapse ") + node->name))
        toggle_lane_collapsed(node->id);
      if (menu_item((folded ? "Expand " : "Collapse ") + node->group)) {
        if (folded) folded_.groups.erase(node->group);
        else folded_.groups.insert(node->group);
      }
    }
    if (selection.only && menu_item("Show everything")) selection.only.reset();
    if (!hidden_.empty() && menu_item("Show all message types")) hidden_.clear();
    if (menu_item("Save as picture")) {
      actions.enqueue(
          SaveScreenshot{"space-time " + view.lab.name, least.x, least.y, greatest.x, greatest.y});
    }
    if (selection.range && menu_item("Clear the marked range")) selection.range.reset();
    ImGui::EndPopup();
  }
  ImGui::PopStyleVar();
}

}  // namespace window
