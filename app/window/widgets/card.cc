#include "app/window/widgets/card.h"

#include <algorithm>
#include <cmath>
#include <string>

#include "app/window/widgets/widgets.h"
#include "imgui_internal.h"

namespace window {

// The content is drawn first to find its height; the frame is then placed below it in the draw
// list.
Card::Card(const CardStyle& how)
    : how_(how), at_(ImGui::GetCursorScreenPos()), width_(ImGui::GetContentRegionAvail().x) {
  ImGuiWindow& window = *ImGui::GetCurrentWindow();
  window.DrawList->ChannelsSplit(2);
  window.DrawList->ChannelsSetCurrent(1);
  was_work_ = window.WorkRect.Max.x;
  was_content_ = window.ContentRegionRect.Max.x;
  // Code that queries the available space must see the frame's interior.
  const float right = at_.x + width_ - px(how_.padding);
  window.WorkRect.Max.x = right;
  window.ContentRegionRect.Max.x = right;
  ImGui::SetCursorScreenPos({at_.x, at_.y + px(how_.padding)});
  ImGui::Indent(px(how_.padding));
}

Card::~Card() {
  ImGuiWindow& window = *ImGui::GetCurrentWindow();
  ImGui::Unindent(px(how_.padding));
  window.WorkRect.Max.x = was_work_;
  window.ContentRegionRect.Max.x = was_content_;
  const float bottom =
      ImGui::GetCursorScreenPos().y - ImGui::GetStyle().ItemSpacing.y + px(how_.padding);
  ImDrawList& list = *window.DrawList;
  list.ChannelsSetCurrent(0);
  const float round = px(7);
  list.AddRectFilled(at_, {at_.x + width_, bottom}, how_.ground != 0 ? how_.ground : theme().sunken,
                     round);
  list.AddRect(at_, {at_.x + width_, bottom}, how_.edge != 0 ? how_.edge : theme().line, round);
  list.ChannelsMerge();
  ImGui::SetCursorScreenPos(at_);
  ImGui::Dummy({width_, bottom - at_.y});
}

Dialog::Dialog(const char* id, const DialogStyle& how) {
  const ImVec2 screen = ImGui::GetIO().DisplaySize;
  const float width = std::min(px(how.width), screen.x - px(24));
  ImGui::SetNextWindowPos({std::floor((screen.x - width) / 2), std::floor(screen.y * how.at)}, 0,
                          {0, how.of});
  ImGui::SetNextWindowSize({width, 0});
  if (how.in_front) ImGui::SetNextWindowFocus();
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(24, 20));
  ImGui::PushStyleColor(ImGuiCol_Border, theme().strong_line);
  ImGui::Begin(id, nullptr,
               ImGuiWindowFlags_NoDecoration | ImGuiWindowFlags_NoMove |
                   ImGuiWindowFlags_NoSavedSettings | ImGuiWindowFlags_AlwaysAutoResize);
  ImGui::PopStyleColor();
  ImGui::PopStyleVar();
}

Dialog::~Dialog() { ImGui::End(); }

bool flat_button(std::string_view label, std::string_view tip) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  ImFont* const font = ui().fonts.small;
  const ImVec2 size = text_size(label, font);
  const ImVec2 box{size.x + px(2), size.y + px(6)};
  ImGui::PushID(label.data(), label.data() + label.size());
  const bool pressed = invisible_button("quiet", box);
  ImGui::PopID();
  const bool hovered = ImGui::IsItemHovered();
  const Color ink = hovered ? theme().text : theme().accent;
  draw_text(*ImGui::GetWindowDrawList(), {at.x + px(1), at.y + px(3)}, label, ink, font);
  add_test_probe("button:" + std::string(label), at, {at.x + box.x, at.y + box.y});
  if (hovered) ImGui::SetMouseCursor(ImGuiMouseCursor_Hand);
  if (!tip.empty()) tooltip(tip);
  return pressed;
}

bool collapsible_header(std::string_view label, bool& open, std::string_view note, Color color) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float width = ImGui::GetContentRegionAvail().x, height = ui().fonts.body->FontSize + px(10);
  ImGui::PushID(label.data(), label.data() + label.size());
  if (invisible_button("fold", {width, height})) open = !open;
  ImGui::PopID();
  const bool hovered = ImGui::IsItemHovered();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const Color ink = color != 0 ? color : hovered ? theme().text : theme().muted;
  const ImVec2 c{at.x + px(5), at.y + height / 2};
  const float h = px(4.5f);
  if (open)
    list.AddTriangleFilled({c.x - h, c.y - h * 0.6f}, {c.x + h, c.y - h * 0.6f},
                           {c.x, c.y + h * 0.8f}, ink);
  else
    list.AddTriangleFilled({c.x - h * 0.6f, c.y - h}, {c.x + h * 0.8f, c.y},
                           {c.x - h * 0.6f, c.y + h}, ink);
  draw_text(list, {at.x + px(16), at.y + px(5)}, label, color != 0 ? color : theme().text,
            ui().fonts.strong);
  const float left = width - px(24) - text_size(label, ui().fonts.strong).x;
  if (text_size(note, ui().fonts.small).x < left)
    draw_text(list, {at.x + width, at.y + px(7)}, note, theme().faint, ui().fonts.small, 1);
  add_test_probe("fold:" + std::string(label), at, {at.x + width, at.y + height});
  tooltip(open ? "Collapse" : "Expand");
  return open;
}

bool toggle(std::string_view label, bool& on, std::string_view tip, bool mixed) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float width = ImGui::GetContentRegionAvail().x, height = ui().fonts.body->FontSize + px(10);
  const ImVec2 track = px(30, 16);
  ImGui::PushID(label.data(), label.data() + label.size());
  const bool thrown = invisible_button("toggle", {width, height});
  ImGui::PopID();
  const bool hovered = ImGui::IsItemHovered();
  if (thrown) on = !on;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const Theme& t = theme();
  const ImVec2 least{at.x + width - track.x, at.y + (height - track.y) / 2},
      greatest{least.x + track.x, least.y + track.y};
  list.AddRectFilled(least, greatest,
                     on && !mixed ? t.accent
                     : hovered    ? t.hovered
                                  : t.raised,
                     track.y / 2);
  if (!on || mixed) list.AddRect(least, greatest, t.strong_line, track.y / 2);
  const float x = mixed ? (least.x + greatest.x) / 2
                  : on  ? greatest.x - track.y / 2
                        : least.x + track.y / 2;
  list.AddCircleFilled({x, (least.y + greatest.y) / 2}, track.y / 2 - px(3),
                       on && !mixed ? t.on_accent : t.muted);
  // The switch shows its state anyway, so the word gives way to a long label.
  const char* const state = mixed ? "differs" : on ? "on" : "off";
  const float room = least.x - px(6) - at.x;
  if (text_size(label).x + text_size(state, ui().fonts.mono).x + px(8) <= room)
    draw_text(list, {least.x - px(8), at.y + px(5)}, state, t.muted, ui().fonts.mono, 1);
  draw_text(list, {at.x, at.y + px(5)}, ellipsize_to_width(label, room), t.text);
  add_test_probe("switch:" + std::string(label), least, greatest);
  if (!tip.empty()) tooltip(tip);
  return thrown;
}

ImVec2 indent_for_icon() {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  ImGui::Indent(px(26));
  return {at.x + px(8), at.y + std::floor(ui().fonts.body->FontSize / 2) + px(1)};
}

void draw_status_icon(ImDrawList& list, ImVec2 c, StatusIcon sign, double part) {
  const Theme& t = theme();
  const float r = px(7.5f);
  switch (sign) {
    case StatusIcon::open:
      list.AddCircle(c, r, t.strong_line, 0, px(1.3f));
      break;
    case StatusIcon::filling: {
      constexpr float kTop = -1.5708f;
      list.AddCircle(c, r, t.strong_line, 0, px(1.3f));
      list.PathArcTo(c, r, kTop, kTop + 6.2832f * static_cast<float>(std::clamp(part, 0.02, 1.0)),
                     32);
      list.PathStroke(t.accent, 0, px(2.2f));
      list.AddCircleFilled(c, px(2.5f), t.accent);
      break;
    }
    case StatusIcon::check:
      list.AddCircleFilled(c, r, t.good);
      draw_icon(list, Icon::check, c, px(11), t.ground);
      break;
    case StatusIcon::cross:
      list.AddCircleFilled(c, r, t.bad);
      draw_icon(list, Icon::cross, c, px(11), t.ground);
      break;
  }
}

}  // namespace window
