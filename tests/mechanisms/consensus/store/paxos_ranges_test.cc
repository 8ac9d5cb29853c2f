// How a node joins the Multi-Paxos group of a range, for the first time or again.
#include <gtest/gtest.h>

#include "mechanisms/consensus/store/ranges_steps.h"

namespace {

// Node 2 of four. Node 1 leads, with the first ballot of a generation.
struct InvitedPaxosCopy : testing::Test {
  InvitedPaxosCopy() { step.rng = &rng; }
  static paxos::Server invited(const consensus::RangeRecords& records) {
    return {{2, {1, 2, 3, 4}, {}},
            {},
            consensus::detail::make_invited_log({7, {1, 2, 3}}, 2, records).paxos.take(0),
            std::vector<core::NodeId>{}};
  }
  static paxos::Chosen members(paxos::Index slot, paxos::Generation generation) {
    return {slot, {{1, core::Packed(paxos::Configuration{generation, {1, 2, 3}, 2})}}};
  }
  // Whether it promises, accepts or campaigns. It must do all or none of them.
  bool takes_part(paxos::Server server, paxos::Generation generation) {
    const paxos::Ballot ballot = generation * paxos::kGeneration + 1;
    step.clear();
    server.on_message(step, 1, paxos::Prepare{ballot, 10});
    server.on_message(step, 1,
                      paxos::Accept{ballot, 1, 0, 10, {core::Packed(consensus::Freeze{})}});
    server.on_timer(step, {paxos::TimerKind::election});
    server.on_message(step, 1, paxos::Handover{ballot});
    const bool promises = !step.sent<paxos::Promise>().empty();
    EXPECT_EQ(server.last() == 10, promises);
    // To the other members, not to node 4.
    EXPECT_EQ(step.sent<paxos::Prepare>().size(), promises ? 2u : 0u);
    EXPECT_EQ(server.on_admin_command(step, "campaign").empty(), promises);
    return promises;
  }

  core::Rng rng{1};
  core::Step step;
};

// Otherwise two invited nodes could choose something else for the slot that holds the range's keys.
TEST_F(InvitedPaxosCopy, TakesNoPartBeforeItHasTheStartOfTheLog) {
  paxos::Server server = invited({});
  EXPECT_FALSE(takes_part(server, 0));
  EXPECT_FALSE(takes_part(server, 1));
  EXPECT_FALSE(step.sent<paxos::Fetch>().empty());
  server.on_message(step, 1, members(1, 1));
  EXPECT_TRUE(takes_part(server, 1));
}

// While it catches up, it passes through the generation whose promises it has discarded.
TEST_F(InvitedPaxosCopy, AfterBeingDroppedTakesPartOnlyInLaterGenerations) {
  consensus::RangeRecords records;
  records.apply(consensus::SaveRangeDropped{7, paxos::kGeneration + 5});
  paxos::Server server = invited(records);
  server.on_message(step, 1, members(1, 1));
  EXPECT_FALSE(takes_part(server, 1));
  server.on_message(step, 1, members(2, 2));
  EXPECT_TRUE(takes_part(server, 2));
}

}  // namespace
