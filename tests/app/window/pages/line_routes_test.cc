// Lines on the canvas never run through a box.
#include "app/window/pages/canvas/line_routes.h"

#include <gtest/gtest.h>

#include "mechanisms/core/rng.h"

namespace window {
namespace {

bool runs_through_a_box(const LinePoints& line, const std::vector<BoxPosition>& boxes) {
  for (const BoxPosition point : line)
    for (const BoxPosition box : boxes)
      if (point.x > box.x + 1 && point.x < box.x + kBoxSize.x - 1 && point.y > box.y + 1 &&
          point.y < box.y + kBoxSize.y - 1)
        return true;
  return false;
}

TEST(LineRoutes, AvoidEveryBoxInRandomLayouts) {
  core::Rng rng(1);
  int detours = 0;
  for (int layout = 0; layout < 20; ++layout) {
    std::vector<BoxPosition> boxes;
    while (boxes.size() < 8)
      boxes.push_back(free_position(
          boxes, {static_cast<float>(rng.below(900)), static_cast<float>(rng.below(400))}));
    for (std::size_t to = 1; to < boxes.size(); ++to) {
      const LinePoints line = route_line(boxes, 0, to);
      EXPECT_FALSE(runs_through_a_box(line, boxes)) << layout << " to " << to;
      EXPECT_EQ(line.back(), (BoxPosition{boxes[to].x, boxes[to].y + kBoxSize.y / 2}));
      detours += runs_through_a_box(gentle_curve(line.front(), line.back()), boxes);
    }
  }
  EXPECT_GT(detours, 50);
}

}  // namespace
}  // namespace window
