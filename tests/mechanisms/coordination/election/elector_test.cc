// The bully and ring algorithms: their message costs against the closed forms, their guarantees,
// and their known bugs. The papers: Garcia-Molina, Elections in a Distributed Computing System
// (1982); Chang and Roberts, An Improved Algorithm for Decentralized Extrema-Finding in Circular
// Configurations of Processes (1979).
#include <gtest/gtest.h>

#include "tests/mechanisms/coordination/election/group.h"

namespace election {
namespace {

Settings with(Algorithm algorithm) {
  Settings settings;
  settings.algorithm = algorithm;
  return settings;
}
// A settled group that starts no more elections by itself.
double messages_of_one_election(Group<Elector>& g, core::NodeId beginner) {
  g.run_for(2s + 10ms);  // Between two heartbeats, which would reveal the result early.
  const double before = g.total(kMessages);
  g.tell(beginner, "elect");
  g.run_for(2s);
  return g.total(kMessages) - before;
}

class EveryAlgorithm : public testing::TestWithParam<Algorithm> {};
INSTANTIATE_TEST_SUITE_P(Each, EveryAlgorithm, testing::Values(Algorithm::bully, Algorithm::ring),
                         [](const auto& param) { return std::string(core::name_of(param.param)); });

// Garcia-Molina, Assertion 2: once failures stop, there is a coordinator that all live nodes
// follow. Chang and Roberts: only the highest number comes back to its sender.
TEST_P(EveryAlgorithm, TheHighestLeadsAndWhenItDiesTheNext) {
  Group<Elector> g(6, with(GetParam()));
  g.run_for(1s);
  EXPECT_EQ(g.leaders(), std::vector<core::NodeId>{6u});
  EXPECT_EQ(g.with_role("follower"), 5u);
  g.crash(6);
  g.crash(5);
  g.run_for(2s);
  EXPECT_EQ(g.leaders(), std::vector<core::NodeId>{4u});
  g.restart(5);
  g.run_for(1s);
  EXPECT_EQ(g.leaders(), std::vector<core::NodeId>{5u}) << "the bully";
  EXPECT_EQ(g.broken(), "");
}

// Garcia-Molina, Assertion 1 (at most one coordinator) holds only if communication never fails.
TEST_P(EveryAlgorithm, AGroupThatWasSplitHasTwoLeadersAndThenOne) {
  Group<Elector> g(5, with(GetParam()));
  g.run_for(1s);
  g.cut_off(5);
  g.run_for(2s);
  EXPECT_EQ(g.leaders(), (std::vector<core::NodeId>{4u, 5u}));
  g.heal();
  g.run_for(1s);
  EXPECT_EQ(g.leaders(), std::vector<core::NodeId>{5u});
  EXPECT_EQ(g.with_role("follower"), 4u);
  EXPECT_EQ(g.broken(), "");
}

// A flapping node causes an election each time, unless the others keep their current leader.
TEST_P(EveryAlgorithm, AStickyLeaderIsKept) {
  for (const bool sticky : {false, true}) {
    Settings settings = with(GetParam());
    settings.sticky = sticky;
    Group<Elector> g(5, settings);
    g.run_for(1s);
    g.crash(5);
    g.run_for(1s);
    const double won = g.total(kWon);
    for (int i = 0; i < 10; ++i) {
      g.restart(5);
      g.run_for(1s);
      EXPECT_EQ(g.leaders(), std::vector<core::NodeId>{sticky ? 4u : 5u});
      g.crash(5);
      g.run_for(1s);
    }
    EXPECT_EQ(g.total(kWon) - won, sticky ? 0 : 20);
  }
}

// Garcia-Molina's bully algorithm: if the lowest node starts, each node challenges all higher ones,
// which answer and challenge in turn.
TEST(BullyElection, StartingAtTheLowestTakesNearlyNSquaredMessages) {
  for (const std::size_t n : {4u, 8u, 16u}) {
    Group<Elector> g(n, with(Algorithm::bully));
    // n(n-1)/2 challenges and as many answers. The leader is alive, and announces that to each of
    // its n-1 challengers.
    EXPECT_EQ(messages_of_one_election(g, 1), static_cast<double>(n * n - 1));
  }
}
TEST(BullyElection, StartingAtTheHighestTakesOneMessagePerNode) {
  Group<Elector> g(16, with(Algorithm::bully));
  EXPECT_EQ(messages_of_one_election(g, 16), 15);
}

// When the leader dies, all nodes notice at about the same time. If the highest has a head start,
// the others need not challenge.
TEST(BullyElection, AHeadStartForTheHighestCuresTheStorm) {
  const auto messages = [](core::Duration head_start) {
    Settings settings = with(Algorithm::bully);
    settings.head_start = head_start;
    Group<Elector> g(16, settings);
    g.run_for(1s);
    const double before = g.total(kMessages);
    g.crash(16);
    g.run_for(2s);
    EXPECT_EQ(g.leaders(), std::vector<core::NodeId>{15u});
    return g.total(kMessages) - before;
  };
  EXPECT_GT(messages(0ms), 200);
  EXPECT_LT(messages(60ms), 32)
      << "one question to the dead, and the result to 14 others and the dead";
}

// Chang and Roberts's message counts: if all start together, n(n+1)/2 messages at worst, 2n-1 at
// best, n H(n) on average, plus n to announce.
double messages_of_ring(std::size_t n, std::uint32_t order) {
  Settings settings = with(Algorithm::ring);
  settings.ring_order = order;
  Group<Elector> g(n, settings);
  g.run_for(500ms);
  EXPECT_EQ(g.leaders().size(), 1u);
  return g.total(kMessages);
}
TEST(RingElection, AscendingNumbersAreTheBestOrder) {
  for (const std::size_t n : {4u, 16u})
    EXPECT_EQ(messages_of_ring(n, 0), static_cast<double>(2 * n - 1 + n));
}
TEST(RingElection, TheWorstOrderTakesHalfTheSquare) {
  double most = 0;
  // There are six orders.
  for (std::uint32_t order = 1; order <= 40; ++order)
    most = std::max(most, messages_of_ring(4, order));
  EXPECT_EQ(most, 4 * 5 / 2 + 4);
}
TEST(RingElection, ARandomOrderTakesNLogNMessagesOnAverage) {
  for (const std::size_t n : {8u, 24u}) {
    double harmonic = 0, sum = 0;
    for (std::size_t i = 1; i <= n; ++i) harmonic += 1.0 / static_cast<double>(i);
    const int orders = 100;
    for (std::uint32_t order = 1; order <= orders; ++order)
      sum += messages_of_ring(n, order) / orders;
    const double expected = static_cast<double>(n) * (harmonic + 1);
    EXPECT_NEAR(sum, expected, expected * 0.1) << n;
  }
}

// Messages take 1 ms here. In a ring, the highest number needs one round to come back, and the
// result nearly another.
TEST(RingElection, ThereIsALeaderAfterOneRoundAndAllKnowItAfterTwo) {
  Group<Elector> g(10, with(Algorithm::ring));
  g.run_for(10ms - 500us);
  EXPECT_TRUE(g.leaders().empty());
  g.run_for(1ms);
  EXPECT_EQ(g.leaders(), std::vector<core::NodeId>{10u});
  g.run_for(9ms);
  EXPECT_EQ(g.with_role("follower"), 9u);
}
// At any group size, the highest live node waits for an answer from the dead one above it, and then
// announces itself.
TEST(BullyElection, ThereIsALeaderOneTimeoutAfterTheHighestWasAsked) {
  for (const std::size_t n : {4u, 16u}) {
    Group<Elector> g(n, with(Algorithm::bully));
    g.run_for(1s + 10ms);
    g.crash(static_cast<core::NodeId>(n));
    g.tell(1, "elect");
    g.run_for(1ms + Settings{}.answer_timeout - 500us);
    EXPECT_TRUE(g.leaders().empty());
    g.run_for(2ms);
    EXPECT_EQ(g.leaders(), std::vector<core::NodeId>{static_cast<core::NodeId>(n - 1)});
    EXPECT_EQ(g.with_role("follower"), n - 2);
  }
}

TEST(ElectorFlaws, FollowingAnyNodeIsCaught) {
  for (const bool on : {false, true}) {
    Settings settings;
    settings.flaws.follow_any_leader = on;
    Group<Elector> g(4, settings);
    g.run_for(1s);
    g.post(g.packet(2, 3, Victory{core::NodeId(2)}), 0ms);  // It was cut off, so its view is stale.
    g.run_for(1s);
    EXPECT_EQ(g.broken(), on ? "node 3 follows node 2, which is below it" : "");
  }
}

// The second answers, and dies before it knows that it is the highest.
TEST(ElectorFlaws, WaitingForEverLeavesTheGroupWithoutALeader) {
  for (const bool on : {false, true}) {
    Settings settings;
    settings.flaws.wait_forever = on;
    Group<Elector> g(3, settings);
    g.run_for(1s);
    g.crash(3);
    g.tell(1, "elect");
    g.run_for(10ms);
    g.crash(2);
    g.run_for(5s);
    EXPECT_EQ(g.leaders().empty(), on);
  }
}

TEST_P(EveryAlgorithm, NonsenseIsIgnored) {
  Group<Elector> g(3, with(GetParam()));
  g.run_for(1s);
  const auto tell = [&](core::NodeId from, const auto& message) {
    g.post(g.packet(from, 1, message), 0ms);
  };
  for (const core::NodeId from : {0u, 1u, 99u}) {
    tell(from, Heartbeat{});
    tell(from, Challenge{});
    tell(from, Answer{});
    tell(from, Victory{core::NodeId(99)});
    tell(from, Candidate{1, core::NodeId(99), 1});
    tell(from, Elected{1, core::NodeId(99), 2});
    tell(from, RingAck{1});
  }
  tell(2, Victory{core::NodeId(99)});
  tell(2, Candidate{1, core::NodeId(0), 3});
  tell(2, Elected{1, core::NodeId(99), 4});
  g.run_for(1s);
  EXPECT_EQ(g.leaders(), std::vector<core::NodeId>{3u});
}

}  // namespace
}  // namespace election
