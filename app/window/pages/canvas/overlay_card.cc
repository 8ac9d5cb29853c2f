#include "app/window/pages/canvas/overlay_card.h"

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

}  // namespace window
