#include "labs/guide/command_rules.h"

#include <gtest/gtest.h>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/simulated.h"

namespace {

struct ChallengeRules : testing::Test {
  bool covers(const std::string& rule, const std::string& command) const {
    return guide::rules_cover_all({rule}, world::parse_command(command), world);
  }
  bool touches(const std::string& rule, const std::string& command) const {
    return guide::rules_cover_any({rule}, world::parse_command(command), world);
  }

  // The groups are `servers` of kind raft, and `clients`.
  world::SimulatedWorld world{catalog::load_lab("raft-log-replication").system, 1};
};

TEST_F(ChallengeRules, EverySpellingOfASettingIsTheSame) {
  for (const char* rule : {"set", "set servers", "set servers.", "set raft.heartbeat",
                           "set servers heartbeat", "set heartbeat=70ms"})
    for (const char* command : {"set servers.heartbeat=70ms", "set servers heartbeat=0.07s",
                                "set S2 heartbeat=70ms", "set heartbeat=70ms"}) {
      EXPECT_TRUE(covers(rule, command)) << rule << ", " << command;
      EXPECT_TRUE(touches(rule, command)) << rule << ", " << command;
    }
}

TEST_F(ChallengeRules, OtherNodesSettingsAndValuesAreNot) {
  for (const char* rule : {"crash", "set clients", "set clients.", "set servers.heart",
                           "set S1 heartbeat", "set heartbeat=80ms"}) {
    EXPECT_FALSE(covers(rule, "set S2 heartbeat=70ms")) << rule;
    EXPECT_FALSE(touches(rule, "set S2 heartbeat=70ms")) << rule;
  }
}

TEST_F(ChallengeRules, ACommandThatGoesBeyondARuleTouchesItButIsNotCovered) {
  EXPECT_FALSE(covers("crash S1 S2", "crash servers"));
  EXPECT_TRUE(touches("crash S1 S2", "crash servers"));
  EXPECT_TRUE(covers("crash servers", "crash 1..2"));
  EXPECT_TRUE(covers("send servers transfer", "send S1 transfer S2"));
  EXPECT_FALSE(covers("send servers transfer", "send S1 campaign"));
  EXPECT_TRUE(touches("partition", "bridge"));
}

}  // namespace
