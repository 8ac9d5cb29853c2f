// The replicated stores of the request path and Spanner, each on Raft and on Multi-Paxos.
#include "tests/labs/scenarios/scenario.h"

namespace {

const std::string kStoreUsers =
    "users users 1 >stores rate=0 sessions=3 think=20ms deadline=3s keys.count=12 mix.reads=0.4 "
    "mix.appends=0.6 "
    "to.stores.timeout=100ms to.stores.retry.attempts=30 to.stores.retry.base=10ms "
    "to.stores.retry.cap=100ms";
const std::string kStoreFaults =
    "wait 1s; crash S1; wait 700ms; restart all; isolate S2; wait 700ms; heal; loss all 20%; "
    "duplicate all 20%; wait 700ms; "
    "loss all off; duplicate all off; crash stores; restart all; wait 1s";

std::string why_store_refuses(Scenario& system, const std::string& command) {
  try {
    system.run(command);
  } catch (const world::BadCommand& bad) {
    return bad.what();
  }
  return "";
}

TEST(OneWordChoosesTheAgreement, OfAStoreWithOneRange) {
  for (const std::string agreement : {"raft", "paxos"}) {
    SCOPED_TRACE(agreement);
    Scenario system(
        {"stores ranges 3 ranges=1 time=1ms raft.snapshot_after=20 agreement=" + agreement,
         kStoreUsers});
    system.run(kStoreFaults);
    EXPECT_EQ(system.facts.sent_count("range / AppendEntries") > 0, agreement == "raft");
    EXPECT_EQ(system.facts.sent_count("range / paxos / Accept") > 0, agreement == "paxos");
    EXPECT_TRUE(
        system.run("crash leader; wait 2s").shows("ops ok > 50; linearizable; no violation"));
  }
}

TEST(PaxosLeadership, IsTransferredOnRequest) {
  Scenario system({"stores ranges 3 ranges=1 agreement=paxos"});
  EXPECT_TRUE(system.run("send S1 campaign; wait 100ms; send S1 transfer S3; wait 10ms")
                  .shows("S3 is leader"));
  EXPECT_NE(why_store_refuses(system, "send S1 transfer S2").find("not the leader"),
            std::string::npos);
}

// Slow followers delay the split's commit, so S4 gets the entry while it is still catching up and
// knows no members.
TEST(MovingCopy, AppliesASplitThatCommitsWhileItCatchesUp) {
  for (const std::string agreement : {"raft", "paxos"})
    for (const std::string leader : {"S1", "S2", "S3"}) {
      Scenario system(
          {"stores ranges 4 time=1ms ranges=1 copies=3 rebalance=100ms agreement=" + agreement,
           kStoreUsers});
      system.run("wait 1s");
      for (const std::string follower : {"S1", "S2", "S3"})
        if (follower != leader) system.run("delay " + follower + " -> " + leader + " 60ms");
      system.run("send " + leader + " split 0; send " + leader + " move 0 " +
                 (leader == "S3" ? "S2" : "S3") + " S4; wait 3s");
      EXPECT_TRUE(system.shows(
          "sum(store_ranges_led) == 2; store_range_copies of S4 == 1; linearizable; no violation"))
          << agreement << ", " << leader;
    }
}

TEST(RangesOnPaxos, SplitAndMergeUnderFaults) {
  Scenario system(
      {"stores ranges 4 agreement=paxos time=1ms ranges=2 copies=3 rebalance=100ms", kStoreUsers});
  EXPECT_TRUE(system.run("wait 1s; send S1 split 1; send S4 split 2; wait 500ms")
                  .shows("sum(store_ranges_led) == 4"));
  EXPECT_EQ(system.facts.sent_count("range 1 / AppendEntries"), 0u);
  EXPECT_TRUE(
      system.run(kStoreFaults).shows("sum(store_ranges_led) == 4; sum(store_range_copies) == 12"));
  EXPECT_TRUE(system.run("send S1 merge 2; wait 1s")
                  .shows("sum(store_ranges_led) == 3; sum(store_range_copies) == 9"));
  EXPECT_TRUE(system.shows("ops ok > 50; linearizable; no violation"));
}

// S3 skips the split with a snapshot, so it has to be invited. Then it is needed for a majority.
TEST(RangesOnPaxos, ANodeThatMissedASplitJoinsTheNewRange) {
  Scenario system(
      {"stores ranges 3 agreement=paxos time=1ms ranges=1 rebalance=100ms", kStoreUsers});
  system.run(
      "wait 1s; crash S3; wait 1s; send S1 split 0; wait 500ms; restart S3; wait 1s; crash S1; "
      "wait 1s");
  EXPECT_TRUE(system.run("wait 1s").shows(
      "store_range_copies of S3 == 2; ops ok > 80; linearizable; no violation"));
}

TEST(RangesOnPaxos, ARestartedNodeGetsItsShareOfTheLeaders) {
  Scenario system({"stores ranges 3 agreement=paxos ranges=9 rebalance_leaders=300ms"});
  EXPECT_TRUE(system.run("wait 1s; crash S2; wait 1s").shows("max(store_ranges_led) >= 5"));
  EXPECT_TRUE(system.run("restart S2; wait 2s").shows("min(store_ranges_led) == 3; no violation"));
}

// Each of the three moves replaces a copy, so in the end the range has none of its first three.
// Then S1 gets one again.
TEST(RangesOnPaxos, MoveAwayFromAllTheirNodesAndBack) {
  Scenario system(
      {"stores ranges 6 agreement=paxos time=1ms ranges=1 copies=3 rebalance=100ms", kStoreUsers});
  for (const std::string move : {"S1 S4", "S2 S5", "S3 S6"})
    system.run("wait 1s; send S1 move 0 " + move);
  EXPECT_TRUE(
      system.run("wait 3s").shows("store_range_copies of S1 == 0; sum(store_range_copies) == 3"));
  EXPECT_TRUE(system.run("crash S2 S3; send S4 move 0 S4 S1; wait 2s")
                  .shows("store_range_copies of S1 == 1"));
  EXPECT_TRUE(system.run("crash S4 S5; wait 4s").shows("ops ok > 50; linearizable; no violation"));
}

TEST(RangesOnPaxos, ReplaceTheCopiesOfALostNode) {
  Scenario system(
      {"stores ranges 4 agreement=paxos time=1ms ranges=4 copies=3 rebalance=100ms "
       "replace_after=1s",
       kStoreUsers});
  EXPECT_TRUE(system.run("wait 1s; crash S1; wait 4s")
                  .shows("store_range_copies of S2 == 4; store_range_copies of S4 == 4"));
  EXPECT_TRUE(system.run("crash S2; wait 1s")
                  .run("wait 1s")
                  .shows("ops ok > 30; linearizable; no violation"));
}

TEST(SpannerOnPaxos, MovesATablet) {
  Scenario bank({"stores spanner 4 agreement=paxos ranges=1 copies=3 clock_error=1ms lease=200ms",
                 "clients users 1 >stores rate=0 sessions=3 think=20ms keys.count=2 mix.reads=0.5 "
                 "txn.transfers=0.5 txn.audits=0.2 txn.lists=0.3 txn.accounts=12 txn.update=change "
                 "deadline=5s to.stores.only_server=4 "
                 "to.stores.attempt_timeout=500ms"});
  EXPECT_TRUE(
      bank.run("wait 1s; send S1 move 0 S1 S4; wait 3s").shows("store_range_copies of S4 == 1"));
  EXPECT_TRUE(bank.run("crash S1 S2; wait 2s").run("wait 2s").shows("ops ok > 10"));
  EXPECT_TRUE(
      bank.run("set clients.active=off; wait 1s").shows("strict-serializable; no violation"));
}

TEST(OneWordChoosesTheAgreement, OfSpannersTablets) {
  Scenario bank(
      {"stores spanner 3 agreement=paxos ranges=2 clock_error=1ms lease=200ms snapshot_after=20",
       "clients users 1 >stores rate=0 sessions=3 think=20ms keys.count=2 mix.reads=0.5 "
       "txn.transfers=0.5 txn.audits=0.2 txn.lists=0.3 txn.accounts=12 txn.update=change "
       "deadline=5s to.stores.attempt_timeout=500ms"});
  EXPECT_TRUE(bank.run("wait 1s; send S1 split 1; wait 1s").shows("sum(store_ranges_led) == 3"));
  EXPECT_GT(bank.facts.sent_count("range 1 / paxos / Accept"), 0u);
  EXPECT_EQ(bank.facts.sent_count("range 1 / AppendEntries"), 0u);
  bank.run(kStoreFaults + "; wait 1s");
  EXPECT_TRUE(
      bank.run("send S1 merge 2; wait 2s").shows("sum(store_ranges_led) == 2; ops ok > 30"));
  EXPECT_TRUE(
      bank.run("set clients.active=off; wait 1s").shows("strict-serializable; no violation"));
}

}  // namespace
