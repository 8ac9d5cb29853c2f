// Partition assignment: no two members ever hold the same partition, under any rebalancing
// strategy.
#include <gtest/gtest.h>

#include "mechanisms/core/rng.h"
#include "mechanisms/messaging/groups/group_coordinator.h"

namespace {

using namespace messaging;
using namespace std::chrono_literals;
using Parts = std::set<Partition>;

// Members that follow their assignments immediately.
class Group {
 public:
  explicit Group(RebalanceProtocol how) { settings.rebalance = how; }

  const Parts& beat(std::uint32_t member) {
    Parts& has = members[member];
    const auto told = groups.on_heartbeat(
        now, core::NodeId(member), {0, "g", {has.begin(), has.end()}, false}, partitions, settings);
    return has = told.may_have;
  }
  // Polls all members until nothing changes.
  void settle() {
    for (int round = 0; round < 5; ++round) {
      now += 10ms;
      for (auto& [member, has] : members) beat(member);
    }
  }
  std::size_t standing_still(std::uint32_t newcomer) {
    const auto before = members;
    beat(newcomer);
    std::size_t taken = 0;
    for (const auto& [member, had] : before) {
      const Parts& has = beat(member);
      for (const Partition p : had) taken += !has.contains(p);
    }
    return taken;
  }

  GroupSettings settings;
  std::vector<Partition> partitions{1, 2, 3, 4, 5, 6};
  core::Time now{};
  GroupCoordinator groups;
  std::map<std::uint32_t, Parts> members;
};

TEST(GroupCoordinator, ShareThePartitionsEvenly) {
  for (const RebalanceProtocol how : {RebalanceProtocol::eager, RebalanceProtocol::cooperative}) {
    Group group(how);
    group.beat(1);
    group.now += 2 * group.settings.session_timeout;
    for (std::uint32_t member : {1, 2, 3, 4}) group.beat(member);
    group.settle();
    Parts all;
    for (const auto& [member, has] : group.members) {
      EXPECT_GE(has.size(), 1u);
      EXPECT_LE(has.size(), 2u);
      for (const Partition p : has) EXPECT_TRUE(all.insert(p).second) << p << " is at two members";
    }
    EXPECT_EQ(all.size(), 6u);
  }
}

TEST(GroupCoordinator, ANewMemberStopsAllPartitionsOrOnlyThoseThatMove) {
  for (const RebalanceProtocol how : {RebalanceProtocol::eager, RebalanceProtocol::cooperative}) {
    Group group(how);
    group.beat(1);
    group.beat(2);
    group.now += group.settings.session_timeout;
    group.settle();
    EXPECT_EQ(group.standing_still(3), how == RebalanceProtocol::eager ? 6u : 2u);
  }
}

TEST(GroupCoordinator, ASilentMemberLosesItsPartitions) {
  Group group(RebalanceProtocol::cooperative);
  group.beat(1);
  group.beat(2);
  group.now += group.settings.session_timeout;
  group.settle();
  ASSERT_EQ(group.members[1].size(), 3u);
  group.members.erase(2);
  group.now += 900ms;
  EXPECT_EQ(group.beat(1).size(), 3u) << "it may still be there";
  group.now += 900ms;
  EXPECT_EQ(group.beat(1).size(), 6u);
}

// Responses are lost and members come and go, but no member is assigned a partition that another
// may still hold.
TEST(GroupCoordinator, NoPartitionIsEverAtTwoMembers) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    core::Rng rng(seed);
    Group group(rng.chance(0.5) ? RebalanceProtocol::eager : RebalanceProtocol::cooperative);
    for (int i = 0; i < 200; ++i) {
      group.now += 5ms;
      const auto member = static_cast<std::uint32_t>(1 + rng.below(4));
      Parts had = group.members[member];
      group.beat(member);
      // The response is lost, so it keeps its old assignment.
      if (rng.chance(0.3)) group.members[member] = std::move(had);
      std::map<Partition, int> owners;
      for (const auto& [one, has] : group.members)
        for (const Partition p : has)
          ASSERT_EQ(++owners[p], 1) << "seed " << seed << ", partition " << p;
    }
  }
}

TEST(GroupHeartbeats, OneThatWasOvertakenReleasesNothing) {
  GroupCoordinator groups;
  const core::NodeId member(1);
  groups.on_heartbeat({}, member, {2, "g", {1}, false}, {1}, {});
  groups.on_heartbeat({}, member, {1, "g", {}, false}, {1}, {});
  EXPECT_TRUE(groups.owns_partition("g", member, 1));
}

}  // namespace
