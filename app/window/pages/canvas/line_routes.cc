#include "app/window/pages/canvas/line_routes.h"

#include <algorithm>
#include <cmath>
#include <limits>

namespace window {
namespace {

float length_between(BoxPosition a, BoxPosition b) { return std::hypot(a.x - b.x, a.y - b.y); }

BoxPosition point_along(BoxPosition a, BoxPosition b, float share) {
  return {a.x + (b.x - a.x) * share, a.y + (b.y - a.y) * share};
}

// Whether the segment enters the box, grown by `margin` on each side (Liang and Barsky, 1984).
bool enters_box(BoxPosition a, BoxPosition b, BoxPosition box, float margin) {
  float enters = 0, leaves = 1;
  const auto clip = [&](float start, float way, float low, float high) {
    if (way == 0) return start > low && start < high;
    enters = std::max(enters, std::min((low - start) / way, (high - start) / way));
    leaves = std::min(leaves, std::max((low - start) / way, (high - start) / way));
    return enters < leaves;
  };
  return clip(a.x, b.x - a.x, box.x - margin, box.x + kBoxSize.x + margin) &&
         clip(a.y, b.y - a.y, box.y - margin, box.y + kBoxSize.y + margin);
}

bool is_clear(BoxPosition a, BoxPosition b, const std::vector<BoxPosition>& boxes, float margin) {
  return std::ranges::none_of(boxes,
                              [&](BoxPosition box) { return enters_box(a, b, box, margin); });
}

// Dijkstra's algorithm over the corners of the grown boxes. Empty if there is no way.
LinePoints shortest_way(BoxPosition from, BoxPosition to, const std::vector<BoxPosition>& boxes,
                        float margin) {
  LinePoints corners{from, to};
  for (const BoxPosition box : boxes)
    for (const float x : {box.x - margin, box.x + kBoxSize.x + margin})
      for (const float y : {box.y - margin, box.y + kBoxSize.y + margin}) corners.push_back({x, y});
  constexpr float kUnreached = std::numeric_limits<float>::infinity();
  // A step is worth a small detour, so that a line has few bends.
  constexpr float kCostOfBend = 10;
  std::vector<float> open(corners.size(), kUnreached), length = open;
  std::vector<std::size_t> before(corners.size());
  open[0] = length[0] = 0;
  for (std::size_t at = 0; at != 1;
       at = static_cast<std::size_t>(std::ranges::min_element(open) - open.begin())) {
    if (std::exchange(open[at], kUnreached) == kUnreached) return {};
    for (std::size_t next = 1; next < corners.size(); ++next) {
      const float through = length[at] + length_between(corners[at], corners[next]) + kCostOfBend;
      if (through >= length[next] || !is_clear(corners[at], corners[next], boxes, margin - 1))
        continue;
      open[next] = length[next] = through;
      before[next] = at;
    }
  }
  LinePoints way{to};
  for (std::size_t at = 1; at != 0; at = before[at]) way.insert(way.begin(), corners[before[at]]);
  return way;
}

LinePoints with_round_corners(const LinePoints& way, float radius) {
  constexpr int kParts = 6;
  LinePoints rounded{way.front()};
  for (std::size_t i = 1; i + 1 < way.size(); ++i) {
    const auto toward = [&](BoxPosition other) {
      const float length = std::max(1.0f, length_between(way[i], other));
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
    const float length = length_between(line[i - 1], line[i]);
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
      touches = enters_box(curve[i - 1], curve[i], boxes[box], box == from || box == to ? -1 : 6);
  // Boxes that stand close together leave less room, and those that overlap leave none.
  for (const float margin : {14.0f, 5.0f}) {
    if (!touches) break;
    LinePoints way = shortest_way({out.x + margin, out.y}, {in.x - margin, in.y}, boxes, margin);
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
