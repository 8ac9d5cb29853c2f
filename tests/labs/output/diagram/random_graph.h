// Graphs shaped like systems: a tree of calls, with a few shared callees and a rare cycle.
#pragma once
#include <algorithm>

#include "labs/output/diagram/arrangement.h"
#include "mechanisms/core/rng.h"

namespace diagram {

struct RandomGraph {
  explicit RandomGraph(std::uint64_t seed) {
    core::Rng rng(seed);
    const std::size_t count = 2 + rng.below(15);
    for (std::size_t box = 0; box < count; ++box) {
      sizes.push_back(
          {static_cast<float>(80 + rng.below(300)), static_cast<float>(28 + rng.below(170))});
      if (box > 0) edges.push_back({rng.below(box), box});
    }
    for (std::size_t more = rng.below(count / 2 + 1); more > 0; --more) {
      Edge edge{rng.below(count), rng.below(count)};
      if (edge.from > edge.to && rng.chance(0.9)) std::swap(edge.from, edge.to);
      if (edge.from != edge.to && std::ranges::count(edges, edge) == 0) edges.push_back(edge);
    }
  }

  std::vector<Point> sizes;
  std::vector<Edge> edges;
};

// From the lines as they are drawn, so that it shares nothing with the layout's own count.
inline std::size_t count_crossings(const std::vector<Route>& routes) {
  const auto side = [](Point a, Point b, Point c) {
    return static_cast<double>(b.x - a.x) * (c.y - a.y) >
           static_cast<double>(b.y - a.y) * (c.x - a.x);
  };
  std::size_t count = 0;
  for (std::size_t i = 0; i < routes.size(); ++i)
    for (std::size_t j = i + 1; j < routes.size(); ++j)
      routes[i].for_each_leg([&](Point a, Point b) {
        routes[j].for_each_leg([&](Point c, Point d) {
          count += side(a, b, c) != side(a, b, d) && side(c, d, a) != side(c, d, b);
        });
      });
  return count;
}

}  // namespace diagram
