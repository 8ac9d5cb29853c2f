// Frames around frames. The boxes in a container are arranged by themselves, and the container is then
// one box of the outer diagram. A diagram without containers is the simplest case.
#pragma once
#include <optional>

#include "labs/output/diagram/arrangement.h"

namespace diagram {

inline constexpr float kContainerHeader = 28, kContainerPadding = 8;

struct NestedGraph {
  // By box: its container, which comes before it and is in no other.
  std::vector<std::optional<std::size_t>> parents;
  std::vector<Edge> edges;  // Between boxes with the same parent.
  bool has_peers = false;   // The outer edges have no direction: see rows.h.
};

struct Orientation {
  Direction outer{}, inner{};
  std::size_t rows = 1;  // Of peers.
};

class Nesting {
 public:
  // `centers`: as for an Arrangement, of the outer boxes.
  explicit Nesting(NestedGraph graph, std::vector<Point> centers = {});

  // Those that give different layouts.
  std::vector<Orientation> orientations() const;
  // A container's own size is the least that it needs.
  Point extent(const std::vector<Point>& sizes, Orientation orientation) const;
  Layout lay_out(const std::vector<Point>& sizes, Orientation orientation, Point room) const;
  // Moves an outer box, with all that is in it, and finds new ways for the outer lines.
  void move(std::size_t box, Point offset, Layout& layout) const;

 private:
  // The boxes of one container, or the outer ones.
  struct Level {
    std::optional<std::size_t> parent;
    std::vector<std::size_t> boxes{}, edges{};  // Indexes into the graph.
    Arrangement arrangement{};

    std::vector<Point> pick(const std::vector<Point>& sizes) const;
    void copy(const Layout& own, Point offset, Layout& whole) const;
  };

  Level make_level(std::optional<std::size_t> parent, std::vector<Point> centers) const;
  std::vector<Point> outer_sizes(std::vector<Point> sizes, Direction inner, float stretch) const;
  Layout lay_out_outer(const std::vector<Point>& sizes, Orientation orientation, Point room) const;
  Point outer_extent(const std::vector<Point>& sizes, Orientation orientation) const;

  NestedGraph graph_;
  Level outer_;
  std::vector<Level> inner_;
};

}  // namespace diagram
