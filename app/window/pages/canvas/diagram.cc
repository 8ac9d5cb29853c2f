#include "app/window/pages/canvas/diagram.h"

#include <algorithm>
#include <cmath>

#include "app/window/widgets/widgets.h"

namespace window {
namespace {

constexpr float kLeastZoom = 0.4f, kGreatestZoom = 2, kFitted = 1.1f;  // Fitting never zooms in beyond the last.
constexpr float kMargin = 32;

}  // namespace

void Diagram::draw(Draft& draft, const std::vector<Trouble>& troubles, const std::vector<Fact>& facts, float covered) {
  const ImVec2 least = region_least(), greatest = region_greatest();
  const bool resized = greatest.x - least.x != greatest_.x - least_.x || greatest.y - least.y != greatest_.y - least_.y;
  least_ = least, greatest_ = greatest;
  keep_sane(draft);
  if (std::exchange(fits_, false) || (resized && !touched_)) fit_now(draft, covered);
  handle(draft);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.PushClipRect(least_, greatest_, true);
  paint_ground(list);
  paint_lines(list, draft, troubles);
  for (std::size_t i = 0; i < draft.spots.size(); ++i) {
    const bool trouble = std::any_of(troubles.begin(), troubles.end(), [&](const Trouble& one) { return one.to == i; });
    paint_box(list, draft, i, trouble, i < facts.size() ? facts[i] : Fact{});
  }
  if (pulls()) paint_pulled(list, draft);
  list.PopClipRect();
  draw_menu(draft);
  draw_offers(draft);
}

// An undo may have removed the selected or dragged item.
void Diagram::keep_sane(const Draft& draft) {
  const std::size_t count = draft.spots.size();
  const auto gone = [&](std::size_t box) { return box != kNoGroup && box >= count; };
  const bool no_line =
      chosen.to != kNoGroup && !gone(chosen.to) && !gone(chosen.box) && !is_connected(draft.system, chosen.box, chosen.to);
  if (gone(chosen.box) || gone(chosen.to) || no_line) chosen = {};
  if (gone(gesture_.on.box) || gone(gesture_.on.to)) gesture_ = {};
  if (gone(under_.box) || gone(under_.to)) under_ = {};
  if (gone(open_end_.box)) open_end_ = {};
}

void Diagram::fit_now(const Draft& draft, float covered) {
  const float wide = greatest_.x - least_.x, tall = greatest_.y - least_.y - covered;
  if (draft.spots.empty()) {
    zoom_ = 1, shift_ = {wide / 2, tall / 2};
    return;
  }
  Spot first = draft.spots.front(), last = first;
  for (const Spot& one : draft.spots) {
    first = {std::min(first.x, one.x), std::min(first.y, one.y)};
    last = {std::max(last.x, one.x), std::max(last.y, one.y)};
  }
  last = {last.x + kBoxSize.x, last.y + kBoxSize.y};
  const float scale = look().scale, margin = px(kMargin);
  zoom_ = std::clamp(std::min((wide - 2 * margin) / (last.x - first.x), (tall - 2 * margin) / (last.y - first.y)) / scale, 0.55f,
                     kFitted);
  shift_ = {std::floor((wide - (last.x + first.x) * unit()) / 2), std::floor((tall - (last.y + first.y) * unit()) / 2)};
  // If it does not fit, align it to the left.
  shift_.x = std::max(shift_.x, std::min(margin, wide / 4) - first.x * unit());
}

void Diagram::zoom_at(ImVec2 mouse, float factor) {
  const Spot below = spot_at(mouse);
  zoom_ = std::clamp(zoom_ * factor, kLeastZoom, kGreatestZoom);
  shift_ = {mouse.x - least_.x - below.x * unit(), mouse.y - least_.y - below.y * unit()};
  touched_ = true;
}

bool Diagram::remove_chosen(Draft& draft) {
  keep_sane(draft);
  if (chosen.box == kNoGroup) return false;
  if (chosen.to != kNoGroup) disconnect(draft, chosen.box, chosen.to);
  else remove_group(draft, chosen.box);
  chosen = {}, under_ = {}, gesture_ = {};
  return true;
}

bool Diagram::holds(ImVec2 at) const { return at.x >= least_.x && at.x < greatest_.x && at.y >= least_.y && at.y < greatest_.y; }

Spot Diagram::spot_at(ImVec2 at) const { return {(at.x - least_.x - shift_.x) / unit(), (at.y - least_.y - shift_.y) / unit()}; }

ImVec2 Diagram::place_of(Spot spot) const {
  return {least_.x + shift_.x + spot.x * unit(), least_.y + shift_.y + spot.y * unit()};
}

ImVec2 Diagram::port(const Draft& draft, std::size_t which, bool out) const {
  const Spot& spot = draft.spots[which];
  return place_of({spot.x + (out ? kBoxSize.x : 0), spot.y + kBoxSize.y / 2});
}

std::vector<ImVec2> curve(ImVec2 from, ImVec2 to, float unit) {
  constexpr int kParts = 28;
  const float bend = std::max(36 * unit, std::abs(to.x - from.x) / 2);
  std::vector<ImVec2> points;
  for (int i = 0; i <= kParts; ++i) {
    const float t = static_cast<float>(i) / kParts, s = 1 - t;
    const float a = s * s * s, b = 3 * s * s * t, c = 3 * s * t * t, d = t * t * t;
    points.push_back({a * from.x + b * (from.x + bend) + c * (to.x - bend) + d * to.x, (a + b) * from.y + (c + d) * to.y});
  }
  return points;
}

}  // namespace window
