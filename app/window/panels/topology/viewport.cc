#include "app/window/panels/topology/viewport.h"

#include <algorithm>
#include <cmath>

namespace window {
namespace {

constexpr float kFar = 0.33f;  // The zoom at which a client's box shrinks to one line.

}  // namespace

Point clamp_to_window(Point middle, Point half, const Box& window, float scale) {
  // Between the title and the hint, as far as there is room for them.
  const float head = std::min(92 * scale, window.height() * 0.28f),
              foot = std::min(40 * scale, window.height() * 0.1f) + half.y;
  const float left = window.least.x + half.x + 8 * scale, top = window.least.y + head;
  return {std::clamp(middle.x, left, std::max(left, window.greatest.x - half.x - 8 * scale)),
          std::clamp(middle.y, top, std::max(top, window.greatest.y - foot))};
}

float radius_with_room_to_cut(const ClusterLayout& places, float zoom) {
  constexpr float kRoomToCut = 46, kSmallestWithName = 11;
  if (places.shortest_link == 0) return places.node_radius;
  const float radius = (places.shortest_link * zoom - kRoomToCut) / 2;
  return radius < kSmallestWithName ? places.node_radius
                                    : std::min(places.node_radius, radius / zoom);
}

float node_radius_in_pixels(const Viewport& lens) {
  return std::clamp(lens.node_radius * lens.camera.zoom, 4.5f * lens.scale, 60 * lens.scale);
}

Point box_half_size(const NodeSite& site, const Viewport& lens) {
  if (site.shape != SiteShape::free) return site.room * lens.camera.zoom;
  const float k = std::clamp(lens.camera.zoom / lens.scale, 0.62f, 1.0f) * lens.scale;
  // When zoomed out, a box would overlap the ring next to it, so it drops its second line and then
  // some width.
  const bool far = lens.camera.zoom < kFar * lens.scale;
  return {std::min(74 * std::max(k, 0.85f * lens.scale),
                   std::max(34 * lens.scale, 165 * lens.camera.zoom)),
          far ? 13 * lens.scale : std::max(29 * k, 23 * lens.scale)};
}

float distance_to_rim(const NodeSite& site, const Viewport& lens, Point direction) {
  const float more = 2 * lens.scale;
  if (site.node == core::kNobody && !site.box) return node_radius_in_pixels(lens) * 1.5f + more;
  if (!site.box) return node_radius_in_pixels(lens) + more;
  const Point half = box_half_size(site, lens);
  const float x = std::abs(direction.x), y = std::abs(direction.y);
  return std::min(x > 0 ? half.x / x : 1e9f, y > 0 ? half.y / y : 1e9f) + more;
}

static Point rim_toward(const NodeSite& site, Point target, const Viewport& lens) {
  const Point center = lens.camera.to_screen(site.at), way = normalized(target - center);
  return center + way * distance_to_rim(site, lens, way);
}

Route link_route(const ClusterLayout& places, const NodeSite& a, const NodeSite& b,
                 const Viewport& lens) {
  if (const FrameLine* const line = places.line_between(a.frame, b.frame))
    return lens.camera.on_screen(line->from == a.frame ? line->route : line->route.reversed());
  const Point from = lens.camera.to_screen(a.at), to = lens.camera.to_screen(b.at);
  return {rim_toward(a, to, lens), rim_toward(b, from, lens)};
}

float header_height(const Box& window, float scale, bool crowd) {
  // In a short window, the nodes take priority over the text.
  return std::min((crowd ? 76 : 100) * scale, window.height() * 0.26f);
}

Box room_for_frames(const Box& window, float scale) {
  const bool is_low = window.height() < kHintFrom * scale;
  return {window.least + Point{14, is_low ? 44.0f : 50.0f} * scale,
          window.greatest - Point{16, is_low ? 26.0f : 32.0f} * scale};
}

Camera fitted_camera(const ClusterLayout& places, const Box& window, float scale,
                     bool with_insides) {
  const Box bounds = places.bounds();
  if (places.is_system()) {
    const Box room = room_for_frames(window, scale);
    // Rounding may add a pixel to a layout that fits.
    const float zoom = std::clamp(std::min((room.width() + 3 * scale) / bounds.width(),
                                           (room.height() + 3 * scale) / bounds.height()),
                                  0.03f * scale, scale);
    const Point at = room.center() - bounds.center() * zoom;
    return {zoom, {std::round(at.x), std::round(at.y)}};
  }
  bool boxes_left = false;
  for (const NodeSite& site : places.sites)
    boxes_left = boxes_left || (site.box && site.at.x < bounds.least.x + kNodeRadius + 1);
  const bool crowd = places.sites.size() > 30;
  // Labels surround the nodes at any zoom: title and legend above, hints below, squares at the
  // sides.
  const float sides = crowd ? 20 : with_insides ? 122 : 56;
  const float left = (boxes_left ? 62 : sides) * scale, right = sides * scale;
  const float below = crowd ? 36 : window.height() >= kHintFrom * scale ? 54 : 44;
  const float top = header_height(window, scale, crowd),
              bottom = std::min(below * scale, window.height() * 0.14f);
  const float width = std::max(60.0f, window.width() - left - right),
              height = std::max(60.0f, window.height() - top - bottom);
  Camera camera;
  camera.zoom = std::min({width / bounds.width(), height / bounds.height(), 1.25f * scale});
  Point middle{window.least.x + left + width / 2, window.least.y + top + height / 2};
  // Small circles have no labels at their sides, so they can use that room themselves.
  const float small_zoom = std::min({(window.width() - 2 * 52 * scale) / bounds.width(),
                                     height / bounds.height(), 20 * scale / kNodeRadius});
  if (small_zoom > camera.zoom) {
    camera.zoom = small_zoom;
    middle.x = window.center().x;
  }
  camera.at = middle - bounds.center() * camera.zoom;
  return camera;
}

}  // namespace window
