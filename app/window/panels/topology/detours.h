// The shortest way around boxes, from corner to corner (Lozano-Perez and Wesley, 1979).
#pragma once
#include "app/window/panels/topology/geometry.h"

namespace window {

Box grown(const Box& box, float margin);
// Touching its edge does not count.
bool enters_box(Point a, Point b, const Box& box);
// Its points, with both ends. Empty if there is no way.
std::vector<Point> shortest_way(Point from, Point to, const std::vector<Box>& obstacles);

}  // namespace window
