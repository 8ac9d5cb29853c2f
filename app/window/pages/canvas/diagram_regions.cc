// The regions on the sheet: their frames, dropping boxes and nodes into them, and their menu.
#include "app/window/pages/canvas/diagram.h"
#include "app/window/pages/canvas/overlay_card.h"
#include "app/window/widgets/widgets.h"

namespace window {

// No region unless a box or a node is being dragged over a frame.
core::Location Diagram::drop_target(const Gesture& gesture) const {
  const bool carries =
      gesture.on.what == HitTarget::Kind::box || gesture.on.what == HitTarget::Kind::chip;
  if (!carries || gesture.button != 0 || !gesture.moved) return {};
  return place_at(map_.frames, screen_to_diagram(ImGui::GetMousePos()));
}

void Diagram::drop_into_frame(Draft& draft, const Gesture& done) const {
  const core::Location to = drop_target(done);
  if (to.region == core::Region::none) return;
  draft.spots[done.on.box] = done.grabbed;
  if (done.on.what == HitTarget::Kind::chip) move_one_node(draft, done.on.box, done.on.place, to);
  else place_group(draft, done.on.box, to, ImGui::GetIO().KeyShift);
}

void Diagram::paint_regions(ImDrawList& list) const {
  paint_frames(list, map_.frames, camera(), drop_target(gesture_));
  const PlaceFrame* left = nullptr;
  for (const PlaceFrame& frame : map_.frames) {
    if (!frame.is_region()) continue;
    if (left != nullptr && left->box.least.y == frame.box.least.y) {
      const ImVec2 from = to_screen(BoxPosition{left->box.greatest.x, frame.box.center().y});
      const ImVec2 to = to_screen(BoxPosition{frame.box.least.x, frame.box.center().y});
      list.AddLine(from, to, theme().strong_line);
      paint_label(list, {(from.x + to.x) / 2, from.y + px(3)},
                  round_trip_text(left->place, frame.place), theme().muted, ui().fonts.small,
                  to.x - from.x, 0.5f);
    }
    left = &frame;
  }
  if (left == nullptr) return;
  paint_label(list, to_screen(BoxPosition{map_.frames[0].box.least.x, left->box.greatest.y + 8}),
              "drag a box or a node into a frame \u00b7 with Shift, a box spreads there",
              theme().faint, ui().fonts.small, greatest_.x - top_left_.x);
}

void Diagram::paint_chip(ImDrawList& list, const Draft& draft, const RegionMap::Chip& chip) const {
  Point moved;
  if (gesture_.button == 0 && gesture_.on.box == chip.group && gesture_.on.place == chip.zone)
    moved = screen_to_diagram(ImGui::GetMousePos()) - screen_to_diagram(gesture_.pressed);
  const ImVec2 least = to_screen(chip.box.least + moved),
               greatest = to_screen(chip.box.greatest + moved);
  list.AddRectFilled(least, greatest, theme().raised, px(5));
  if (chosen == SelectedItem{chip.group}) list.AddRect(least, greatest, theme().accent, px(5));
  const std::string& name = draft.system.groups[chip.group].name;
  paint_label(list, {(least.x + greatest.x) / 2, least.y + 4 * pixels_per_unit()},
              (chip.count > 1 ? std::to_string(chip.count) + " " : "") + name, theme().text,
              ui().fonts.small, greatest.x - least.x - px(4), 0.5f);
  add_test_probe("placed:" + name + ":" + core::location_text(chip.zone), least, greatest);
}

void Diagram::draw_regions_menu(Draft& draft) {
  if (button("Regions", {}, "Add or remove regions, to drag boxes into"))
    ImGui::OpenPopup("regions");
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(6, 6));
  if (ImGui::BeginPopup("regions")) {
    for (std::size_t i = 1; i < names(core::Region{}).size(); ++i) {
      const auto region = static_cast<core::Region>(i);
      const std::string verb = map_.regions.contains(region) ? "Remove " : "Add ";
      if (!menu_row(verb + std::string(core::title_of(region)), std::string(core::name_of(region))))
        continue;
      if (map_.regions.erase(region) > 0) remove_region(draft, region);
      else map_.regions.insert(region);
      fits_ = true;
    }
    ImGui::EndPopup();
  }
  ImGui::PopStyleVar();
}

}  // namespace window
