// Failure detectors under other mechanisms, the election storm, and a large group.
#include "tests/labs/scenarios/scenario.h"

namespace {

// The timeout suits neither network: it is too long for the steady one, and too short for the
// uneven one.
TEST(ChosenDetector, AnElectorWithPhiIsQuickerOnASteadyNetworkAndCalmerOnAnUnevenOne) {
  std::map<std::string, double> needless;
  for (const std::string detector : {"heartbeat", "phi"}) {
    const bool phi = detector == "phi";
    Scenario group({"nodes elector 3 timeout=200ms answer_timeout=2s detector=" + detector});
    EXPECT_EQ(group.run("wait 5s; crash N3; wait 140ms").shows("heard /misses N3/"), phi);
    group.run("restart N3; jitter all 600ms; wait 10s").run("wait 60s");
    needless[detector] = group.value("gained(election_started_total)");
  }
  EXPECT_GT(needless["heartbeat"], 3 * (1 + needless["phi"]));
}

// In the next three tests, one link fails in one direction. Probes through other nodes still get an
// answer.
TEST(ChosenDetector, AnElectorWithSwimIsNotFooledByOneBadLink) {
  for (const std::string detector : {"heartbeat", "phi", "swim", "lifeguard"}) {
    SCOPED_TRACE(detector);
    Scenario group({"nodes elector 4 detector=" + detector});
    group.run("wait 1s").run("partition N4 -> N3; wait 3s");
    EXPECT_EQ(group.shows("heard /misses N4/"), detector == "heartbeat" || detector == "phi");
    EXPECT_TRUE(
        group.run("crash N4; wait 2s").shows("N3 is leader; count(follower) == 2; no violation"));
  }
}

TEST(ChosenDetector, AMonitorWithSwimIsNotFooledByOneBadLink) {
  for (const std::string detector : {"heartbeat", "swim"}) {
    Scenario group({"replicas replica 3", "monitor monitor 1 >replicas detector=" + detector});
    group.run("wait 1s").run("partition R1 -> M1; wait 3s");
    EXPECT_EQ(group.shows("heard /fences epoch/"), detector == "heartbeat");
    EXPECT_TRUE(group.run("heal; wait 1s; crash primary; wait 2s")
                    .shows("count(primary) == 1; no violation"));
  }
}

TEST(ChosenDetector, ARegistryWithSwimIsNotFooledByOneBadLink) {
  for (const std::string detector : {"heartbeat", "swim"}) {
    Scenario system({"servers service 3", "registry registry 1 >servers detector=" + detector});
    EXPECT_EQ(system.run("wait 1s; partition S1 -> R1; wait 4s").value("registry_instances of R1"),
              detector == "swim" ? 3 : 2);
    EXPECT_EQ(system.run("heal; crash S2; wait 4s").value("registry_instances of R1"), 2);
    EXPECT_TRUE(system.run("restart S2; wait 2s; partition S2 -> R1; wait 4s")
                    .shows(std::string("no violation; registry_instances of R1 == ") +
                           (detector == "swim" ? "3" : "2")));
  }
}

TEST(ChosenDetector, ALeaderThatWasPausedRefutesTheSuspicionAndStays) {
  Scenario group({"nodes elector 4 detector=swim timeout=1s"});
  group.run("wait 1s").run("pause N4; wait 1010ms; resume N4; wait 2s");
  EXPECT_TRUE(group.shows("heard /refutes/; gained(election_started_total) == 0"));
}

// N3 restarts before anyone suspects it, and listens for a leader for two seconds.
TEST(ChosenDetector, SwimDoesNotKeepAnElectorFollowingALiveNodeThatNoLongerLeads) {
  Scenario group({"nodes elector 3 detector=swim sticky=on timeout=2s"});
  group.run("wait 3s").run(
      "partition N3 -> N1; wait 1900ms; crash N3; restart N3; heal; wait 500ms");
  EXPECT_TRUE(group.shows("sent(NotLeading) > 0; heard /misses N3/"));
}

TEST(ChosenDetector, AMonitorWithPhiIsQuickerOnASteadyNetworkAndCalmerOnAnUnevenOne) {
  for (const std::string detector : {"heartbeat", "phi"}) {
    const bool phi = detector == "phi";
    Scenario steady({"replicas replica 3", "monitor monitor 1 >replicas detector=" + detector});
    EXPECT_EQ(steady.run("wait 5050ms; crash R1; wait 200ms").shows("heard /fences epoch/"), phi);
    EXPECT_TRUE(steady.run("wait 1s").shows("count(primary) == 1; no violation"));

    Scenario uneven(
        {"replicas replica 3", "monitor monitor 1 >replicas active=off detector=" + detector});
    uneven.run("wait 1s; jitter monitor 500ms; wait 20s; set monitor.active=on").run("wait 60s");
    EXPECT_EQ(uneven.shows("heard /fences epoch/"), !phi);
  }
}

// The highest of 16 nodes crashes and comes back ten times.
double storm_messages(const std::string& cure) {
  Scenario group({"nodes elector 16 " + cure});
  std::string script;
  for (int i = 0; i < 10; ++i) script += "crash N16; wait 1500ms; restart N16; wait 300ms;";
  EXPECT_TRUE(group.run("wait 1s").run(script).shows(
      "count(leader) == 1; count(follower) == 15; no violation"))
      << cure;
  return group.value("gained(election_messages_total)");
}

TEST(ElectionStorm, EachOfThreeCuresCalmsTheSameStorm) {
  const double storm = storm_messages("");
  EXPECT_NEAR(storm, 10 * (120 + 105 + 15 + 15), 20) << "challenges, answers, and two victories";
  EXPECT_LT(storm_messages("jitter=2s"), storm * 0.7);
  EXPECT_EQ(storm_messages("head_start=60ms"), 10 * (1 + 15 + 15));
  EXPECT_EQ(storm_messages("sticky=on"), 120 + 105 + 15);
}

// SWIM, sections 3.1 and 4.1: the load on a member does not depend on the size of the group, and
// news needs O(log n) intervals.
TEST(LargeGroup, FiveHundredSwimMembersNoticeACrashAndARestartAtTwoMessagesAnInterval) {
  Scenario group({"nodes member 500 detector=swim interval=200ms swim.suspicion=4"});
  group.run("wait 400ms").run("wait 400ms");
  EXPECT_NEAR(group.value("gained(membership_messages_total)") / 500 / 2, 2, 0.2);
  group.run("crash N7; wait 5s");
  EXPECT_TRUE(group.shows("gained(membership_deaths_total) == 499; membership_alive of N1 == 499"));
  EXPECT_TRUE(group.run("restart N7; wait 3s").shows("min(membership_alive) == 500; no violation"));
}

}  // namespace
