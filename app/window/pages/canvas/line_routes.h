// Where the lines between boxes run. A line is a gentle curve if that touches no box. Otherwise it
// takes the shortest way around them.
#pragma once
#include <map>
#include <vector>

#include "app/window/pages/canvas/draft.h"

namespace window {

using LinePoints = std::vector<BoxPosition>;

// It leaves and arrives horizontally.
LinePoints gentle_curve(BoxPosition from, BoxPosition to);
// From the right edge of one box to the left edge of another.
LinePoints route_line(const std::vector<BoxPosition>& boxes, std::size_t from, std::size_t to);

// Keeps the routes until a box moves.
class LineRoutes {
 public:
  const LinePoints& between(const std::vector<BoxPosition>& boxes, std::size_t from,
                            std::size_t to);

 private:
  std::vector<BoxPosition> boxes_;
  std::map<std::pair<std::size_t, std::size_t>, LinePoints> routes_;
};

}  // namespace window
