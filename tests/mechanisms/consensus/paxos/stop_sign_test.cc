// What happens to the slots behind a membership change of Multi-Paxos, message by message.
#include <gtest/gtest.h>

#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/core/parts.h"

namespace {

// Any command will do.
const core::Packed kBehindTheStop = paxos::Handover{7};

// S1 leads S1, S2 and S3. From an earlier ballot it has inherited the removal of S3 in slot 1, and
// a command in slot 2.
struct StopSign : testing::Test {
  StopSign() {
    step.rng = &rng;
    leader.on_admin_command(step, "campaign");
    leader.on_admin_command(step, "campaign");
    const core::Packed stop = paxos::Configuration{1, {1, 2}, 2};
    leader.on_message(step, 3,
                      paxos::Promise{leader.promised(), 0, 1, {{1, stop}, {1, kBehindTheStop}}});
    EXPECT_EQ(leader.last(), 2u);
  }
  static paxos::Server server(core::NodeId id, paxos::Durable disk = {}) {
    return {{id, {1, 2, 3}, {}, core::NodeNames(std::vector<std::string>{"S1", "S2", "S3"})},
            {},
            std::move(disk)};
  }

  core::Rng rng{1};
  core::Step step;
  paxos::Server leader = server(1);
};

TEST_F(StopSign, ALeaderProposesNothingBehindItsOwn) {
  paxos::Server first = server(1);
  first.on_admin_command(step, "campaign");
  first.on_message(step, 3, paxos::Promise{1, 0, 1, {}});
  EXPECT_EQ(first.on_admin_command(step, "remove S3"), "");
  EXPECT_FALSE(first.propose(step, kBehindTheStop));
}

TEST_F(StopSign, AQuorumOfTheOldMembersChoosesNothingBehindIt) {
  leader.on_message(step, 3, paxos::Accepted{leader.promised(), 0, 1, 2});
  EXPECT_EQ(leader.configuration().members, (std::vector<core::NodeId>{1, 2}));
  EXPECT_EQ(leader.applied(), 1u);
  EXPECT_EQ(leader.drain_notifications(),
            std::vector<consensus::Notification>{consensus::LeadershipLost{}});
}

TEST_F(StopSign, TheNextGenerationIgnoresWhatWasAcceptedBehindIt) {
  paxos::Server next = server(2);
  next.on_message(step, 1,
                  paxos::Chosen{1, {{1, core::Packed(paxos::Configuration{1, {1, 2, 3}, 2})}}});
  next.on_admin_command(step, "campaign");
  next.on_message(step, 1, paxos::Promise{next.promised(), 1, 2, {{1, kBehindTheStop}}});
  EXPECT_TRUE(next.is_established_leader());
  EXPECT_EQ(next.last(), 1u);
}

TEST_F(StopSign, ARestartDoesNotReturnToTheOldMembers) {
  leader.on_message(step, 3, paxos::Accepted{leader.promised(), 0, 1, 2});
  paxos::Durable disk;
  for (const auto& write : step.writes)
    core::apply_durable_write(disk, "", write.type, step.view(write));
  const paxos::Server restarted = server(1, disk);
  EXPECT_EQ(restarted.configuration(), leader.configuration());
  EXPECT_EQ(restarted.last(), 1u);
}

TEST_F(StopSign, ASnapshotWithOtherMembersViolatesAnInvariant) {
  leader.on_message(step, 3, paxos::Accepted{leader.promised(), 0, 1, 1});
  paxos::Server misled = server(2);
  misled.on_message(step, 1, paxos::SnapshotChunk{1, 0, true, {}, 1, {1, {2, 3}, 2}});
  const std::vector<const paxos::Server*> all{&leader, &misled};
  paxos::Invariants invariants;
  EXPECT_EQ(invariants.after(all, 0), "");
  EXPECT_TRUE(invariants.after(all, 1).starts_with("One configuration a generation"));
}

}  // namespace
