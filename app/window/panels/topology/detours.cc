#include "app/window/panels/topology/detours.h"

#include <limits>
#include <utility>

namespace window {

Box grown(const Box& box, float margin) {
  return {box.least - Point{margin, margin}, box.greatest + Point{margin, margin}};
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

}  // namespace window
