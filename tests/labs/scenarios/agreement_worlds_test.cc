// Agreement, elections, broadcast, membership, gossip and coordination get through the same faults
// in the simulated world and over real sockets and synced files.
#include "tests/labs/scenarios/scenario.h"

namespace {

// Commands, and the conditions to wait for after them. Both are separated by semicolons.
struct Milestone {
  std::string commands, until;
};

template <class World>
void expect_milestones(const char* world, std::initializer_list<std::string> groups,
                       const std::vector<Milestone>& milestones) {
  ScenarioIn<World> s(groups);
  for (const Milestone& milestone : milestones)
    ASSERT_TRUE(s.run(milestone.commands).reaches(milestone.until))
        << world << ", after `" << milestone.commands << "`";
  EXPECT_TRUE(s.shows("no violation")) << world;
}

void expect_in_both_worlds(std::initializer_list<std::string> groups,
                           const std::vector<Milestone>& milestones) {
  expect_milestones<world::SimulatedWorld>("simulated", groups, milestones);
  expect_milestones<world::LoopbackWorld>("loopback", groups, milestones);
}

TEST(InBothWorlds, ASynodKeepsItsDecreeThroughARestartOfEveryNode) {
  expect_in_both_worlds(
      {"acceptors synod 3", "proposers synod 2 >acceptors"},
      {{"send P1 propose 1 red", "gained(synod_learned_total) == 1"},
       {"crash all; restart all; crash A1; send P2 propose 1 blue", "heard /decree 1 is red/"}});
}

TEST(InBothWorlds, MultiPaxosReplacesItsLeaderAndRecoversFromItsDisks) {
  expect_in_both_worlds(
      {"servers paxos 3",
       "clients users 1 >servers rate=0 sessions=1 think=5ms keys.count=10 mix.reads=0.5 "
       "deadline=5s to.servers.attempt_timeout=100ms"},
      {{"", "ops ok > 10; count(leader) == 1"},
       {"crash leader", "gained(consensus_leader_elections_total) >= 1; ops ok > 20"},
       {"restart all; crash servers; restart servers", "ops ok > 20; linearizable"}});
}

TEST(InBothWorlds, PbftReplacesASilentPrimaryAndToleratesALiar) {
  expect_in_both_worlds({"replicas pbft 4",
                         "users users 1 >replicas rate=0 sessions=1 think=5ms keys.count=10 "
                         "mix.reads=0.5 deadline=5s to.replicas.attempt_timeout=100ms"},
                        {{"", "ops ok > 10"},
                         {"lie R1 silent", "heard /wants view/; ops ok > 20"},
                         {"lie R1 forge", "ops ok > 20; linearizable"}});
}

TEST(InBothWorlds, TheBullyAndTheRingElectTheHighestLiveNode) {
  for (const std::string algorithm : {"bully", "ring"})
    expect_in_both_worlds({"nodes elector 4 algorithm=" + algorithm},
                          {{"", "N4 is leader; count(follower) == 3"},
                           {"crash N4", "N3 is leader; count(follower) == 2"},
                           {"restart N4", "N4 is leader; count(follower) == 3"}});
}

TEST(InBothWorlds, ALeasePassesToAnotherNode) {
  expect_in_both_worlds({"nodes lease-elector 3 lease=400ms answer_timeout=100ms"},
                        {{"", "count(leader) == 1"},
                         {"crash leader", "gained(election_won_total) >= 1; count(leader) == 1"}});
}

TEST(InBothWorlds, EveryBroadcastReachesAProcessThatWasCutOff) {
  for (const std::string guarantee : {"best-effort", "reliable", "fifo", "causal", "total"})
    expect_in_both_worlds({"processes broadcast 3 resend=30ms guarantee=" + guarantee},
                          {{"isolate P3; send P1 post a; send P2 post b",
                            "broadcast_delivered of P1 == 2; broadcast_delivered of P2 == 2; "
                            "broadcast_delivered of P3 == 0"},
                           {"heal", "min(broadcast_delivered) == 2"}});
}

TEST(InBothWorlds, EveryDetectorNoticesACrashAndARestart) {
  for (const std::string detector : {"heartbeat", "phi", "swim"})
    expect_in_both_worlds(
        {"nodes member 4 interval=40ms timeout=200ms swim.ping_timeout=20ms detector=" + detector},
        {{"crash N4",
          "membership_alive of N1 == 3; membership_alive of N2 == 3; membership_alive of N3 == 3"},
         {"restart N4", "min(membership_alive) == 4"}});
}

TEST(InBothWorlds, GossipReachesANodeThatWasDown) {
  for (const std::string spread : {"anti_entropy", "rumors backup=3", "flood"})
    expect_in_both_worlds({"nodes gossip 6 interval=20ms spread=" + spread},
                          {{"crash N6; send N1 say hello", "sum(gossip_known) == 5"},
                           {"restart N6", "sum(gossip_known) == 6"}});
}

TEST(InBothWorlds, ALockOutlivesItsServersLeaderAndItsHolder) {
  for (const std::string agreement : {"raft", "paxos"})
    expect_in_both_worlds(
        {"servers coordination 3 agreement=" + agreement,
         "workers service 3 >servers on.every-100ms='servers.acquire a; work 1h' "
         "to.servers.timeout=1h to.servers.session_timeout=600ms to.servers.check_lease=on"},
        {{"", "count(holder) == 1; count(leader) == 1"},
         {"crash leader; crash holder", "gained(lock_acquired_total) >= 1; count(holder) == 1"}});
}

}  // namespace
