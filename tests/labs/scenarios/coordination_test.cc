// Witnesses, forced recovery, follower reads, deadlocks across locks, and service discovery.
#include "tests/labs/scenarios/scenario.h"

namespace {

const std::string kTreeWriter =
    "clients users 1 >servers rate=0 sessions=1 think=10ms keys.count=10 mix.reads=0.5 deadline=5s";

// A follower learns that a release is committed only from the leader's next message, which must not
// be a heartbeat (20/s).
TEST(LockHandover, DoesNotWaitForAHeartbeat) {
  for (const std::string agreement : {"raft", "paxos"}) {
    // They start before there is a leader, so they try several servers and leave stale connections
    // behind.
    Scenario service(
        {"servers coordination 3 agreement=" + agreement,
         "workers service 8 >servers on.every-1ms=servers.acquire time=0s to.servers.timeout=1h"});
    service.run("wait 1s");
    // Up to ten hops of 1 ms each.
    EXPECT_GT(service.run("wait 1s").value("gained(lock_acquired_total)"), 100) << agreement;
  }
}

TEST(Witness, KeepsNoDataAndHandsTheOnlySurvivingLogToAFullServer) {
  Scenario service({"servers coordination 3 witnesses=1", kTreeWriter});
  EXPECT_TRUE(service.run("isolate S2; wait 3s")
                  .shows("ops ok > 50; S3 is witness; coordination_sessions of S3 == 0; "
                         "coordination_sessions of S1 > 0"));
  EXPECT_TRUE(
      service.run("crash S1; heal; wait 3s")
          .shows(
              "heard /hands over to S2/; S2 is leader; ops ok > 50; linearizable; no violation"));
}

TEST(Witness, NeverPassesOffItsEmptySnapshotAsTheData) {
  Scenario service({"servers coordination 3 witnesses=1 snapshot_after=10", kTreeWriter});
  service.run("isolate S2; wait 3s; crash S1; wait 10ms");
  EXPECT_TRUE(service.run("heal; wait 3s").shows("ops ok == 0; sent(InstallSnapshot) == 0"));
  EXPECT_TRUE(service.run("restart S1; wait 4s")
                  .shows("ops ok > 50; sent(InstallSnapshot) > 0; linearizable; no violation"));
}

TEST(WitnessOnPaxos, KeepsNoDataAndPassesTheOnlySurvivingLogToAFullServer) {
  Scenario service({"servers coordination 3 agreement=paxos witnesses=1", kTreeWriter});
  EXPECT_TRUE(service.run("isolate S2; wait 3s")
                  .shows("ops ok > 50; S3 is witness; coordination_sessions of S3 == 0; "
                         "coordination_sessions of S1 > 0"));
  EXPECT_TRUE(service.run("crash S1; heal; wait 3s")
                  .shows("S2 is leader; ops ok > 50; linearizable; no violation"));
}

TEST(WitnessOnPaxos, NeverPassesOffItsEmptySnapshotAsTheData) {
  Scenario service(
      {"servers coordination 3 agreement=paxos witnesses=1 snapshot_after=10", kTreeWriter});
  service.run("isolate S2; wait 3s; crash S1; wait 10ms");
  EXPECT_TRUE(service.run("heal; wait 3s").shows("ops ok == 0; sent(SnapshotChunk) == 0"));
  EXPECT_TRUE(service.run("restart S1; wait 4s")
                  .shows("ops ok > 50; sent(SnapshotChunk) > 0; linearizable; no violation"));
}

TEST(ForcedRecovery, FromAnUpToDateServerLosesNothingAndTheClusterCanGrowAgain) {
  for (const std::string agreement : {"raft", "paxos"}) {
    SCOPED_TRACE(agreement);
    Scenario service({"servers coordination 3 agreement=" + agreement, kTreeWriter});
    service.run("wait 2s; crash S1 S3; wait 100ms");
    EXPECT_TRUE(service.run("wait 1s").shows("ops ok == 0"));
    EXPECT_TRUE(service.run("send S2 force-new-cluster; wait 10ms; crash S2; restart S2")
                    .reaches("ops ok > 50"));
    EXPECT_TRUE(service.run("restart S1 wipe; send S2 add S1; wait 1s")
                    .shows("coordination_sessions of S1 > 0; linearizable; no violation"));
  }
}

TEST(ForcedRecovery, FromAServerThatWasBehindLosesCommittedEntries) {
  const std::string script =
      "wait 1s; isolate S2; wait 2s; crash S1 S3; send S2 force-new-cluster; wait 10ms";
  EXPECT_TRUE(Scenario({"servers coordination 3", kTreeWriter})
                  .run(script)
                  .shows("violation /Leader Completeness/"));
  EXPECT_TRUE(Scenario({"servers coordination 3 agreement=paxos", kTreeWriter})
                  .run(script)
                  .shows("violation /One command a slot/"));
}

// ZooKeeper (Hunt and others, 2010), section 4.4: a local read is fast but may be stale; sync fixes
// that. Each user comes seldom, since a follower makes a user wait who has seen more than it has.
TEST(FollowerReads, AreAsStaleAsTheFollowerLagsUnlessTheySync) {
  for (const std::string sync : {"off", "on"}) {
    Scenario service({"servers coordination 3 election_timeout=1s..2s",
                      "clients users 1 >servers rate=1000 users=500 keys.count=2 "
                      "mix.reads=0.9 deadline=5s to.servers.attempt_timeout=1s to.servers.sync=" +
                          sync});
    service.run("send S1 campaign; wait 2s");
    EXPECT_TRUE(service.run("wait 1s").shows("p99(coordination_read_staleness_ms) < 60"))
        << "a follower learns of a commit with the next heartbeat";
    service.run("delay S1 -> S3 200ms; wait 500ms").run("wait 2s");
    EXPECT_TRUE(service.shows(sync == "on"
                                  ? "p99(coordination_read_staleness_ms) == 0; linearizable"
                                  : "p99(coordination_read_staleness_ms) > 150; "
                                    "p99(coordination_read_staleness_ms) < 260; not linearizable"));
  }
}

TEST(Sessions, AnIdleClientLeavesADeadServerEvenIfItsTimeoutIsLongerThanItsKeepAliveInterval) {
  for (const std::string server : {"S1", "S2", "S3"}) {
    Scenario service({"servers coordination 3",
                      "workers service 6 >servers on.every-1s='servers.acquire a; work 1h' "
                      "to.servers.timeout=1h to.servers.session_timeout=1500ms "
                      "to.servers.attempt_timeout=600ms"});
    service.run("wait 3s; crash " + server + "; wait 4s");
    EXPECT_TRUE(service.shows("min(coordination_sessions) == 6; count(holder) == 1")) << server;
  }
}

TEST(NestedLocks, DeadlockUnlessCyclesAreDetectedOrLocksAreOrdered) {
  const auto workers = [](const std::string& first, const std::string& second, bool detect) {
    return first + second + " service 2 >servers on.every-5ms='servers.acquire " + first +
           "; servers.acquire " + second +
           "; work 10ms' to.servers.timeout=1h to.servers.detect_deadlocks=" +
           (detect ? "on" : "off");
  };
  const auto later = [&](bool ordered, bool detect, const std::string& conditions) {
    Scenario service({"servers coordination 3", workers("x", "y", detect),
                      workers("y", "z", detect),
                      ordered ? workers("x", "z", detect) : workers("z", "x", detect)});
    return service.run("wait 4s").run("wait 1s").shows(conditions);
  };
  EXPECT_TRUE(later(false, false, "count(waiting) == 6; gained(lock_acquired_total) == 0"));
  EXPECT_TRUE(
      later(false, true,
            "gained(service_timer_runs_total) > 10; sum(lock_deadlocks_total) > 3; no violation"));
  EXPECT_TRUE(later(true, false, "gained(service_timer_runs_total) > 10; no violation"));
}

const std::string kInstances = "servers service 3 time=1ms",
                  kRegistries = "registries registry 2 >servers lease=500ms ttl=1s";

// An instance that starts late gets requests, and a crashed one gets none after its lease and the
// TTL expire.
void expect_to_follow_the_registry(Scenario&& system) {
  system.run("crash S3; wait 1s");
  EXPECT_TRUE(system.run("restart S3; crash S1 S2 R1; wait 4s")
                  .shows("gained(upstream_timeouts_total) > 5"));
  EXPECT_TRUE(
      system.run("wait 1s").shows("ops ok > 20; ops failed == 0; ops unknown == 0; no violation"));
}

TEST(Discovery, WorksInTheClient) {
  expect_to_follow_the_registry(
      Scenario({kInstances, kRegistries, "users users 1 >registries rate=50"}));
}

TEST(Discovery, WorksInAProxyAndInAService) {
  for (const std::string kind : {"proxy", "service"})
    expect_to_follow_the_registry(
        Scenario({kInstances, kRegistries, "front " + kind + " 1 >registries",
                  "users users 1 >front rate=50"}));
}

TEST(Discovery, SidecarsAreToldOfAChangeAtOnceAndFailOnlyTheirOwnClient) {
  Scenario mesh({kInstances, kRegistries + " push=on", "left proxy 1 >registries",
                 "other proxy 1 >registries", "app users 1 >left rate=50",
                 "batch users 1 >other rate=50"});
  mesh.run("wait 1200ms");
  EXPECT_TRUE(mesh.run("send registries deregister servers-1; wait 20ms; crash servers-1; wait 2s")
                  .shows("ops ok > 100; gained(upstream_timeouts_total) == 0"));
  EXPECT_TRUE(
      mesh.run("crash left; wait 4s").shows("success of app-1 == 0; success of batch-1 == 100"));
}

TEST(Discovery, AClientThatIgnoresTheTtlKeepsADeadAddress) {
  Scenario system({kInstances, kRegistries, "users users 1 >registries rate=50"});
  system.run("wait 1s; set users.to.registries.min_ttl=1h; wait 10ms; crash S1; wait 5s");
  EXPECT_TRUE(system.run("wait 1s").shows(
      "max(registry_instances) == 2; gained(upstream_timeouts_total) > 5"));
}

TEST(Discovery, PhiRemovesASilentInstanceBeforeItsLeaseEnds) {
  for (const std::string detector : {"heartbeat", "phi"}) {
    Scenario system({kInstances, "registry registry 1 >servers lease=5s detector=" + detector});
    EXPECT_EQ(system.run("wait 10s; crash S1; wait 1s").value("registry_instances of R1"),
              detector == "phi" ? 2 : 3);
  }
}

}  // namespace
