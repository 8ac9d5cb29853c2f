// The ring in a simulated world, under the same commands as in the window. `./run test` runs these
// tests.
#include <gtest/gtest.h>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/simulated.h"

namespace {

using namespace std::chrono_literals;

world::System ring_of_three(const world::SettingValues& settings = {}) {
  world::System system;
  system.groups.push_back({"ring", catalog::find_kind("token-ring"), 3, {}, settings});
  system.link.delay = 1ms;
  return system;
}

void restart_first_node_while_second_holds(world::SimulatedWorld& world) {
  world.run_for(750ms);
  world.apply("crash R1");
  world.apply("restart R1");
  world.run_for(10s);
}

TEST(TokenRing, PassesTheLockInOrder) {
  world::SimulatedWorld world(ring_of_three(), /*seed=*/1);
  world.run_for(250ms);
  for (const core::NodeId holder : {1u, 2u, 3u, 1u}) {
    EXPECT_EQ(world.select({"holder"}), std::vector{holder});
    world.run_for(500ms);
  }
}

TEST(TokenRing, KeepsOneHolderDespiteDuplicatesAndARestart) {
  world::SimulatedWorld world(ring_of_three(), /*seed=*/1);
  world.apply("duplicate all 50%");
  restart_first_node_while_second_holds(world);
  EXPECT_FALSE(world.has_violation());
}

TEST(TokenRing, InvariantCatchesASecondToken) {
  world::SimulatedWorld world(ring_of_three({{"flaw.new_token_on_restart", "on"}}), /*seed=*/1);
  restart_first_node_while_second_holds(world);
  EXPECT_TRUE(world.has_violation());
}

}  // namespace
