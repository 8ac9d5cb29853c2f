// Byzantine replicas: one liar breaks Raft (lies_test.cc) but not PBFT; two liars of four do break
// it.
#include <gtest/gtest.h>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/simulated.h"
#include "mechanisms/core/codec.h"
#include "tests/labs/engine/world/tally_log.h"

namespace {

using namespace std::chrono_literals;
using record::EventKind;

world::System pbft_system(std::size_t replicas) {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back({"replicas", catalog::find_kind("pbft"), replicas, {}, {}});
  system.groups.push_back({"clients",
                           catalog::find_kind("users"),
                           2,
                           {"replicas"},
                           {{"rate", "0"},
                            {"sessions", "2"},
                            {"think", "20ms"},
                            {"keys.count", "10"},
                            {"mix.reads", "0.5"},
                            {"deadline", "5s"}}});
  system.link.delay = 1ms;
  return system;
}

struct Outcome {
  bool violated = false;
  std::size_t served = 0;  // In the last second.
};
Outcome with_liars(std::size_t replicas, const std::vector<std::string>& lies,
                   std::uint64_t seed = 1) {
  world::SimulatedWorld world(pbft_system(replicas), seed);
  world.run_for(200ms);
  for (const auto& lie : lies) world.apply(lie);
  world.run_for(1s);
  tally::Log log;
  world.add_listener(&log);
  world.run_for(1s);
  return {world.has_violation(), log.count(EventKind::complete, "ok")};
}

TEST(PbftLies, OneLiarOfFourBreaksNothingWhateverItDoes) {
  for (const char* who : {"1", "3"})
    for (const char* how : {"silent", "equivocate", "forge", "replay"}) {
      const Outcome outcome = with_liars(4, {std::string("lie ") + who + " " + how});
      EXPECT_FALSE(outcome.violated) << who << " " << how;
      EXPECT_GT(outcome.served, 20u) << who << " " << how;
    }
}

TEST(PbftLies, TwoLiarsOfFourBreakIt) {
  EXPECT_TRUE(with_liars(4, {"lie 1 2 equivocate"}).violated);
}

TEST(PbftLies, FiveReplicasSurviveOneFailureAsFourDoAndSevenSurviveTwo) {
  EXPECT_GT(with_liars(5, {"lie 1 silent"}).served, 20u);
  EXPECT_EQ(with_liars(5, {"lie 1 2 silent"}).served, 0u);
  const Outcome seven = with_liars(7, {"lie 1 2 equivocate"});
  EXPECT_FALSE(seven.violated);
  EXPECT_GT(seven.served, 20u);
}

}  // namespace
