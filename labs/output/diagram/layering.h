// The first half of a layered drawing (Sugiyama, Tagawa and Toda, 1981; Gansner and others, 1993): it
// puts the boxes of a graph into layers, so that edges lead from earlier layers to later ones, and
// orders each layer so that few edges cross. It does not depend on the sizes of the boxes.
#pragma once
#include <cstddef>
#include <vector>

namespace diagram {

struct Edge {
  std::size_t from = 0, to = 0;  // They differ.
  friend bool operator==(const Edge&, const Edge&) = default;
};

// The first vertices are the boxes. The others are lanes: an edge has one in each layer that it
// passes, so that it runs through no box.
struct Layering {
  std::vector<std::vector<std::size_t>> layers;  // The vertices of each, in order.
  // By edge: its vertices, from the earlier layer to the later. An edge that closes a cycle runs the
  // other way.
  std::vector<std::vector<std::size_t>> chains;
  std::vector<std::vector<std::size_t>> before, after;  // By vertex: its neighbors.
  std::size_t crossings = 0;
};

// The same graph always gives the same result.
Layering make_layering(std::size_t boxes, const std::vector<Edge>& edges);

}  // namespace diagram
