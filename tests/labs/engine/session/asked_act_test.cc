// Which commands count as the act that a step asks for.
#include "labs/engine/session/asked_act.h"

#include <gtest/gtest.h>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/simulated.h"

namespace session {
namespace {

Act act_in_step(const std::string& text, const std::string& asked, const std::string& given) {
  const guide::Lab lab = guide::read_lab(
      "lab",
      "# Lab\n\n```system\n[[group]]\nname = \"servers\"\nkind = \"raft\"\ncount = 3\n```\n\n## "
      "Step\n\n" +
          text + "\n\n```show\ncontrol servers.heartbeat # Heartbeat\n```\n\n```do\n" + asked +
          "\n```\n",
      catalog::kind_resolver());
  world::SimulatedWorld world(lab.system, 1);
  world.run_for(std::chrono::seconds(2));
  return classify_act(lab.steps[0], world::parse_command(given), world);
}

TEST(AskedAct, IsTheSameFaultAtANodeThatTheStepNames) {
  EXPECT_EQ(act_in_step("Slow S1 down.", "slow S1 10ms", "slow 1 50ms"), Act::asked);
  EXPECT_EQ(act_in_step("Slow S1 down.", "slow S1 10ms", "slow S2 10ms"), Act::detour);
  EXPECT_EQ(act_in_step("Slow S1 down.", "slow S1 10ms", "crash S1"), Act::detour);
  EXPECT_EQ(act_in_step("", "any servers\nslow S1 10ms", "slow S2 10ms"), Act::asked);
  EXPECT_EQ(act_in_step("Slow a server down.", "slow S1 10ms", "slow S2 10ms"), Act::detour);
  EXPECT_THROW(act_in_step("", "any server\nslow S1 10ms", "heal"), guide::BadLab);
}

TEST(AskedAct, ForAPartitionCutsOffTheSameNodes) {
  EXPECT_EQ(act_in_step("Cut S1 off.", "isolate S1", "partition S2 S3 | S1"), Act::asked);
  EXPECT_EQ(act_in_step("Cut S1 off.", "isolate S1", "partition S2 | S1 S3"), Act::detour);
}

TEST(AskedAct, ForAPartitionCutsOffNoOtherServer) {
  guide::Lab lab = catalog::load_lab("raft-losing-the-leader");
  world::SimulatedWorld world(lab.system, 1);
  world.run_for(std::chrono::seconds(2));
  const auto act = [&](const std::string& given) {
    return classify_act(lab.steps[1], world::parse_command(given), world);
  };
  EXPECT_EQ(act("isolate leader follower"), Act::detour);
  EXPECT_EQ(act("partition leader | follower | rest"), Act::detour);
  EXPECT_EQ(act("partition followers | leader"), Act::asked);
  EXPECT_EQ(act("partition leader | followers clients"), Act::asked);
  EXPECT_EQ(act("isolate followers"), Act::asked);
}

TEST(AskedAct, ForACrashTakesDownNoOtherNode) {
  EXPECT_EQ(act_in_step("", "crash S1", "crash S1 S2"), Act::detour);
  EXPECT_EQ(act_in_step("", "crash S1\ncrash S2", "crash S1 S2"), Act::asked);
}

TEST(AskedAct, ForARoleIsAnyNodeThatHasIt) {
  int followers = 0, leaders = 0;
  for (const std::string crash : {"crash S1", "crash S2", "crash S3"}) {
    followers += act_in_step("", "crash follower", crash) == Act::asked;
    leaders += act_in_step("", "crash leader", crash) == Act::asked;
  }
  EXPECT_EQ(followers, 2);
  EXPECT_EQ(leaders, 1);
}

TEST(AskedAct, ForASettingIsAnyWayToNameIt) {
  const std::string asked = "set raft.pre_vote=on";
  EXPECT_EQ(act_in_step("", asked, "set servers.pre_vote=on"), Act::asked);
  EXPECT_EQ(act_in_step("", asked, "set S1 pre_vote=on"), Act::asked);
  EXPECT_EQ(act_in_step("", asked, "set servers.heartbeat=10ms"), Act::harmless);
  EXPECT_EQ(act_in_step("", asked, "set servers.check_quorum=on"), Act::detour);
  EXPECT_EQ(act_in_step("", asked, "crash S1"), Act::detour);
}

}  // namespace
}  // namespace session
