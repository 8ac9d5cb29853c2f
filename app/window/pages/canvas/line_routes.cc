#include "app/window/pages/canvas/line_routes.h"

#include <algorithm>
#include <cmath>

#include "app/window/panels/topology/detours.h"

namespace window {
namespace {

BoxPosition point_along(BoxPosition a, BoxPosition b, float share) {
  return {a.x + (b.x - a.x) * share, a.y + (b.y - a.y) * share};
}

Box outline(BoxPosition box, float margin) { return grown({box, box + kBoxSize}, margin); }

LinePoints with_round_corners(const LinePoints& way, float radius) {
  constexpr int kParts = 6;
  LinePoints rounded{way.front()};
  for (std::size_t i = 1; i + 1 < way.size(); ++i) {
    const auto toward = [&](BoxPosition other) {
      const float length = std::max(1.0f, distance(way[i], other));
      return point_along(way[i], other, std::min(0.5f, radius / length));
    };
    const BoxPosition in = toward(way[i - 1]), out = toward(way[i + 1]);
    for (int part = 0; part <= kParts; ++part) {
      const float t = static_cast<float>(part) / kParts;
      rounded.push_back(point_along(point_along(in, way[i], t), point_along(way[i], out, t), t));
    }
  }
  rounded.push_back(way.back());
  return rounded;
}

// So that dashes have the same length everywhere, and the middle point is in the middle.
LinePoints evenly_spaced(const LinePoints& line) {
  constexpr float kSpacing = 4;
  LinePoints points{line.front()};
  float next = kSpacing;  // From the start of the current segment.
  for (std::size_t i = 1; i < line.size(); ++i) {
    const float length = distance(line[i - 1], line[i]);
    for (; next < length; next += kSpacing)
      points.push_back(point_along(line[i - 1], line[i], next / length));
    next -= length;
  }
  points.push_back(line.back());
  return points;
}

}  // namespace

LinePoints gentle_curve(BoxPosition from, BoxPosition to) {
  constexpr int kParts = 28;
  const float bend = std::max(36.0f, std::abs(to.x - from.x) / 2);
  LinePoints points;
  for (int i = 0; i <= kParts; ++i) {
    const float t = static_cast<float>(i) / kParts, s = 1 - t;
    const float a = s * s * s, b = 3 * s * s * t, c = 3 * s * t * t, d = t * t * t;
    points.push_back({a * from.x + b * (from.x + bend) + c * (to.x - bend) + d * to.x,
                      (a + b) * from.y + (c + d) * to.y});
  }
  return points;
}

LinePoints route_line(const std::vector<BoxPosition>& boxes, std::size_t from, std::size_t to) {
  const BoxPosition out{boxes[from].x + kBoxSize.x, boxes[from].y + kBoxSize.y / 2},
      in{boxes[to].x, boxes[to].y + kBoxSize.y / 2};
  const LinePoints curve = gentle_curve(out, in);
  bool touches = false;
  for (std::size_t box = 0; box < boxes.size(); ++box)
    for (std::size_t i = 1; i < curve.size() && !touches; ++i)
      touches = enters_box(curve[i - 1], curve[i],
                           outline(boxes[box], box == from || box == to ? -1 : 6));
  // Boxes that stand close together leave less room, and those that overlap leave none.
  for (const float margin : {14.0f, 5.0f}) {
    if (!touches) break;
    std::vector<Box> obstacles;
    for (const BoxPosition box : boxes) obstacles.push_back(outline(box, margin));
    LinePoints way = shortest_way({out.x + margin, out.y}, {in.x - margin, in.y}, obstacles);
    if (way.empty()) continue;
    way.insert(way.begin(), out);
    way.push_back(in);
    return evenly_spaced(with_round_corners(way, margin));
  }
  return evenly_spaced(curve);
}

const LinePoints& LineRoutes::between(const std::vector<BoxPosition>& boxes, std::size_t from,
                                      std::size_t to) {
  if (boxes != boxes_) {
    boxes_ = boxes;
    routes_.clear();
  }
  LinePoints& route = routes_[{from, to}];
  if (route.empty()) route = route_line(boxes, from, to);
  return route;
}

}  // namespace window
