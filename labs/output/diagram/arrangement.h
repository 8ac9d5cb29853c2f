// Where the boxes of a diagram stand, and where its lines run. It is a pure function of the graph,
// the sizes of the boxes and the positions that a person has given them, so the canvas, the stage and
// exports show the same picture. No box covers another, and no line runs through a box.
#pragma once
#include <vector>

#include "labs/output/diagram/geometry.h"
#include "labs/output/diagram/layering.h"

namespace diagram {

enum class Direction { rightward, downward };

// Every line is at least this long, so that it can be cut by hand.
inline constexpr float kMinLineLength = 48;

struct Layout {
  std::vector<Box> boxes;
  std::vector<Route> routes;  // By edge.

  Box bounds() const;
  void transpose();  // Swaps the two axes.
};

class Arrangement {
 public:
  Arrangement() = default;
  // `centers`: where a person has put the boxes. They keep their places relative to each other, and
  // the direction is then ignored. Empty: the boxes stand in layers.
  Arrangement(std::size_t boxes, std::vector<Edge> edges, std::vector<Point> centers = {});

  // The least room that boxes of these sizes need.
  Point extent(const std::vector<Point>& sizes, Direction direction) const;
  // Spreads out as far as the room allows and as looks good.
  Layout lay_out(const std::vector<Point>& sizes, Direction direction, Point room) const;
  // The lines between boxes that stand anywhere.
  Layout connect(std::vector<Box> boxes) const;

  const std::vector<Edge>& edges() const { return edges_; }

 private:
  std::vector<Box> spread_centers(const std::vector<Point>& sizes, Point room) const;

  std::vector<Edge> edges_;
  std::vector<Point> centers_;
  Layering layering_;
};

}  // namespace diagram
