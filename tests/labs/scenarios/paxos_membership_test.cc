// Multi-Paxos changes its members by the stop sign method, and keeps a healthy leader.
#include "tests/labs/scenarios/scenario.h"

namespace {

const std::string kPaxosUsers =
    "clients users 1 >servers rate=0 sessions=4 think=10ms keys.count=10 mix.reads=0.5 deadline=5s "
    "to.servers.attempt_timeout=50ms";
const std::string kStillServed = "ops ok > 50; linearizable; no violation";

TEST(PaxosMembers, AnAddedServerCountsInTheQuorumAndARemovedOneDoesNot) {
  Scenario cluster({"servers paxos 4 voters=3 snapshot_after=20", kPaxosUsers});
  EXPECT_TRUE(cluster.run("send S1 campaign; wait 500ms").shows("S4 is outsider"));
  EXPECT_TRUE(cluster.run("send S1 add S4; wait 120ms")
                  .shows("S4 is follower; S1 is leader; sent(SnapshotChunk) > 0"));
  EXPECT_TRUE(cluster.run("send S1 remove S2; wait 500ms").shows("S2 is outsider; S1 is leader"));
  EXPECT_TRUE(cluster.run("crash S2 S3; wait 1s").shows(kStillServed));
  EXPECT_TRUE(cluster.run("restart S2; crash S4; wait 50ms").run("wait 1s").shows("ops ok == 0"));
}

// S4 is needed for a majority, and both S2 and S3 offer it their snapshots, which take a long time
// to send.
TEST(PaxosMembers, AMemberThatMissedAChangeSticksToOneOfTwoSnapshots) {
  Scenario cluster({"servers paxos 6 snapshot_chunk=8", kPaxosUsers + " keys.count=200"});
  cluster.run("send S1 campaign; wait 500ms; crash S4; wait 500ms; send S1 remove S6; wait 500ms");
  cluster.run(
      "send S2 snapshot; wait 200ms; send S3 snapshot; wait 200ms; crash S1 S5 S6; restart S4");
  EXPECT_TRUE(cluster.run("wait 6s").shows("count(leader) == 1; " + kStillServed));
}

TEST(PaxosMembers, AllCanBeReplacedAtOnceAndThenSwitchedOff) {
  for (const std::string snapshots : {"10", "10000"}) {
    Scenario cluster({"servers paxos 6 voters=3 snapshot_after=" + snapshots, kPaxosUsers});
    cluster.run(
        "send S1 campaign; wait 500ms; send S1 change S4 S5 S6; wait 1s; crash servers; restart S4 "
        "S5");
    EXPECT_TRUE(cluster.run("wait 2s").shows(kStillServed)) << snapshots;
  }
}

// Whenever the old leader crashes, either the old members go on or the new ones do.
TEST(PaxosMembers, AChangeThatLosesItsLeaderHappensWhollyOrNotAtAll) {
  std::set<double> changed;
  for (int crash = 0; crash <= 12; ++crash) {
    Scenario cluster({"servers paxos 5 voters=3 heartbeat=5ms", kPaxosUsers});
    cluster.run("send S1 campaign; wait 300ms; send S1 change S4 S5; wait " +
                std::to_string(crash) + "ms; crash S1; wait 1s");
    EXPECT_TRUE(
        cluster.run("wait 1s").shows("count(outsider) == 2; count(leader) == 1; " + kStillServed))
        << crash;
    changed.insert(cluster.shows("S2 is outsider") ? 1 : 0);
  }
  EXPECT_EQ(changed.size(), 2u);
}

TEST(PaxosMembers, AServerThatIsDownIsNotAdded) {
  Scenario cluster({"servers paxos 2 voters=1", kPaxosUsers});
  EXPECT_TRUE(cluster.run("wait 500ms; crash S2; send S1 add S2; wait 4s")
                  .shows("heard /the change is aborted/"));
  EXPECT_TRUE(cluster.run("wait 1s").shows(kStillServed));
}

TEST(PaxosMembers, AChangeCanResizeTheQuorums) {
  Scenario cluster({"servers paxos 5", kPaxosUsers});
  cluster.run(
      "send S1 campaign; wait 300ms; set servers.accept_quorum=2; send S1 change S1 S2 S3 S4 S5; "
      "wait 100ms");
  EXPECT_TRUE(cluster.run("crash S3 S4 S5; wait 1s").shows(kStillServed));
  EXPECT_TRUE(cluster.run("crash S1 S2; restart S3 S4 S5; wait 1s").shows("count(leader) == 0"))
      << "a leader needs four";
}

TEST(PaxosPreVote, AServerThatReturnsDoesNotDeposeTheLeader) {
  for (const std::string pre_vote : {"on", "off"}) {
    Scenario cluster({"servers paxos 3 pre_vote=" + pre_vote});
    cluster.run("send S1 campaign; wait 100ms; isolate S3; wait 2s").run("heal; wait 1s");
    EXPECT_EQ(cluster.shows("heard /stops leading/"), pre_vote == "off");
  }
}

TEST(PaxosPreVote, AServerThatCannotHearTheLeaderGetsNoSupport) {
  Scenario cluster({"servers paxos 3"});
  cluster.run("send S1 campaign; wait 100ms").run("partition S1 -> S3; wait 2s");
  EXPECT_TRUE(cluster.shows("sent(PreVote) > 5; sent(Prepare) == 0; S1 is leader"));
}

}  // namespace
