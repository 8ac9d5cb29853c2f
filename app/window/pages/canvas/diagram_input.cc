// Mouse input on the sheet.
#include <algorithm>
#include <cmath>

#include "app/window/pages/canvas/diagram.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/kinds.h"

namespace window {
namespace {

constexpr const char* kMenu = "what to do";
constexpr const char* kOffers = "whom to connect";

float distance(ImVec2 a, ImVec2 b) { return std::hypot(a.x - b.x, a.y - b.y); }

// The distance from a point to the nearest segment of a line.
float distance_to(const std::vector<ImVec2>& line, ImVec2 at) {
  float nearest = 1e9f;
  for (std::size_t i = 1; i < line.size(); ++i) {
    const ImVec2 a = line[i - 1], way{line[i].x - a.x, line[i].y - a.y};
    const float whole = way.x * way.x + way.y * way.y;
    const float part = whole > 0 ? std::clamp(((at.x - a.x) * way.x + (at.y - a.y) * way.y) / whole, 0.0f, 1.0f) : 0;
    nearest = std::min(nearest, distance(at, {a.x + way.x * part, a.y + way.y * part}));
  }
  return nearest;
}

bool menu_row(const std::string& words, const std::string& note = "") {
  const ImVec2 at = ImGui::GetCursorScreenPos(), size = px(230, 26);
  ImGui::PushID(words.c_str());
  const bool pressed = hit_area("row", size);
  ImGui::PopID();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  if (ImGui::IsItemHovered()) list.AddRectFilled(at, {at.x + size.x, at.y + size.y}, theme().hovered, px(4));
  draw_text(list, {at.x + px(8), at.y + px(5)}, words, theme().text);
  draw_text(list, {at.x + size.x - px(8), at.y + px(7)}, note, theme().faint, look().fonts.small, 1);
  probe("menu:" + words, at, {at.x + size.x, at.y + size.y});
  if (pressed) ImGui::CloseCurrentPopup();
  return pressed;
}

}  // namespace

void Diagram::handle(Draft& draft) {
  ImGui::SetCursorScreenPos(least_);
  hit_area("sheet", {greatest_.x - least_.x, greatest_.y - least_.y},
           ImGuiButtonFlags_MouseButtonLeft | ImGuiButtonFlags_MouseButtonRight | ImGuiButtonFlags_MouseButtonMiddle);
  probe("sheet", least_, greatest_);
  const ImVec2 mouse = ImGui::GetIO().MousePos;
  const bool hovered = ImGui::IsItemHovered(), active = ImGui::IsItemActive();
  const float wheel = ImGui::GetIO().MouseWheel;
  if (gesture_.button < 0) under_ = hovered ? find(draft, mouse) : Under{};
  if (hovered && wheel != 0 && gesture_.button < 0) zoom_at(mouse, std::pow(1.12f, wheel));
  if (ImGui::IsItemActivated()) press(draft, mouse);
  if (active && gesture_.button >= 0) drag(draft, mouse);
  if (!active && gesture_.button >= 0) release(draft, mouse);
  if (under_.what == Under::What::out || under_.what == Under::What::in || pulls()) ImGui::SetMouseCursor(ImGuiMouseCursor_Hand);
  if (gesture_.button < 0 && under_.what == Under::What::out) tooltip("Drag to the box it should call");
}

Diagram::Under Diagram::find(const Draft& draft, ImVec2 mouse) const {
  const auto& groups = draft.system.groups;
  const float near = px(11) * std::max(0.8f, zoom_);
  for (std::size_t i = groups.size(); i-- > 0;) {
    if (!groups[i].kind->requests.empty() && distance(mouse, port(draft, i, true)) < near) return {Under::What::out, i};
    if (can_be_asked(*groups[i].kind) && distance(mouse, port(draft, i, false)) < near) return {Under::What::in, i};
    const ImVec2 least = place_of(draft.spots[i]);
    if (mouse.x >= least.x && mouse.x < least.x + kBoxSize.x * unit() && mouse.y >= least.y &&
        mouse.y < least.y + kBoxSize.y * unit())
      return {Under::What::box, i};
  }
  for (std::size_t i = 0; i < groups.size(); ++i)
    for (const std::size_t to : called_by(draft.system, i))
      if (distance_to(curve(port(draft, i, true), port(draft, to, false), unit()), mouse) < px(7))
        return {Under::What::line, i, to};
  return {};
}

bool Diagram::pulls() const {
  return gesture_.button == 0 && gesture_.moved && (gesture_.on.what == Under::What::out || gesture_.on.what == Under::What::in);
}

void Diagram::press(const Draft& draft, ImVec2 mouse) {
  int button = 0;
  while (button < 2 && !ImGui::IsMouseDown(button)) ++button;
  gesture_ = {button, find(draft, mouse), mouse, {}, false};
  const Under& on = gesture_.on;
  if (on.box != kNoGroup) gesture_.grabbed = draft.spots[on.box];
  if (button != 2 && on.what != Under::What::ground) chosen = {on.box, on.to};
}

void Diagram::drag(Draft& draft, ImVec2 mouse) {
  if (!gesture_.moved && distance(mouse, gesture_.pressed) < px(4)) return;
  const bool begins = !std::exchange(gesture_.moved, true);
  const Under& on = gesture_.on;
  under_ = find(draft, mouse);
  if (gesture_.button == 0 && on.what == Under::What::box) {
    draft.spots[on.box] = {std::round(gesture_.grabbed.x + (mouse.x - gesture_.pressed.x) / unit()),
                           std::round(gesture_.grabbed.y + (mouse.y - gesture_.pressed.y) / unit())};
    touched_ = true;
  } else if (!pulls()) {
    const ImVec2 by = begins ? ImVec2(mouse.x - gesture_.pressed.x, mouse.y - gesture_.pressed.y) : ImGui::GetIO().MouseDelta;
    shift_.x += by.x, shift_.y += by.y;
    touched_ = true;
  }
}

void Diagram::release(Draft& draft, ImVec2 mouse) {
  const bool pulled = pulls();
  const Gesture done = std::exchange(gesture_, {});
  if (pulled) {
    const bool out = done.on.what == Under::What::out;
    const Under end = find(draft, mouse);
    if (end.what == Under::What::ground || end.what == Under::What::line) {
      if (!holds(mouse)) return;
      const Spot spot = spot_at(mouse);
      open_end_ = {done.on.box, out, {spot.x - (out ? 0 : kBoxSize.x), spot.y - kBoxSize.y / 2}};
      ImGui::OpenPopup(kOffers);
    } else if (end.box != done.on.box) {
      const std::size_t from = out ? done.on.box : end.box, to = out ? end.box : done.on.box;
      connect(draft, from, to);
      chosen = {from, to};
    }
    return;
  }
  if (done.moved) return;
  if (done.on.what == Under::What::ground) chosen = {};
  if (done.button == 1) ImGui::OpenPopup(kMenu);
}

void Diagram::draw_menu(Draft& draft) {
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(6, 6));
  if (ImGui::BeginPopup(kMenu)) {
    if (chosen.to != kNoGroup) {
      if (menu_row("Remove the line", "Delete")) remove_chosen(draft);
    } else if (chosen.box != kNoGroup) {
      if (menu_row("Duplicate")) chosen = {copy_group(draft, chosen.box)};
      if (menu_row("Remove", "Delete")) remove_chosen(draft);
    } else {
      if (menu_row("Fit", "show all boxes")) fits_ = true;
      if (menu_row("Arrange", "rearrange the boxes")) draft.spots = arranged(draft.system), fits_ = true;
    }
    ImGui::EndPopup();
  }
  ImGui::PopStyleVar();
}

// Offers the compatible kinds.
void Diagram::draw_offers(Draft& draft) {
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(6, 6));
  if (ImGui::BeginPopup(kOffers)) {
    bool any = false;
    for (const world::Kind* const offered : catalog::kinds()) {
      if (open_end_.box >= draft.spots.size()) break;
      const world::Kind& own = *draft.system.groups[open_end_.box].kind;
      if (!(open_end_.out ? fits(own, *offered) : fits(*offered, own))) continue;
      any = true;
      if (!menu_row(std::string(offered->descriptor.title), open_end_.out ? "callee" : "caller")) continue;
      const std::size_t added = add_group(draft, *offered, open_end_.spot);
      open_end_.out ? connect(draft, open_end_.box, added) : connect(draft, added, open_end_.box);
      chosen = {added};
    }
    if (!any) muted("Nothing can be connected here.");
    ImGui::EndPopup();
  }
  ImGui::PopStyleVar();
}

}  // namespace window
