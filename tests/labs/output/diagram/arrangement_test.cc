// No box covers another, and no line runs through a box, whatever the graph.
#include <gtest/gtest.h>

#include "labs/engine/catalog/templates.h"
#include "labs/output/diagram/routes.h"
#include "labs/output/diagram/system_graph.h"
#include "labs/output/exports/svg.h"
#include "tests/labs/output/diagram/random_graph.h"

namespace diagram {
namespace {

void expect_clear(const Layout& layout, const std::vector<Edge>& edges) {
  for (std::size_t i = 0; i < layout.boxes.size(); ++i)
    for (std::size_t j = 0; j < i; ++j) EXPECT_FALSE(overlap(layout.boxes[i], layout.boxes[j]));
  ASSERT_EQ(layout.routes.size(), edges.size());
  for (std::size_t i = 0; i < edges.size(); ++i) {
    const Route& route = layout.routes[i];
    EXPECT_GE(route.length(), kMinLineLength - 0.01f);
    EXPECT_TRUE(grown(layout.boxes[edges[i].from], 1).contains(route.a));
    EXPECT_TRUE(grown(layout.boxes[edges[i].to], 1).contains(route.b));
    for (const Box& box : layout.boxes)
      route.for_each_leg([&](Point a, Point b) { EXPECT_FALSE(enters_box(a, b, grown(box, -1))); });
  }
}

TEST(Arrangement, RandomGraphsAreClearInBothDirectionsAndFitTheRoomThatTheyAskFor) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed)
    for (const Direction direction : {Direction::rightward, Direction::downward})
      for (const float spare : {1.0f, 1.5f}) {
        SCOPED_TRACE(seed);
        const RandomGraph graph(seed);
        const Arrangement arrangement(graph.sizes.size(), graph.edges);
        const Point room = arrangement.extent(graph.sizes, direction) * spare;
        const Layout layout = arrangement.lay_out(graph.sizes, direction, room);
        expect_clear(layout, graph.edges);
        EXPECT_LE(layout.bounds().width(), room.x + 2);
        EXPECT_LE(layout.bounds().height(), room.y + 2);
      }
}

TEST(Arrangement, TheLinesOfATreeDoNotCross) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    RandomGraph graph(seed);
    graph.edges.resize(graph.sizes.size() - 1);
    const Arrangement arrangement(graph.sizes.size(), graph.edges);
    EXPECT_EQ(count_crossings(arrangement.lay_out(graph.sizes, Direction::rightward, {}).routes),
              0u)
        << seed;
  }
}

TEST(Arrangement, BoxesThatAPersonHasPlacedKeepTheirOrderAndStayClear) {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    SCOPED_TRACE(seed);
    const RandomGraph graph(seed);
    std::vector<Point> centers;
    for (std::size_t i = 0; i < graph.sizes.size(); ++i)
      centers.push_back({static_cast<float>(i * 7 % 5 * 250), static_cast<float>(i / 5 * 110)});
    const Layout layout = Arrangement(centers.size(), graph.edges, centers)
                              .lay_out(graph.sizes, Direction::rightward, {1200, 600});
    expect_clear(layout, graph.edges);
    for (std::size_t i = 1; i < centers.size(); ++i)
      EXPECT_EQ(centers[i].x > centers[0].x,
                layout.boxes[i].center().x > layout.boxes[0].center().x + 1);
  }
}

TEST(SystemPicture, NamesEachGroupOfEveryTemplateButNoCompanion) {
  for (const catalog::Template& item : catalog::templates()) {
    const world::System system = catalog::system_from_template(item);
    exports::SvgPainter svg("The system");
    const std::string text =
        svg.to_document(paint_system(svg, system, {}, exports::kPictureWidth), true);
    for (const world::Group& group : system.groups)
      EXPECT_EQ(text.find(">" + group.name + "<") != std::string::npos,
                group.owner.empty() && !group.kind->descriptor.is_sidecar)
          << item.name << ": " << group.name;
  }
}

}  // namespace
}  // namespace diagram
