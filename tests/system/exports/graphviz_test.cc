// Our short layered layout is about as good as Graphviz's: its lines cross at most twice more.
#include <gtest/gtest.h>

#include <regex>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/catalog/templates.h"
#include "labs/output/diagram/system_graph.h"
#include "tests/labs/output/diagram/random_graph.h"
#include "tests/labs/systems/random_system.h"
#include "tests/support/program.h"

namespace diagram {
namespace {

void expect_as_good_as_dot(std::size_t boxes, const std::vector<Edge>& edges,
                           const std::string& name) {
  constexpr std::size_t kSlack = 2;
  const std::size_t ours =
      count_crossings(Arrangement(boxes, edges)
                          .lay_out(std::vector(boxes, Point{150, 90}), Direction::rightward, {})
                          .routes);
  if (ours <= kSlack) return;
  std::string text = "digraph {\n";
  for (const Edge& edge : edges)
    text += std::to_string(edge.from) + " -> " + std::to_string(edge.to) + "\n";
  const program::Folder folder;
  const std::string log =
      program::run({"dot", "-v", "-Tplain", folder.file("a.dot", text + "}\n")}).err;
  std::smatch found;
  ASSERT_TRUE(std::regex_search(log, found, std::regex("mincross [^\n]*: (\\d+) crossings")))
      << log;
  EXPECT_LE(ours, std::stoul(found[1]) + kSlack) << name;
}

TEST(Graphviz, HasNoFewerCrossingsInLabsTemplatesAndRandomSystems) {
  if (program::run({"dot", "-V"}).code != 0) GTEST_SKIP() << "graphviz is not installed";
  const auto compare = [](const world::System& system, const std::string& name) {
    const SystemGraph graph = graph_of(system);
    expect_as_good_as_dot(graph.frames.size(), graph.edges, name);
  };
  for (const auto& file : catalog::lab_files())
    compare(catalog::load_lab(std::string(file.name)).system, std::string(file.name));
  for (const catalog::Template& item : catalog::templates())
    compare(catalog::system_from_template(item), std::string(item.name));
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    compare(systems::parse(systems::RandomSystem(seed).text), "system " + std::to_string(seed));
    const RandomGraph graph(seed);  // Random systems are nearly trees.
    expect_as_good_as_dot(graph.sizes.size(), graph.edges, "graph " + std::to_string(seed));
  }
}

}  // namespace
}  // namespace diagram
