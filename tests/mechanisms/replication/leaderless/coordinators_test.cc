// With `coordinators = any`, the node that receives a request coordinates it, as in Cassandra, even
// if it is not a replica.
#include <gtest/gtest.h>

#include "tests/mechanisms/replication/leaderless/cluster.h"

namespace leaderless {
namespace {

// Nodes 1 to 3 store every key; 4 and 5 are not on the ring.
Settings three_of_five() {
  Settings settings;
  settings.members = 3;
  settings.coordinators = CoordinatorPolicy::any;
  settings.conflicts = ConflictResolution::newest;
  settings.quorum = QuorumMode::strict;
  settings.hinted_handoff = false;
  return settings;
}

TEST(CoordinatorPolicy, ANonReplicaAsksTheReplicasAndStoresNothing) {
  Cluster cluster(5, three_of_five());
  EXPECT_EQ(cluster.put(4, "k", "old").status, Status::ok);
  EXPECT_EQ(cluster.put(5, "k", "new").status, Status::ok);
  cluster.run_for(1s);
  for (const core::NodeId keeper : {1, 2, 3})
    EXPECT_EQ(cluster.values(keeper, "k"), std::set<std::string>{"new"}) << keeper;
  for (const core::NodeId coordinator : {4, 5}) {
    EXPECT_EQ(cluster[coordinator].find("k"), nullptr);
    EXPECT_EQ(Cluster::texts(cluster.get(coordinator, "k")), std::set<std::string>{"new"});
    EXPECT_GT(cluster.sampled(coordinator, kCoordinatedReads), 0);
  }
  EXPECT_EQ(cluster.broken(), "");
}

TEST(CoordinatorPolicy, ItDoesNotCountItselfTowardsWOrR) {
  Cluster cluster(5, three_of_five());
  EXPECT_EQ(cluster.put(4, "k", "v").status, Status::ok);
  cluster.isolate(1);
  cluster.isolate(2);
  EXPECT_NE(cluster.put(4, "k", "w").status, Status::ok) << "only one of the three has it";
  EXPECT_NE(cluster.get(5, "k").status, Status::ok);
  cluster.heal();
  cluster.run_for(1s);
  EXPECT_EQ(cluster.get(5, "k").status, Status::ok);
  EXPECT_EQ(cluster.broken(), "");
}

TEST(CoordinatorPolicy, ItCannotKeepSiblingsApart) {
  Settings settings = three_of_five();
  EXPECT_EQ(settings.conflict(), "");
  settings.conflicts = ConflictResolution::siblings;
  EXPECT_NE(settings.conflict().find("conflicts = newest"), std::string::npos);
}

}  // namespace
}  // namespace leaderless
