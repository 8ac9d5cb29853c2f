// Where the canvas puts boxes that the person has not placed.
#include <algorithm>
#include <cmath>

#include "app/window/pages/canvas/draft.h"
#include "labs/output/diagram/arrangement.h"

namespace window {
namespace {

constexpr float kBetweenColumns = 72, kBetweenRows = 30;

}  // namespace

diagram::Arrangement arrange_boxes(const world::System& system) {
  std::vector<diagram::Edge> edges;
  for (std::size_t from = 0; from < system.groups.size(); ++from)
    for (const std::size_t to : callees_of(system, from))
      if (to != from) edges.push_back({from, to});
  return {system.groups.size(), std::move(edges)};
}

diagram::Layout default_layout(const diagram::Arrangement& arrangement, std::size_t boxes) {
  constexpr auto kDirection = diagram::Direction::rightward;
  const std::vector<Point> sizes(boxes, kBoxSize);
  const Point least = arrangement.extent(sizes, kDirection);
  const float gaps = std::round((least.x - kBoxSize.x) / (kBoxSize.x + diagram::kMinLineLength));
  return arrangement.lay_out(
      sizes, kDirection,
      {least.x + gaps * (kBetweenColumns - diagram::kMinLineLength), least.y * 1.4f});
}

std::vector<BoxPosition> auto_layout(const world::System& system) {
  std::vector<BoxPosition> spots;
  for (const Box& box : default_layout(arrange_boxes(system), system.groups.size()).boxes)
    spots.push_back(box.least);
  return spots;
}

BoxPosition free_position(const std::vector<BoxPosition>& taken, BoxPosition wanted) {
  const auto covers = [&](const BoxPosition& box_position) {
    return std::abs(box_position.x - wanted.x) < kBoxSize.x + 12 &&
           std::abs(box_position.y - wanted.y) < kBoxSize.y + 12;
  };
  for (std::size_t i = 0; i <= taken.size(); ++i) {
    const auto other = std::find_if(taken.begin(), taken.end(), covers);
    if (other == taken.end()) break;
    wanted.y = other->y + kBoxSize.y + kBetweenRows;
  }
  return wanted;
}

}  // namespace window
