// Tombstones: how long they must be kept, and what happens if they are collected too early.
#include <gtest/gtest.h>

#include "tests/mechanisms/replication/leaderless/cluster.h"

namespace leaderless {
namespace {

using Texts = std::set<std::string>;

Settings forgetting(core::Duration grace) {
  Settings settings;
  settings.hint_expiry = 1s;
  settings.tombstone_grace = grace;
  return settings;
}

// Writes a key and deletes it. Returns the client's resulting context.
clocks::VectorClock write_and_delete(Cluster& cluster, core::NodeId node) {
  const auto context = cluster.put(node, "k", "v").versions.context();
  cluster.run_for(500ms);
  const auto deleted = cluster.del(node, "k", context);
  EXPECT_EQ(deleted.status, Status::ok);
  return deleted.versions.context();
}

std::size_t remembering(const Cluster& cluster) {
  std::size_t all = 0;
  for (const core::NodeId id : cluster.ids)
    all += cluster.up(id) && cluster[id].find("k") != nullptr ? 1 : 0;
  return all;
}

TEST(Tombstones, AreCollectedAfterTheGraceAndNotBefore) {
  Cluster cluster(5, forgetting(10s));
  write_and_delete(cluster, cluster.owners("k")[0]);
  EXPECT_EQ(cluster.sampled(cluster.owners("k")[0], kTombstones), 1);
  cluster.run_for(9s);
  EXPECT_EQ(remembering(cluster), 3u);
  cluster.run_for(4s);
  EXPECT_EQ(remembering(cluster), 0u);
  EXPECT_EQ(cluster.total(kCollected), 3);
  EXPECT_EQ(cluster.total(kTombstones), 0);
  EXPECT_EQ(cluster.broken(), "");
}

TEST(Tombstones, AreKeptUntilEveryReplicaHasThem) {
  Cluster cluster(5, forgetting(2s));
  const auto owners = cluster.owners("k");
  const auto context = cluster.put(owners[0], "k", "v").versions.context();
  cluster.run_for(500ms);
  cluster.crash(owners[2]);
  cluster.del(owners[0], "k", context);
  cluster.run_for(60s);
  EXPECT_EQ(remembering(cluster), 2u) << "the hint has expired long ago";
  cluster.restart(owners[2]);
  EXPECT_EQ(cluster.values(owners[2], "k"), Texts{"v"});
  cluster.run_for(30s);
  EXPECT_EQ(remembering(cluster), 0u);
  EXPECT_EQ(Cluster::texts(cluster.get(owners[1], "k")), Texts{});
  EXPECT_EQ(cluster.broken(), "");
}

TEST(Tombstones, CollectedTooEarlyTheValueComesBack) {
  for (const bool flawed : {false, true}) {
    Settings settings = forgetting(2s);
    settings.flaws.collect_at_once = flawed;
    Cluster cluster(5, settings);
    const auto owners = cluster.owners("k");
    const auto context = cluster.put(owners[0], "k", "v").versions.context();
    cluster.run_for(500ms);
    cluster.isolate(owners[2]);
    cluster.del(owners[0], "k", context);
    cluster.run_for(20s);
    cluster.heal();
    cluster.run_for(20s);
    cluster.tell(owners[2], "repair");
    cluster.run_for(5s);
    EXPECT_EQ(Cluster::texts(cluster.get(owners[0], "k")), flawed ? Texts{"v"} : Texts{});
    EXPECT_EQ(cluster.broken().empty(), !flawed);
  }
}

// A node that has collected the tombstone numbers its next write of the key. Others still have the
// tombstone, and what it covers.
TEST(Tombstones, AWriteAfterCollectionIsNotMistakenForADeletedOne) {
  Cluster cluster(3, forgetting(2s));
  const auto owners = cluster.owners("k");
  write_and_delete(cluster, owners[0]);
  // The first node collects it a moment before the others.
  cluster.set_clock(owners[0], 800ms);
  for (int i = 0; i < 4000 && cluster[owners[0]].find("k"); ++i) cluster.run_for(1ms);
  ASSERT_EQ(cluster[owners[0]].find("k"), nullptr);
  ASSERT_NE(cluster[owners[1]].find("k"), nullptr);
  EXPECT_EQ(cluster.put(owners[0], "k", "new").status, Status::ok);
  cluster.run_for(10s);
  for (const core::NodeId id : owners) EXPECT_EQ(cluster.values(id, "k").count("new"), 1u) << id;
  EXPECT_EQ(cluster.broken(), "");
}

TEST(Tombstones, AGraceShorterThanTheLifeOfAHintIsRefused) {
  Settings settings;
  settings.tombstone_grace = 1h;
  EXPECT_EQ(settings.conflict(),
            "tombstone_grace must not be shorter than hint_expiry: a hint could bring back a value "
            "after its tombstone is removed");
  settings.hint_expiry = 1h;
  EXPECT_EQ(settings.conflict(), "");
}

}  // namespace
}  // namespace leaderless
