#include "app/window/shell/speed_chips.h"

#include <cmath>

#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

// Beside the bar of tools.
ImVec2 speed_chip_corner() {
  return {region_min().x + px(84), std::floor(region_max().y - px(68))};
}

void draw_speed_chip(ImVec2 at, ImVec2 end, const std::string& text, bool hovered) {
  const Theme& t = theme();
  const float height = end.y - at.y;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddRectFilled(at, end, t.ground, height / 2);
  list.AddRectFilled(at, end, faded(t.warn, hovered ? 0.26f : 0.16f), height / 2);
  list.AddRect({at.x + 0.5f, at.y + 0.5f}, {end.x - 0.5f, end.y - 0.5f}, t.warn, height / 2);
  draw_text(list, {at.x + px(14), at.y + (height - ImGui::GetFontSize()) / 2}, text, t.warn);
}

}  // namespace

std::string lag_text(double wanted, std::optional<double> top_speed) {
  constexpr double kCloseEnough = 0.9;
  if (wanted == 0) wanted = 1;
  if (!top_speed || *top_speed >= kCloseEnough * wanted) return "";
  return "The simulation cannot keep up: " + strings::format_general(*top_speed, 2) +
         "\u00d7 instead of " + strings::format_general(wanted, 3) + "\u00d7";
}

void draw_lag_chip(const RunView& view) {
  if (!view.playing || !view.live || !view.slowed.empty()) return;
  const std::string full_text = lag_text(view.speed, view.status.top_speed);
  if (full_text.empty()) return;
  const std::string text = ellipsize_to_width(full_text, region_max().x - region_min().x - px(124));
  const ImVec2 at = speed_chip_corner(), end{at.x + text_size(text).x + px(28), at.y + px(28)};
  draw_speed_chip(at, end, text, false);
  add_test_probe("lag:" + full_text, at, end);
}

void draw_slow_motion_chip(const RunView& view, bool veiled, ActionQueue& actions) {
  if (view.slowed.empty()) return;
  const ImVec2 least = region_min(), greatest = region_max();
  const float icon = px(14), height = px(28);
  const float room = greatest.x - least.x - px(124) - icon;
  // A moment at one node is named beside that node.
  const bool unnamed = veiled || view.decisive.node != core::kNobody;
  const std::string full_text =
      unnamed ? view.slowed.substr(0, view.slowed.find(" \u00b7")) : view.slowed;
  const std::string text = ellipsize_to_width(full_text, room);
  const float width = text_size(text).x + icon + px(34);
  const ImVec2 at = speed_chip_corner();
  ImGui::SetCursorScreenPos(at);
  // Use a separate window; otherwise the stage below would get the mouse.
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, ImVec2(0, 0));
  ImGui::BeginChild("slow", {width, height}, false,
                    ImGuiWindowFlags_NoScrollbar | ImGuiWindowFlags_NoScrollWithMouse);
  if (invisible_button("slow chip", {width, height})) {
    actions.enqueue(SetSlowMotion{false});
    actions.enqueue(ShowToast{"Automatic slow motion is off. Turn it back on in Preferences."});
  }
  const Theme& t = theme();
  const bool hovered = ImGui::IsItemHovered();
  tooltip(
      "Click for full speed. This turns off automatic slow motion; turn it back on in "
      "Preferences.");
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 end{at.x + width, at.y + height};
  draw_speed_chip(at, end, text, hovered);
  draw_icon(list, Icon::close, {end.x - px(10) - icon / 2, at.y + height / 2}, icon, t.warn);
  add_test_probe("slow:" + full_text, at, end);
  ImGui::EndChild();
  ImGui::PopStyleVar();
}

}  // namespace window
