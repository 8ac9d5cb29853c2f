#include "app/window/pages/canvas/overlay_card.h"

#include <algorithm>

#include "app/window/widgets/widgets.h"

namespace window {

OverlayCard::OverlayCard(const char* id, ImVec2 at, ImVec2 size, Color edge) {
  const ImVec2 whole{std::max(1.0f, size.x), std::max(1.0f, size.y)},
      end{at.x + whole.x, at.y + whole.y};
  ImGui::SetCursorScreenPos(at);
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(16, 12));
  ImGui::BeginChild(id, whole, false, ImGuiWindowFlags_AlwaysUseWindowPadding);
  ImGui::PopStyleVar();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.PushClipRect(at, end, false);
  list.AddRectFilled(at, end, theme().ground, px(8));
  if (edge != 0) list.AddRectFilled(at, end, faded(edge, 0.1f), px(8));
  list.AddRect(at, end, edge != 0 ? edge : theme().strong_line, px(8));
  list.PopClipRect();
}

OverlayCard::~OverlayCard() { ImGui::EndChild(); }

float OverlayCard::content_height() const {
  return ImGui::GetCursorScreenPos().y + ImGui::GetScrollY() - region_min().y -
         ImGui::GetStyle().ItemSpacing.y + px(12);
}

void begin_column(const char* id, ImVec2 at, ImVec2 size) {
  ImGui::SetCursorScreenPos(at);
  ImGui::PushStyleColor(ImGuiCol_ChildBg, theme().ground);
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(16, 16));
  ImGui::BeginChild(id, {std::max(1.0f, size.x), std::max(1.0f, size.y)}, false,
                    ImGuiWindowFlags_AlwaysUseWindowPadding);
  ImGui::PopStyleVar();
  ImGui::PopStyleColor();
}

bool menu_row(const std::string& label, const std::string& note) {
  const ImVec2 at = ImGui::GetCursorScreenPos(), size = px(290, 26);
  ImGui::PushID(label.c_str());
  const bool pressed = invisible_button("row", size);
  ImGui::PopID();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  if (ImGui::IsItemHovered())
    list.AddRectFilled(at, {at.x + size.x, at.y + size.y}, theme().hovered, px(4));
  draw_text(list, {at.x + px(8), at.y + px(5)}, ellipsize_to_width(label, size.x - px(16)),
            theme().text);
  draw_text(list, {at.x + size.x - px(8), at.y + px(7)}, note, theme().faint, ui().fonts.small, 1);
  add_test_probe("menu:" + label, at, {at.x + size.x, at.y + size.y});
  if (pressed) ImGui::CloseCurrentPopup();
  return pressed;
}

}  // namespace window
