// A Spanner tablet on Multi-Paxos, whose log may hold commands that Raft's never could.
#include "mechanisms/transactions/spanner/tablet.h"

#include <gtest/gtest.h>

namespace {

// Each command is a lease that ends at the given time, so the tablet's lease tells which was
// applied last.
core::Packed numbered_lease(std::uint64_t ballot, std::uint64_t number, spanner::Timestamp until) {
  return spanner::SequencedCommand{{ballot, number}, spanner::TakeLease{ballot, until}};
}

// The tablet restarts from a snapshot before each slot, which must not make it forget the order.
spanner::Timestamp lease_after(const std::vector<std::optional<core::Packed>>& chosen) {
  core::Rng rng(1);
  spanner::Tablet::Durable disk;
  spanner::Timestamp until = 0;
  for (const auto& command : chosen) {
    paxos::Durable& log = disk.server.all[0].paxos.all[0];
    log.log.put(++log.chosen, {1, command});
    core::Step step;
    step.rng = &rng;
    spanner::Tablet tablet({1, {1, 2, 3}, {}}, {}, disk, {}, std::nullopt);
    tablet.start(step);
    EXPECT_EQ(tablet.on_admin_command(step, "snapshot"), "");
    for (const auto& write : step.writes)
      core::apply_durable_write(disk, step.part_name(write.part), write.type, step.view(write));
    EXPECT_EQ(log.snapshot.index, log.chosen);
    until = tablet.data().lease().until;
  }
  return until;
}

TEST(TabletOnPaxos, AppliesEachLeadersCommandsInOrder) {
  EXPECT_EQ(lease_after({numbered_lease(1, 1, 10), numbered_lease(1, 2, 20)}), 20u);
  EXPECT_EQ(lease_after({numbered_lease(1, 1, 10), std::nullopt, numbered_lease(2, 1, 30)}), 30u);
}

TEST(TabletOnPaxos, SkipsACommandWhosePredecessorWasLost) {
  EXPECT_EQ(lease_after({numbered_lease(1, 1, 10), std::nullopt, numbered_lease(1, 3, 30)}), 10u);
  EXPECT_EQ(lease_after({numbered_lease(1, 1, 10), std::nullopt, numbered_lease(2, 2, 30)}), 10u);
}

TEST(TabletOnPaxos, SkipsACommandThatIsRecoveredAfterALaterLeaderHasServed) {
  EXPECT_EQ(lease_after({numbered_lease(2, 1, 10), numbered_lease(1, 1, 20)}), 10u);
}

}  // namespace
