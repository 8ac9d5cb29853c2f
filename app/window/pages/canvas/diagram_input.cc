// Mouse input on the sheet.
#include <algorithm>
#include <cmath>

#include "app/window/pages/canvas/diagnostics.h"
#include "app/window/pages/canvas/diagram.h"
#include "app/window/pages/canvas/overlay_card.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/kinds.h"

namespace window {
namespace {

constexpr const char* kMenu = "what to do";
constexpr const char* kOffers = "whom to connect";

float distance(ImVec2 a, ImVec2 b) { return std::hypot(a.x - b.x, a.y - b.y); }

}  // namespace

void Diagram::handle_mouse(Draft& draft) {
  ImGui::SetCursorScreenPos(top_left_);
  invisible_button("sheet", {greatest_.x - top_left_.x, greatest_.y - top_left_.y},
                   ImGuiButtonFlags_MouseButtonLeft | ImGuiButtonFlags_MouseButtonRight |
                       ImGuiButtonFlags_MouseButtonMiddle);
  add_test_probe("sheet", top_left_, greatest_);
  const ImVec2 mouse = ImGui::GetIO().MousePos;
  const bool hovered = ImGui::IsItemHovered(), active = ImGui::IsItemActive();
  const float wheel = ImGui::GetIO().MouseWheel;
  if (gesture_.button < 0) under_ = hovered ? hit_test(draft, mouse) : HitTarget{};
  if (hovered && wheel != 0 && gesture_.button < 0) zoom_at(mouse, std::pow(1.12f, wheel));
  if (ImGui::IsItemActivated()) on_press(draft, mouse);
  if (active && gesture_.button >= 0) on_drag(draft, mouse);
  if (!active && gesture_.button >= 0) on_release(draft, mouse);
  if (under_.what == HitTarget::Kind::out || under_.what == HitTarget::Kind::in ||
      is_dragging_line())
    ImGui::SetMouseCursor(ImGuiMouseCursor_Hand);
  if (gesture_.button < 0 && under_.what == HitTarget::Kind::out)
    tooltip("Drag to the box it should call. From a topic: to the service that subscribes.");
  if (gesture_.button < 0 && under_.place.region != core::Region::none &&
      under_.place.zone == core::Zone::any)
    tooltip(round_trips_from(under_.place.region, map_.frames));
}

Diagram::HitTarget Diagram::hit_test(const Draft& draft, ImVec2 mouse) const {
  const auto& groups = draft.system.groups;
  const float near = px(11) * std::max(0.8f, zoom_);
  for (std::size_t i = std::min(groups.size(), boxes_.size()); i-- > 0;) {
    if (boxes_[i].width() <= 0) continue;
    if (has_out_port(*groups[i].kind) && distance(mouse, port_position(i, true)) < near)
      return {HitTarget::Kind::out, i};
    if (is_callable(*groups[i].kind) && distance(mouse, port_position(i, false)) < near)
      return {HitTarget::Kind::in, i};
    if (boxes_[i].contains({mouse.x, mouse.y})) return {HitTarget::Kind::box, i};
  }
  for (const Connection& line : connections_)
    if (distance_to_route({mouse.x, mouse.y}, line.route) < px(7))
      return {HitTarget::Kind::line, line.from, line.to};
  for (const RegionMap::Chip& chip : map_.chips)
    if (chip.box.contains(screen_to_diagram(mouse)))
      return {.what = HitTarget::Kind::chip, .box = chip.group, .place = chip.zone};
  return {.place = place_at(map_.frames, screen_to_diagram(mouse))};
}

bool Diagram::is_dragging_line() const {
  return gesture_.button == 0 && gesture_.moved &&
         (gesture_.on.what == HitTarget::Kind::out || gesture_.on.what == HitTarget::Kind::in);
}

void Diagram::on_press(const Draft& draft, ImVec2 mouse) {
  int button = 0;
  while (button < 2 && !ImGui::IsMouseDown(button)) ++button;
  gesture_ = {button, hit_test(draft, mouse), mouse, {}, false};
  const HitTarget& on = gesture_.on;
  if (on.box != kNoGroup) gesture_.grabbed = draft.spots[on.box];
  if (button != 2 && on.what != HitTarget::Kind::ground) chosen = {on.box, on.to};
}

void Diagram::on_drag(Draft& draft, ImVec2 mouse) {
  if (!gesture_.moved && distance(mouse, gesture_.pressed) < px(4)) return;
  const bool begins = !std::exchange(gesture_.moved, true);
  const HitTarget& on = gesture_.on;
  under_ = hit_test(draft, mouse);
  if (is_on_stage_) return;  // The stage decides where its boxes stand.
  if (gesture_.button == 0 && on.what == HitTarget::Kind::box) {
    draft.spots[on.box] = {
        std::round(gesture_.grabbed.x + (mouse.x - gesture_.pressed.x) / pixels_per_unit()),
        std::round(gesture_.grabbed.y + (mouse.y - gesture_.pressed.y) / pixels_per_unit())};
    touched_ = true;
  } else if (!is_dragging_line() && on.what != HitTarget::Kind::chip) {
    const ImVec2 by = begins ? ImVec2(mouse.x - gesture_.pressed.x, mouse.y - gesture_.pressed.y)
                             : ImGui::GetIO().MouseDelta;
    shift_.x += by.x;
    shift_.y += by.y;
    touched_ = true;
  }
}

void Diagram::on_release(Draft& draft, ImVec2 mouse) {
  const bool pulled = is_dragging_line();
  const Gesture done = std::exchange(gesture_, {});
  if (pulled) {
    const bool out = done.on.what == HitTarget::Kind::out;
    const HitTarget end = hit_test(draft, mouse);
    if (end.what == HitTarget::Kind::ground || end.what == HitTarget::Kind::line) {
      if (!contains(mouse)) return;
      const BoxPosition spot = is_on_stage_ ? draft.spots[done.on.box] +
                                                  Point{out ? kBoxSize.x + 72 : -72, kBoxSize.y / 2}
                                            : screen_to_diagram(mouse);
      open_end_ = {done.on.box, out, {spot.x - (out ? 0 : kBoxSize.x), spot.y - kBoxSize.y / 2}};
      ImGui::OpenPopup(kOffers);
    } else if (end.box != done.on.box) {
      std::size_t from = out ? done.on.box : end.box, to = out ? end.box : done.on.box;
      if (only_attaches(*draft.system.groups[to].kind) &&
          can_connect(*draft.system.groups[to].kind, *draft.system.groups[from].kind))
        std::swap(from, to);
      connect(draft, from, to);
      chosen = {from, to};
    }
    return;
  }
  if (done.moved) return drop_into_frame(draft, done);
  if (done.on.what == HitTarget::Kind::ground) chosen = {};
  if (done.button == 1 && (!is_on_stage_ || chosen.box != kNoGroup)) ImGui::OpenPopup(kMenu);
}

void Diagram::draw_menu(Draft& draft) {
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(6, 6));
  if (ImGui::BeginPopup(kMenu)) {
    if (chosen.to != kNoGroup) {
      if (menu_row("Remove the link", "Delete")) remove_selected(draft);
    } else if (chosen.box != kNoGroup) {
      if (menu_row("Duplicate")) chosen = {copy_group(draft, chosen.box)};
      if (menu_row("Remove", "Delete")) remove_selected(draft);
    } else {
      if (menu_row("Fit", "show all boxes")) fits_ = true;
      if (menu_row("Arrange", "rearrange the boxes")) {
        draft.spots = auto_layout(draft.system);
        fits_ = true;
      }
    }
    ImGui::EndPopup();
  }
  ImGui::PopStyleVar();
}

// Offers the compatible kinds.
void Diagram::draw_connect_suggestions(Draft& draft) {
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(6, 6));
  if (ImGui::BeginPopup(kOffers)) {
    bool any = false;
    for (const world::Kind* const offered : catalog::kinds()) {
      if (open_end_.box >= draft.spots.size()) break;
      const world::Kind& source_kind = *draft.system.groups[open_end_.box].kind;
      if (!(open_end_.out ? can_connect(source_kind, *offered)
                          : can_connect(*offered, source_kind)))
        continue;
      any = true;
      if (!menu_row(std::string(offered->descriptor.title), open_end_.out ? "callee" : "caller"))
        continue;
      const std::size_t added = add_group(draft, *offered, open_end_.spot);
      open_end_.out ? connect(draft, open_end_.box, added) : connect(draft, added, open_end_.box);
      chosen = {added};
    }
    if (!any) muted_text("Nothing can be connected here.");
    ImGui::EndPopup();
  }
  ImGui::PopStyleVar();
}

}  // namespace window
