// The canvas of a system that runs: its stage, and one column for the shelf and the settings.
#include <cmath>

#include "app/window/pages/canvas/box_summaries.h"
#include "app/window/pages/canvas/canvas.h"
#include "app/window/pages/canvas/live_edit.h"
#include "app/window/pages/canvas/overlay_card.h"
#include "app/window/shell/panel_layout.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"

namespace window {

// One column of a fixed width, so that the stage does not move when something is selected.
void SystemCanvas::draw_with_stage(const std::vector<guide::Lab>& labs, const RunView& run,
                                   ActionQueue& actions) {
  const ImVec2 at = ImGui::GetCursorScreenPos(), size = ImGui::GetContentRegionAvail();
  const float side = std::floor(std::min(px(292), size.x * 0.4f)), tabs = px(52);
  if (begin_region("stage editor", at, {size.x - side, size.y}, theme().sunken, {0, 0}))
    draw_stage(run, actions);
  ImGui::EndChild();
  if (std::exchange(followed_, diagram_.chosen) != diagram_.chosen)
    side_tab_ = diagram_.chosen.box == kNoGroup ? kShelfTab : kSettingsTab;
  const float left = at.x + size.x - side;
  if (begin_region("side tabs", {left, at.y}, {side, tabs}, theme().ground, px(16, 12)))
    segmented_control("side", {"Add", "Settings"}, side_tab_);
  ImGui::EndChild();
  begin_column(side_tab_ == kShelfTab ? "mechanisms" : "properties", {left, at.y + tabs},
               {side, size.y - tabs});
  if (side_tab_ == kShelfTab) draw_shelf(actions);
  else properties_.draw(draft, diagram_, labs, actions);
  ImGui::EndChild();
}

void SystemCanvas::draw_stage(const RunView& run, ActionQueue& actions) {
  const ImVec2 least = region_min(), greatest = region_max();
  const float top = px(34), bottom = capacity.required_height(draft.system);
  draw_status_line();
  if (begin_region("stage", {least.x, least.y + top},
                   {greatest.x - least.x, std::max(1.0f, greatest.y - least.y - top - bottom)},
                   theme().sunken, {0, 0}))
    diagram_.draw_on({stage_, run, stage_selection_, actions}, draft, troubles_,
                     box_summaries(draft.system, capacity.outcome()));
  ImGui::EndChild();
  analyze_draft();  // Input may have changed the draft.
  ImGui::SetCursorScreenPos({greatest.x - px(kRegionsButton - 12), least.y + px(6)});
  if (flat_button("Regions", "Choose where the nodes of each group are")) shows_sheet_ = true;
  if (draft.system.groups.empty()) return;
  capacity.draw(draft.system);
  if (!troubles_.empty()) draw_diagnostic();
}

}  // namespace window
