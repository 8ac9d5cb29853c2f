#include "labs/engine/world/node_selection.h"
#include "tests/labs/systems/random_system.h"

namespace world::node_names_tests {
namespace {

using systems::group;

std::string names_in(const World& world) {
  std::string names;
  for (const record::NodeInfo& node : world.nodes()) names += node.name + " ";
  return names;
}

TEST(NodeNames, AClusterHasInitialsAndItsCompanionDoesNot) {
  const systems::SystemRun run(group("replicas", "replica", 2) +
                                   group("monitor", "monitor", 1, "to = [\"replicas\"]") +
                                   group("clients", "users", 1, "to = [\"replicas\"]"),
                               1);
  EXPECT_EQ(names_in(run.world), "R1 R2 monitor-1 C1 ");
}

TEST(NodeNames, ASystemSpellsThemOutAndCommandsMayAbbreviateThem) {
  systems::SystemRun run(group("users", "users", 1, "to = [\"api\"]") +
                             group("api", "service", 2, "to = [\"archive\"]") +
                             group("archive", "raft", 3),
                         1);
  EXPECT_EQ(names_in(run.world), "users-1 api-1 api-2 archive-1 archive-2 archive-3 ");
  EXPECT_EQ(find_named_node(run.world.nodes(), "A3")->name, "archive-3");
  EXPECT_EQ(find_named_node(run.world.nodes(), "A1"), nullptr) << "it fits two nodes";
  EXPECT_NO_THROW(run.apply("crash A3"));
  EXPECT_THROW(run.apply("crash A1"), BadCommand);
}

}  // namespace
}  // namespace world::node_names_tests
