// Containers hold their boxes, and no line runs through a box that it does not lie in.
#include "labs/output/diagram/nesting.h"

#include <gtest/gtest.h>

#include "labs/output/diagram/routes.h"
#include "tests/labs/output/diagram/random_graph.h"

namespace diagram {
namespace {

// Each container holds a random graph. Peers are all joined, and other containers form a tree.
struct RandomNesting {
  RandomNesting(std::uint64_t seed, bool has_peers) {
    const std::size_t containers = 1 + seed % 6;
    graph.has_peers = has_peers;
    graph.parents.resize(containers);
    sizes.assign(containers, {150, 0});
    for (std::size_t container = 0; container < containers; ++container) {
      for (std::size_t other = 0; other < container; ++other)
        if (has_peers || other == container / 3) graph.edges.push_back({other, container});
      const RandomGraph content(seed * 10 + container);
      for (const Edge& edge : content.edges)
        graph.edges.push_back({sizes.size() + edge.from, sizes.size() + edge.to});
      sizes.insert(sizes.end(), content.sizes.begin(), content.sizes.end());
      graph.parents.resize(sizes.size(), container);
    }
  }

  void expect_nested(const Layout& layout) const {
    for (std::size_t i = 0; i < sizes.size(); ++i)
      for (std::size_t j = 0; j < i; ++j) {
        const Box &box = layout.boxes[i], &other = layout.boxes[j];
        if (graph.parents[i] != j) EXPECT_FALSE(overlap(box, other));
        else EXPECT_TRUE(other.contains(box.least) && other.contains(box.greatest));
      }
    for (std::size_t i = 0; i < graph.edges.size(); ++i) {
      const Route& route = layout.routes[i];
      EXPECT_GE(route.length(), kMinLineLength - 0.01f);
      EXPECT_TRUE(grown(layout.boxes[graph.edges[i].from], 1).contains(route.a));
      EXPECT_TRUE(grown(layout.boxes[graph.edges[i].to], 1).contains(route.b));
      for (std::size_t box = 0; box < sizes.size(); ++box) {
        bool enters = false;
        route.for_each_leg(
            [&](Point a, Point b) { enters |= enters_box(a, b, grown(layout.boxes[box], -1)); });
        EXPECT_EQ(enters, graph.parents[graph.edges[i].from] == box);
      }
    }
  }

  NestedGraph graph;
  std::vector<Point> sizes;
};

TEST(Nesting, RandomGraphsAreClearInEveryOrientationAndFitTheRoomThatTheyAskFor) {
  for (std::uint64_t seed = 1; seed <= 36; ++seed) {
    SCOPED_TRACE(seed);
    const RandomNesting random(seed, seed / 6 % 2 == 0);
    const Nesting nesting(random.graph);
    for (const Orientation orientation : nesting.orientations()) {
      const Point room = nesting.extent(random.sizes, orientation) * (seed > 18 ? 1.4f : 1.0f);
      const Layout layout = nesting.lay_out(random.sizes, orientation, room);
      random.expect_nested(layout);
      EXPECT_LE(layout.bounds().width(), room.x + 2);
      EXPECT_LE(layout.bounds().height(), room.y + 2);
    }
  }
}

TEST(Nesting, AContainerTakesItsBoxesAndLinesAlong) {
  const RandomNesting random(2, true);
  const Nesting nesting(random.graph);
  Layout layout = nesting.lay_out(random.sizes, {}, {});
  const Box before = layout.boxes[1];
  nesting.move(1, {0, 3000}, layout);
  EXPECT_EQ(layout.boxes[1].least.y, before.least.y + 3000);
  random.expect_nested(layout);
}

}  // namespace
}  // namespace diagram
