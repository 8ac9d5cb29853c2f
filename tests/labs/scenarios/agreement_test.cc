// The claims of Paxos Made Simple, by section. Each broadcast is tested on what it forbids and the
// next weaker one allows.
#include "tests/labs/scenarios/scenario.h"

namespace {

struct Synod : testing::Test, Scenario {
  Synod() : Scenario({"acceptors synod 3", "proposers synod 2 >acceptors"}) {}
};

TEST_F(Synod, Section22AMajorityChoosesAndAMinorityDoesNot) {
  EXPECT_TRUE(run("crash A1 A2; send P1 propose 1 red; wait 1s").shows("sent(Accept) == 0"));
  EXPECT_TRUE(run("restart A2; wait 1s").shows("heard /decree 1 is red/"));
}

TEST_F(Synod, Section22AValueThatOneAcceptorReportsIsAdoptedEvenIfItWasNotChosen) {
  EXPECT_TRUE(
      run("send P1 propose 1 red; wait 1500us; partition P1 -> A2 A3; wait 10ms; crash P1 A3")
          .shows("heard /accepts red/; gained(synod_learned_total) == 0"));
  EXPECT_TRUE(run("send P2 propose 1 blue; wait 1s").shows("heard /decree 1 is red/"));
}

TEST_F(Synod, Section23ADistinguishedLearnerNeedsOneMessageFromEachAcceptor) {
  run("send P1 propose 1 red; wait 1s");
  EXPECT_EQ(value("sent(Accepted)"), 3);
}

TEST_F(Synod, Section24TwoProposersCanDuelForEverAndRandomTimeoutsEndIt) {
  run("set proposers.retry=3ms; send P1 propose 1 red; wait 1500us; send P2 propose 1 blue; wait "
      "1s");
  EXPECT_TRUE(shows("sent(Accept) > 1000; sent(Accepted) == 0"));
  EXPECT_TRUE(run("set proposers.retry=3ms..20ms; wait 1s")
                  .shows("count(proposer) == 2; gained(synod_learned_total) == 2; no violation"));
}

TEST_F(Synod, Section25AChosenValueSurvivesTheRestartOfEveryNode) {
  run("send P1 propose 1 red; wait 10ms; crash all; restart all");
  EXPECT_TRUE(
      run("send P1 propose 1 blue; wait 1s").shows("heard /decree 1 is red/; no violation"));
}

TEST(SynodAlone, Section25EachProcessCanPlayEveryRole) {
  EXPECT_TRUE(Scenario({"nodes synod 3"})
                  .run("send N1 propose 1 red; wait 1s; crash N1; send N2 propose 1 blue; wait 1s")
                  .shows("gained(synod_learned_total) == 2; no violation"));
}

// Howard, Malkhi and Spiegelman, Flexible Paxos (2016), section 4.2: the two quorum sizes need only
// add up to more than n.
TEST(FlexiblePaxos, ALeaderNeedsOnlyItsAcceptQuorumAndANewOneAQuorumThatMeetsIt) {
  for (int accept = 1; accept <= 5; ++accept) {
    SCOPED_TRACE(accept);
    Scenario cluster({"servers paxos 5 accept_quorum=" + std::to_string(accept),
                      "clients users 1 >servers rate=0 sessions=1 think=20ms keys.count=10 "
                      "mix.reads=0.5 deadline=5s to.servers.attempt_timeout=50ms"});
    const auto first = [](int count) { return " S1..S" + std::to_string(count); };
    cluster.run("send S1 campaign; wait 500ms");
    for (int up = 5; up >= std::max(1, accept - 1); --up) {
      if (up < 5) cluster.run("crash S" + std::to_string(up + 1) + "; wait 50ms");
      EXPECT_TRUE(
          cluster.run("wait 1s").shows(up >= accept ? "ops ok > 0; S1 is leader" : "ops ok == 0"))
          << up << " are up";
    }
    for (int up = 1; up <= 6 - accept; ++up) {
      cluster.run("crash servers; restart" + first(up) + "; wait 1s");
      EXPECT_EQ(cluster.value("gained(consensus_leader_elections_total)") > 0, up + accept > 5)
          << up << " are up";
    }
    EXPECT_TRUE(cluster.run("crash servers; restart servers; wait 2s")
                    .shows("ops ok > 5; linearizable; no violation"));
  }
}

// Whether the last run used the protocol that `agreement` names, and only that one.
testing::AssertionResult runs_on(const Scenario& s, const std::string& part,
                                 const std::string& agreement) {
  const bool raft = s.facts.sent_count(part + "AppendEntries") > 0,
             paxos = s.facts.sent_count(part + "paxos / Accept") > 0;
  if (raft != paxos && paxos == (agreement == "paxos")) return testing::AssertionSuccess();
  return testing::AssertionFailure()
         << "wanted " << agreement << ", but Raft: " << raft << ", Paxos: " << paxos;
}

TEST(OneWordChoosesTheAgreement, OfTheDecisionsOfTwoPhaseCommit) {
  for (const std::string agreement : {"raft", "paxos"}) {
    Scenario bank(
        {"databases database 3 control=locking accounts=6 decisions=replicated snapshot_after=10 "
         "agreement=" +
             agreement,
         "clients users 1 >databases rate=0 sessions=1 keys.count=10 mix.reads=0.5 "
         "txn.transfers=0.5 txn.audits=0.05 txn.lists=0.45 txn.update=change deadline=5s "
         "to.databases.attempt_timeout=200ms"});
    for (const std::string node : {"D1", "D2", "D3", "databases"})
      EXPECT_TRUE(
          bank.run("crash " + node + "; wait 500ms; restart all; wait 2s").shows("ops ok > 5"))
          << agreement << node;
    EXPECT_TRUE(runs_on(bank, "decisions / ", agreement));
    EXPECT_TRUE(
        bank.run("set clients.active=off; wait 3s").shows("strict-serializable; no violation"));
  }
}

TEST(OneWordChoosesTheAgreement, OfTheControllersOfALog) {
  for (const std::string agreement : {"raft", "paxos"}) {
    Scenario log({"brokers broker 3", "quorum controller 3 >brokers agreement=" + agreement,
                  "producers producer 1 >brokers rate=30"});
    log.run("wait 2s; crash controller; crash B1; wait 2s");
    EXPECT_TRUE(log.run("wait 1s").shows("count(controller) == 1; ops ok > 15; no violation"))
        << agreement;
    EXPECT_TRUE(runs_on(log, "", agreement));
  }
}

TEST(OneWordChoosesTheAgreement, OfATotalOrderUntilItsLogExists) {
  for (const auto& [agreement, other] :
       {std::pair<std::string, std::string>{"raft", "paxos"}, {"paxos", "raft"}}) {
    Scenario group({"processes broadcast 3 guarantee=total agreement=" + agreement});
    EXPECT_TRUE(group.run("send P1 post a; send P2 post b; wait 1s")
                    .shows("min(broadcast_delivered) == 2"));
    group.run("set processes.agreement=" + other +
              "; crash all; restart all; send P3 post c; send P1 post d; wait 1s");
    EXPECT_TRUE(group.shows("min(broadcast_delivered) == 4; no violation"));
    EXPECT_TRUE(runs_on(group, "order / ", agreement));
  }
}

bool broadcast_shows(const std::string& guarantee, const std::string& script,
                     const std::string& anomaly) {
  Scenario group({"processes broadcast 3 guarantee=" + guarantee});
  group.run("wait 1010ms;" + script + "; wait 2s");
  EXPECT_TRUE(
      group.shows("no violation; broadcast_held_back of P2 == 0; broadcast_held_back of P3 == 0"));
  return group.shows(anomaly);
}

void expect_first_forbidden_by(const std::string& guarantee, const std::string& script,
                               const std::string& anomaly) {
  bool allowed = true;
  for (const char* item : {"best-effort", "reliable", "fifo", "causal", "total"}) {
    allowed &= item != guarantee;
    EXPECT_EQ(broadcast_shows(item, script, anomaly), allowed) << item;
  }
}

TEST(Broadcasts, BestEffortForbidsLossAndDuplicatesWhileTheSenderLives) {
  EXPECT_TRUE(broadcast_shows(
      "best-effort", "duplicate all 100%; partition P1 -> P3; send P1 post a; wait 2ms; heal",
      "min(broadcast_delivered) == 1; max(broadcast_delivered) == 1"));
}
TEST(Broadcasts, ReliableForbidsThatOnlySomeDeliver) {
  expect_first_forbidden_by("reliable", "partition P1 -> P3; send P1 post a; wait 10ms; crash P1",
                            "broadcast_delivered of P3 == 0");
}
TEST(Broadcasts, FifoForbidsOvertakingWithinOneSender) {
  expect_first_forbidden_by("fifo",
                            "partition P1 -> P3; send P1 post a; wait 2ms; heal; send P1 post b",
                            "heard /a after b/");
}
TEST(Broadcasts, CausalForbidsAnAnswerBeforeItsQuestion) {
  expect_first_forbidden_by(
      "causal", "partition P1 -> P3; send P1 post a; wait 2ms; heal; wait 100ms; send P2 post b",
      "heard /b after a/; heard /a after b/");
}
TEST(Broadcasts, TotalForbidsDifferentOrders) {
  expect_first_forbidden_by("total", "send P1 post a; send P2 post b",
                            "heard /a after b/; heard /b after a/");
}

// Slots can be chosen before they are sent: with a quorum of one, or after a forged Accepted.
TEST(PaxosLeader, SurvivesASnapshotOfSlotsThatItHasNotSentYet) {
  Scenario system(
      {"servers paxos 3 accept_quorum=1 snapshot_after=10 max_in_flight=1",
       "clients users 1 >servers rate=0 sessions=8 mix.reads=0 keys.count=10 deadline=5s"});
  EXPECT_TRUE(
      system.run("delay servers <-> servers 20ms; wait 2s").shows("ops ok > 100; no violation"));
  EXPECT_EQ(system.facts.crashes, 0u);
}

}  // namespace
