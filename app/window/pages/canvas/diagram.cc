#include "app/window/pages/canvas/diagram.h"

#include <algorithm>
#include <cmath>

#include "app/window/widgets/widgets.h"

namespace window {
namespace {

// Fitting never zooms in beyond the last.
constexpr float kMinZoom = 0.4f, kGreatestZoom = 2, kFitted = 1.1f;
constexpr float kMargin = 32;

}  // namespace

void Diagram::draw(Draft& draft, const std::vector<Diagnostic>& troubles,
                   const std::vector<BoxSummary>& facts, float covered) {
  const ImVec2 least = region_min(), greatest = region_max();
  const bool resized = greatest.x - least.x != greatest_.x - top_left_.x ||
                       greatest.y - least.y != greatest_.y - top_left_.y;
  if (std::exchange(is_on_stage_, false)) fits_ = true;
  top_left_ = least;
  greatest_ = greatest;
  drop_stale_state(draft);
  if (gesture_.button < 0) map_.lay_out(draft);  // Or the frames would flee from a dragged box.
  if (std::exchange(fits_, false) || (resized && !touched_)) fit_to_view(draft, covered);
  update_routes(draft);
  handle_mouse(draft);
  update_routes(draft);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.PushClipRect(top_left_, greatest_, true);
  paint_background(list);
  paint_regions(list);
  for (const RegionMap::Chip& chip : map_.chips) paint_chip(list, draft, chip);
  paint_connections(list, draft, troubles);
  paint_boxes(list, draft, troubles, facts);
  list.PopClipRect();
  draw_menu(draft);
  draw_connect_suggestions(draft);
}

// An undo may have removed the selected or dragged item.
void Diagram::drop_stale_state(const Draft& draft) {
  const std::size_t count = draft.spots.size();
  const auto gone = [&](std::size_t box) { return box != kNoGroup && box >= count; };
  const bool no_line = chosen.to != kNoGroup && !gone(chosen.to) && !gone(chosen.box) &&
                       !is_connected(draft.system, chosen.box, chosen.to);
  if (gone(chosen.box) || gone(chosen.to) || no_line) chosen = {};
  if (gone(gesture_.on.box) || gone(gesture_.on.to)) gesture_ = {};
  if (gone(under_.box) || gone(under_.to)) under_ = {};
  std::erase_if(map_.chips, [&](const RegionMap::Chip& chip) { return gone(chip.group); });
  if (gone(open_end_.box)) open_end_ = {};
}

// While no box has been moved, the lines run as on the stage.
void Diagram::update_routes(const Draft& draft) {
  std::vector<std::vector<std::size_t>> callees;
  for (std::size_t i = 0; i < draft.spots.size(); ++i)
    callees.push_back(callees_of(draft.system, i));
  std::vector<Box> boxes;
  for (const BoxPosition spot : draft.spots) boxes.push_back({spot, spot + kBoxSize});
  if (callees != routed_callees_ || draft.spots != routed_spots_) {
    if (callees != routed_callees_) arrangement_ = arrange_boxes(draft.system);
    routed_callees_ = std::move(callees);
    routed_spots_ = draft.spots;
    const diagram::Layout layout = default_layout(arrangement_, boxes.size());
    const bool is_default = std::ranges::equal(layout.boxes, draft.spots, {}, &Box::least);
    routes_ = is_default ? layout.routes : arrangement_.connect(boxes).routes;
  }
  boxes_.clear();
  for (const Box& box : boxes) boxes_.push_back(camera().on_screen(box));
  is_running_.assign(boxes_.size(), false);
  connections_.clear();
  for (std::size_t i = 0; i < routes_.size(); ++i) {
    const auto [from, to] = arrangement_.edges()[i];
    connections_.push_back({from, to, camera().on_screen(routes_[i])});
  }
}

void Diagram::fit_to_view(const Draft& draft, float covered) {
  const float wide = greatest_.x - top_left_.x, tall = greatest_.y - top_left_.y - covered;
  if (draft.spots.empty()) {
    zoom_ = 1;
    shift_ = {wide / 2, tall / 2};
    return;
  }
  BoxPosition first = draft.spots.front(), last = first;
  for (const BoxPosition& box_position : draft.spots) {
    first = {std::min(first.x, box_position.x), std::min(first.y, box_position.y)};
    last = {std::max(last.x, box_position.x), std::max(last.y, box_position.y)};
  }
  last = {last.x + kBoxSize.x, last.y + kBoxSize.y};
  for (const PlaceFrame& frame : map_.frames) {
    first.x = std::min(first.x, frame.box.least.x);
    last = box_around(last, frame.box.greatest).greatest;
  }
  const float scale = ui().scale, margin = px(kMargin);
  zoom_ = std::clamp(
      std::min((wide - 2 * margin) / (last.x - first.x), (tall - 2 * margin) / (last.y - first.y)) /
          scale,
      0.55f, kFitted);
  shift_ = {std::floor((wide - (last.x + first.x) * pixels_per_unit()) / 2),
            std::floor((tall - (last.y + first.y) * pixels_per_unit()) / 2)};
  // If it does not fit, align it to the left.
  shift_.x = std::max(shift_.x, std::min(margin, wide / 4) - first.x * pixels_per_unit());
}

void Diagram::zoom_at(ImVec2 mouse, float factor) {
  const BoxPosition below = screen_to_diagram(mouse);
  zoom_ = std::clamp(zoom_ * factor, kMinZoom, kGreatestZoom);
  shift_ = {mouse.x - top_left_.x - below.x * pixels_per_unit(),
            mouse.y - top_left_.y - below.y * pixels_per_unit()};
  touched_ = true;
}

bool Diagram::remove_selected(Draft& draft) {
  drop_stale_state(draft);
  if (chosen.box == kNoGroup) return false;
  if (chosen.to != kNoGroup) disconnect(draft, chosen.box, chosen.to);
  else remove_group(draft, chosen.box);
  chosen = {};
  under_ = {};
  gesture_ = {};
  return true;
}

bool Diagram::contains(ImVec2 at) const {
  return at.x >= top_left_.x && at.x < greatest_.x && at.y >= top_left_.y && at.y < greatest_.y;
}

BoxPosition Diagram::screen_to_diagram(ImVec2 at) const {
  return {(at.x - top_left_.x - shift_.x) / pixels_per_unit(),
          (at.y - top_left_.y - shift_.y) / pixels_per_unit()};
}

ImVec2 Diagram::to_screen(BoxPosition spot) const {
  return {top_left_.x + shift_.x + spot.x * pixels_per_unit(),
          top_left_.y + shift_.y + spot.y * pixels_per_unit()};
}

ImVec2 Diagram::port_position(std::size_t which, bool out) const {
  const Box& box = boxes_[which];
  return {out ? box.greatest.x : box.least.x, box.center().y};
}

}  // namespace window
