#include "labs/output/diagram/routes.h"

#include <limits>

namespace diagram {
namespace {

Point point_along(Point a, Point b, float share) { return a + (b - a) * share; }

}  // namespace

Route with_round_corners(const std::vector<Point>& way, float radius) {
  constexpr int kParts = 6;
  Route rounded{way.front(), way.back()};
  for (std::size_t i = 1; i + 1 < way.size(); ++i) {
    const auto toward = [&](Point other) {
      const float far = std::max(1.0f, distance(way[i], other));
      return point_along(way[i], other, std::min(0.5f, radius / far));
    };
    const Point in = toward(way[i - 1]), out = toward(way[i + 1]);
    for (int part = 0; part <= kParts; ++part) {
      const float t = static_cast<float>(part) / kParts;
      rounded.corners.push_back(
          point_along(point_along(in, way[i], t), point_along(way[i], out, t), t));
    }
  }
  return rounded;
}

// Liang and Barsky, 1984.
bool enters_box(Point a, Point b, const Box& box) {
  float enters = 0, leaves = 1;
  const auto clip = [&](float start, float way, float low, float high) {
    if (way == 0) return start > low && start < high;
    enters = std::max(enters, std::min((low - start) / way, (high - start) / way));
    leaves = std::min(leaves, std::max((low - start) / way, (high - start) / way));
    return enters < leaves;
  };
  return clip(a.x, b.x - a.x, box.least.x, box.greatest.x) &&
         clip(a.y, b.y - a.y, box.least.y, box.greatest.y);
}

// A* over the corners.
std::vector<Point> shortest_way(Point from, Point to, const std::vector<Box>& obstacles) {
  std::vector<Point> corners{from, to};
  for (const Box& box : obstacles)
    for (const float x : {box.least.x, box.greatest.x})
      for (const float y : {box.least.y, box.greatest.y}) corners.push_back({x, y});
  const auto is_blocked = [&](Point a, Point b) {
    return std::ranges::any_of(obstacles,
                               [&](const Box& box) { return enters_box(a, b, grown(box, -1)); });
  };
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
      const float through = length[at] + distance(corners[at], corners[next]) + kCostOfBend;
      if (through >= length[next] || is_blocked(corners[at], corners[next])) continue;
      length[next] = through;
      open[next] = through + distance(corners[next], to);
      before[next] = at;
    }
  }
  std::vector<Point> way{to};
  for (std::size_t at = 1; at != 0; at = before[at]) way.insert(way.begin(), corners[before[at]]);
  return way;
}

Route gentle_curve(Point from, Point to) {
  constexpr int kParts = 20;
  Route curve{from, to};
  if (to.x > from.x && std::abs(to.y - from.y) < 0.5f) return curve;
  const float bend = to.x > from.x ? (to.x - from.x) / 2 : std::max(36.0f, (from.x - to.x) / 2);
  for (int i = 1; i < kParts; ++i) {
    const float t = static_cast<float>(i) / kParts, s = 1 - t;
    const float a = s * s * s, b = 3 * s * s * t, c = 3 * s * t * t, d = t * t * t;
    curve.corners.push_back({a * from.x + b * (from.x + bend) + c * (to.x - bend) + d * to.x,
                             (a + b) * from.y + (c + d) * to.y});
  }
  return curve;
}

Route route_between(const std::vector<Box>& boxes, std::size_t from, std::size_t to) {
  const Point out{boxes[from].greatest.x, boxes[from].center().y};
  const Point in{boxes[to].least.x, boxes[to].center().y};
  const Route curve = gentle_curve(out, in);
  bool touches = false;
  for (std::size_t box = 0; box < boxes.size(); ++box)
    curve.for_each_leg([&](Point a, Point b) {
      touches = touches || enters_box(a, b, grown(boxes[box], box == from || box == to ? -1 : 6));
    });
  if (!touches) return curve;
  // Boxes that stand close together leave less room, and those that overlap leave none.
  for (const float margin : {14.0f, 5.0f}) {
    std::vector<Box> obstacles;
    for (const Box& box : boxes) obstacles.push_back(grown(box, margin));
    std::vector<Point> way =
        shortest_way({out.x + margin, out.y}, {in.x - margin, in.y}, obstacles);
    if (way.empty()) continue;
    way.insert(way.begin(), out);
    way.push_back(in);
    return with_round_corners(way, margin);
  }
  return curve;
}

}  // namespace diagram
