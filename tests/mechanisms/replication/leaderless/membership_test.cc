// Nodes that join and leave while others work (Dynamo, sections 4.8 and 4.9).
#include <gtest/gtest.h>

#include "tests/mechanisms/replication/leaderless/cluster.h"

namespace leaderless {
namespace {

using Texts = std::set<std::string>;

Settings with_members(std::uint32_t members, std::uint32_t n = 3, std::uint32_t points = 64) {
  Settings settings;
  settings.members = members;
  settings.n = n;
  settings.r = settings.w = (n + 1) / 2;
  settings.virtual_nodes = points;
  return settings;
}

std::string key_of(int i) { return "k" + std::to_string(i); }

void fill(Cluster& cluster, int keys) {
  for (int i = 0; i < keys; ++i) {
    cluster.ask(1 + static_cast<core::NodeId>(i) % 4,
                {0, Function::put, key_of(i), "v" + std::to_string(i), {}, 0, 0, 0});
    if (i % 10 == 0) cluster.run_for(1ms);
  }
  cluster.run_for(1s);
}

// Each key is stored on exactly its N ring nodes, with the value that was written.
void expect_all_at_home(const Cluster& cluster, int keys) {
  for (int i = 0; i < keys; ++i) {
    const auto owners = cluster.owners(key_of(i));
    for (const core::NodeId id : cluster.ids) {
      const Texts expected = contains_node(owners, id) ? Texts{"v" + std::to_string(i)} : Texts{};
      ASSERT_EQ(cluster.values(id, key_of(i)), expected) << key_of(i) << " at " << id;
    }
  }
}

TEST(Section4_8, AStandbyNodeStoresNothingAndForwardsRequests) {
  Cluster cluster(6, with_members(5));
  fill(cluster, 50);
  EXPECT_EQ(cluster[6].member_state(), MemberState::out);
  EXPECT_EQ(cluster[6].keys().size(), 0u);
  EXPECT_EQ(cluster.put(6, "a", "b").status, Status::ok);
  EXPECT_EQ(Cluster::texts(cluster.get(6, "a")), Texts{"b"});
  EXPECT_EQ(cluster.sampled(6, kCoordinatedWrites), 0);
}

TEST(Section4_8, GossipInformsNodesThatMissedAChange) {
  Cluster cluster(6, with_members(5));
  cluster.isolate(2);
  cluster.tell(6, "join");
  cluster.run_for(300ms);
  EXPECT_FALSE(cluster[2].ring().has(6));
  cluster.heal();
  cluster.run_for(20s);
  for (const core::NodeId id : cluster.ids) {
    EXPECT_TRUE(cluster[id].ring().has(6)) << id;
    EXPECT_EQ(cluster[id].ring(), cluster[1].ring()) << id;
  }
  EXPECT_EQ(cluster[6].member_state(), MemberState::in);
}

TEST(Section4_8, TheHistoryIsOnDiskAndANodesLatestChangeWins) {
  Cluster cluster(6, with_members(5));
  for (const char* words : {"join", "leave", "join"}) {
    cluster.tell(6, words);
    cluster.run_for(10s);
  }
  for (const core::NodeId id : cluster.ids) cluster.crash(id);
  for (const core::NodeId id : cluster.ids) cluster.restart(id);
  for (const core::NodeId id : cluster.ids) EXPECT_TRUE(cluster[id].ring().has(6)) << id;
}

TEST(Section4_8, InvalidChangesAreRejectedWithAReason) {
  Cluster cluster(4, with_members(3));
  EXPECT_EQ(cluster.try_tell(1, "join"), "1 is in already");
  EXPECT_EQ(cluster.try_tell(4, "leave"), "4 is out already");
  EXPECT_EQ(cluster.try_tell(1, "leave"),
            "each key is stored on 3 nodes, but only 2 others are on the ring");
  EXPECT_EQ(cluster.try_tell(1, "go"), "expected one of: repair, handoff, join, leave");
}

// 4.9, and Karger et al.: a node that comes or goes moves only its own share.
TEST(Section4_9, AJoiningNodeGetsAboutItsShareOfTheKeysAndNoOtherNodeGetsAny) {
  constexpr int kKeys = 1200;
  for (const std::uint32_t n : {1u, 3u}) {
    Cluster cluster(8, with_members(7, n));
    fill(cluster, kKeys);
    cluster.tell(8, "join");
    cluster.run_for(20s);
    expect_all_at_home(cluster, kKeys);
    const double share = static_cast<double>(cluster[8].keys().size()) / kKeys;
    EXPECT_NEAR(share, n / 8.0, 0.25 * n / 8) << n;
    EXPECT_EQ(cluster.total(kHandedOver), static_cast<double>(cluster[8].keys().size()))
        << "each moves once";
    EXPECT_EQ(cluster.total(kGivenUp), static_cast<double>(cluster[8].keys().size()))
        << "and one gives it up for each";
    EXPECT_EQ(cluster.broken(), "");
  }
}

TEST(Section4_9, ANodeThatLeavesHandsOverWhatItKeptAndKeepsNothing) {
  constexpr int kKeys = 1200;
  Cluster cluster(8, with_members(0));
  fill(cluster, kKeys);
  const double had = static_cast<double>(cluster[8].keys().size());
  EXPECT_NEAR(had / kKeys, 3.0 / 8, 0.1);
  cluster.tell(8, "leave");
  cluster.run_for(20s);
  EXPECT_EQ(cluster[8].member_state(), MemberState::out);
  EXPECT_EQ(cluster[8].keys().size(), 0u);
  EXPECT_EQ(cluster.total(kHandedOver), had);
  expect_all_at_home(cluster, kKeys);
  EXPECT_EQ(cluster.broken(), "");
}

TEST(Section4_9, ReadsAndWritesContinueMeanwhile) {
  Settings settings = with_members(5);
  settings.quorum = QuorumMode::strict;
  Cluster cluster(6, settings);
  fill(cluster, 300);
  std::map<std::string, clocks::VectorClock> seen;
  cluster.tell(6, "join");
  int done = 0;
  for (int i = 0; i < 200; ++i) {
    const std::string key = key_of(i % 40);
    const core::NodeId node = 1 + static_cast<core::NodeId>(i) % 6;
    const auto read = cluster.get(node, key);
    ASSERT_EQ(read.status, Status::ok) << read.why;
    if (i >= 40) {
      ASSERT_EQ(Cluster::texts(read), Texts{"w" + std::to_string(i - 40)})
          << "what was acknowledged before";
    }
    ASSERT_EQ(cluster
                  .put(1 + static_cast<core::NodeId>(i + 2) % 6, key, "w" + std::to_string(i),
                       read.versions.context())
                  .status,
              Status::ok);
    done += cluster[6].member_state() == MemberState::in;
  }
  EXPECT_GT(done, 100) << "it did join meanwhile";
  EXPECT_EQ(cluster.broken(), "");
}

TEST(Section4_9, AJoinSurvivesCrashesOfBothSides) {
  Cluster cluster(6, with_members(5));
  fill(cluster, 600);
  cluster.tell(6, "join");
  cluster.run_for(3ms);
  cluster.crash(6);
  cluster.crash(2);
  cluster.run_for(3s);
  EXPECT_NE(cluster[1].ring().has(6), true) << "it waits for those that keep its keys";
  cluster.restart(6);
  cluster.run_for(3s);
  cluster.restart(2);
  cluster.run_for(30s);
  EXPECT_EQ(cluster[6].member_state(), MemberState::in);
  expect_all_at_home(cluster, 600);
  EXPECT_EQ(cluster.broken(), "");
}

// Offers, moves and confirmations that are duplicated, late, or from an old ring.
TEST(Section4_9, NeitherAStrayNorARepeatedTransferHurts) {
  Cluster cluster(6, with_members(5));
  fill(cluster, 300);
  cluster.duplicate = 1;
  for (const char* words : {"join", "leave", "join"}) {
    cluster.tell(6, words);
    cluster.run_for(10s);
  }
  expect_all_at_home(cluster, 300);
  EXPECT_EQ(cluster.broken(), "");
}

// A node that handed a key over has forgotten its write counter for that key.
TEST(Section4_9, AReturningNodeReusesNoNumber) {
  Settings settings = with_members(0);
  settings.w = settings.r = 1;
  Cluster cluster(4, settings);
  const auto owners = cluster.owners("k");
  cluster.put(owners[0], "k", "first");
  cluster.run_for(1s);
  cluster.tell(owners[0], "leave");
  cluster.run_for(10s);
  EXPECT_EQ(cluster[owners[0]].find("k"), nullptr);
  // It alone stands in for all the others, for a client that has read nothing.
  for (const core::NodeId id : cluster.ids)
    if (id != owners[0]) cluster.cut(id, owners[0]);
  EXPECT_EQ(cluster.put(owners[0], "k", "second").status, Status::ok);
  cluster.heal();
  cluster.run_for(30s);
  for (const core::NodeId id : cluster.owners("k"))
    EXPECT_EQ(cluster.values(id, "k"), (Texts{"first", "second"})) << id;
  EXPECT_EQ(cluster[owners[0]].find("k"), nullptr) << "and it has given it up again";
  EXPECT_EQ(cluster.broken(), "");
}

}  // namespace
}  // namespace leaderless
