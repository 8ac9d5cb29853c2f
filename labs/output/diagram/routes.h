// Lines between boxes that stand anywhere, as when a person has moved them.
#pragma once
#include <vector>

#include "labs/output/diagram/geometry.h"

namespace diagram {

// Touching its edge does not count.
bool enters_box(Point a, Point b, const Box& box);
// The shortest way around boxes, from corner to corner (Lozano-Perez and Wesley, 1979), with both of
// its ends. Empty if there is no way.
std::vector<Point> shortest_way(Point from, Point to, const std::vector<Box>& obstacles);

// `way` has both of its ends.
Route with_round_corners(const std::vector<Point>& way, float radius);
// An S that leaves and arrives horizontally.
Route gentle_curve(Point from, Point to);
// From the right edge of one box to the left edge of another. It is a gentle curve if that touches no
// box, and otherwise takes the shortest way around them.
Route route_between(const std::vector<Box>& boxes, std::size_t from, std::size_t to);

}  // namespace diagram
