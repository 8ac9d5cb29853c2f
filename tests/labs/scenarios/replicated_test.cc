// Databases, sagas and indexed tables on replicated ranges lose nothing with a node, and keep
// serving without it.
#include "tests/labs/scenarios/scenario.h"

namespace {

const std::string kReplicatedBank =
    "databases replicated-database 3 control=locking accounts=6 resend=20ms attempt_timeout=200ms";
const std::string kReplicatedTellers =
    "clients users 2 >databases active=off deadline=5s to.databases.attempt_timeout=100ms";
const std::string kReplicatedLoad =
    "clients users 2 >databases rate=0 sessions=1 think=20ms keys.count=10 mix.reads=0.5 "
    "txn.transfers=0.5 txn.audits=0.05 txn.lists=0.45 txn.accounts=6 txn.update=change deadline=5s "
    "to.databases.attempt_timeout=100ms";

// A node that is down keeps its last value, so sum() would count its shards twice.
double sum_on(const Scenario& system, const std::string& metric,
              std::initializer_list<const char*> nodes) {
  double sum = 0;
  for (const char* node : nodes) sum += system.value(metric + " of " + node);
  return sum;
}

TEST(ReplicatedDatabase, ATransferSurvivesTheLossOfEitherNodeAtEveryStep) {
  for (const std::string node : {"D1", "D2"})
    for (int ms = 0; ms < 30; ms += 2) {
      SCOPED_TRACE(node + " after " + std::to_string(ms) + " ms");
      Scenario bank({kReplicatedBank, kReplicatedTellers});
      bank.run("wait 50ms; send C1 txn add a1 -60 add a2 60; wait " + std::to_string(ms) +
               "ms; crash " + node + "; wait 1200ms");
      EXPECT_TRUE(bank.shows("ops ok == 1; sent(Vote) >= 1"));
      EXPECT_TRUE(bank.run("send C2 txn expect a1 40 expect a2 160; wait 400ms")
                      .shows("ops ok == 1; no violation"));
    }
}

// D1 aborts the transaction, but its reply is slow. Meanwhile C1 retries at the new leader, where
// the condition is met.
TEST(ReplicatedDatabase, AnEarlierLeadersAbortDoesNotEndATransactionThatRunsAgain) {
  Scenario bank({"databases replicated-database 3 rebalance_leaders=0s", kReplicatedTellers});
  bank.run(
      "wait 1s; send C1 txn get a1; wait 100ms; delay D1 -> C1 150ms; send C1 txn expect a1 105 "
      "add a1 1; wait 20ms");
  bank.run(
      "send D1 transfer 1 D2; wait 20ms; send C2 txn add a1 5; wait 68ms; delay D2 -> C1 100ms; "
      "wait 600ms; delay all off");
  EXPECT_TRUE(
      bank.run("send C2 txn expect a1 106; wait 500ms").shows("ops ok == 1; strict-serializable"));
}

TEST(ReplicatedDatabase, ServesThroughOneNodeAfterSomeShardsHaveChangedLeaders) {
  Scenario bank({"databases replicated-database 3 control=locking rebalance_leaders=0s",
                 "clients users 1 >databases rate=0 sessions=4 think=5ms keys.count=10 "
                 "mix.reads=0.5 txn.transfers=0.5 txn.lists=0.5 txn.accounts=60 txn.update=change "
                 "deadline=5s to.databases.attempt_timeout=100ms to.databases.only_server=2"});
  bank.run("wait 1s; send D1 transfer 1 D2; wait 1s");
  EXPECT_TRUE(bank.run("wait 1s").shows("ops ok > 20; no violation"));
}

// D1 is cut off with a move in one open slot. If its decision to commit were in the next, D2 could
// abort in the first slot, and D1 would later inherit the commit as well.
TEST(ReplicatedDatabase, OnPaxosNoWriteFollowsAPendingMove) {
  for (int ms = 10; ms < 30; ms += 3) {
    Scenario bank(
        {"databases replicated-database 5 control=locking agreement=paxos presumed_abort=off "
         "rebalance_leaders=0s",
         "clients users 2 >databases active=off deadline=5s to.databases.attempt_timeout=2s"});
    bank.run("wait 1s; send C1 txn get a1; wait 200ms; send C1 txn add a1 -60 add a5 60; wait " +
             std::to_string(ms) + "ms");
    bank.run(
        "partition D1 -> D2 D3; delay D5 -> D1 100ms; send D1 move 1 D3 D4; wait 110ms; isolate "
        "D5");
    bank.run(
        "send D2 range 1 / campaign; wait 30ms; heal D1 | D2 D3; wait 60ms; send D2 transfer 1 D1; "
        "wait 40ms");
    bank.run("delay all off; heal; wait 3s");
    EXPECT_TRUE(bank.run("send C2 txn get a1 get a5; wait 1s")
                    .shows("ops ok >= 1; strict-serializable; no violation"))
        << ms;
  }
}

TEST(ReplicatedDatabase, WithOneCopyALostNodeTakesItsShardAlong) {
  Scenario bank({kReplicatedBank + " copies=1", kReplicatedTellers});
  EXPECT_TRUE(bank.run("wait 50ms; send C1 txn get a1; wait 50ms").shows("ops ok == 1"));
  EXPECT_TRUE(bank.run("crash D1; send C1 txn get a1; wait 2s").shows("ops ok == 0"));
}

TEST(ReplicatedDatabase, KeepsItsSumAndItsIsolationWhenANodeIsLostUnderLoad) {
  for (const std::string settings :
       {"agreement=raft", "agreement=paxos", "protocol=three-phase", "control=mvcc"}) {
    SCOPED_TRACE(settings);
    Scenario bank({kReplicatedBank + " snapshot_after=3 " + settings, kReplicatedLoad});
    EXPECT_TRUE(bank.run("wait 500ms").shows("ops ok > 3; gained(consensus_snapshots_total) > 0"));
    bank.run("crash D1; wait 800ms");
    EXPECT_TRUE(bank.run("wait 1s").shows("ops ok > 5; ops unknown == 0"));
    EXPECT_TRUE(
        bank.run("set clients.active=off; wait 1s").shows("strict-serializable; no violation"));
    EXPECT_EQ(sum_on(bank, "database_accounts_sum", {"D2", "D3"}), 600);
  }
}

TEST(ReplicatedDatabase, ADeposedLeaderAnswersNoRead) {
  Scenario bank({kReplicatedBank + " check_quorum=off", kReplicatedTellers});
  bank.run(
      "wait 50ms; send C2 txn get a1; wait 50ms; partition D1 C2 | D2 D3 C1; send C1 txn put a1 5; "
      "wait 1s");
  EXPECT_TRUE(bank.shows("ops ok == 2; D1 is leader"));
  EXPECT_TRUE(bank.run("send C2 txn get a1; wait 500ms").shows("ops ok == 0; ops failed == 0"));
  EXPECT_TRUE(bank.run("heal; wait 500ms").shows("ops ok == 1; strict-serializable"));
}

TEST(ReplicatedDatabase, ReplacesLostCopiesAndSoOutlivesAllThatAShardBeganWith) {
  Scenario bank(
      {"databases replicated-database 6 accounts=6 replace_after=400ms", kReplicatedTellers});
  bank.run(
      "wait 50ms; send C1 txn add a1 7; wait 50ms; crash D1; wait 1500ms; crash D2; wait 1500ms; "
      "crash D3; wait 1s");
  EXPECT_TRUE(bank.run("send C2 txn expect a1 107; wait 500ms").shows("ops ok == 1; no violation"));
}

TEST(ReplicatedDatabase, ANodeThatReturnsGetsAShardBackWhileTransfersGoOn) {
  Scenario bank({kReplicatedBank, kReplicatedLoad});
  EXPECT_TRUE(bank.run("wait 100ms; crash D1; wait 600ms; restart D1; wait 50ms")
                  .shows("store_ranges_led of D1 == 0"));
  EXPECT_TRUE(bank.run("wait 2s").shows(
      "min(store_ranges_led) == 1; ops ok > 10; strict-serializable; no violation"));
}

TEST(ReplicatedDatabase, ServesAgainAfterAHandoverThatFails) {
  Scenario bank({kReplicatedBank, kReplicatedTellers});
  bank.run("wait 50ms; crash D3; send D1 transfer 1 D3; send C1 txn add a1 1; wait 1s");
  EXPECT_TRUE(bank.shows("ops ok == 1; heard /runs shard 1/; no violation"));
}

TEST(ReplicatedDatabase, MovesACopyOnCommandAndShowsWhereShardsRun) {
  Scenario bank({"databases replicated-database 4 rebalance_leaders=0s", kReplicatedTellers});
  EXPECT_EQ(bank.run("wait 300ms; send C1 txn add a1 7; wait 50ms").picture("D2").strips.at(0).name,
            "shard 2");
  bank.run("send D2 move 1 D1 D4; wait 1s");
  EXPECT_TRUE(bank.shows("gained(store_moves_total) >= 1; heard /runs shard 1/"));
  EXPECT_TRUE(bank.run("send C1 txn expect a1 107; wait 500ms").shows("ops ok == 1; no violation"));
  EXPECT_THROW(bank.run("send D2 split 2"), world::BadCommand);
  EXPECT_THROW(bank.run("set databases.decisions=replicated"), world::BadCommand);
}

TEST(ReplicatedDatabase, ItsInvariantsWatchTheShards) {
  Scenario bank({kReplicatedBank + " flaw.unlogged_votes=on", kReplicatedTellers});
  EXPECT_TRUE(bank.run("wait 50ms; send C1 txn add a1 -1 add a2 1; wait 100ms")
                  .shows("ops ok == 1; no violation"));
  EXPECT_TRUE(bank.run("crash D2; wait 1s").shows("violation"));
}

TEST(ReplicatedSaga, EndsOrIsUndoneWhenAnyNodeIsLostHalfway) {
  for (const std::string way : {"orchestrated", "choreographed"})
    for (const std::string node : {"S1", "S2", "S3"})
      for (const std::string last : {"-70", "-500"}) {
        SCOPED_TRACE(way + ", " + node + ", " + last);
        Scenario bank(
            {"services replicated-saga 3 accounts=3 pause=50ms step_timeout=2s style=" + way,
             "clients users 1 >services active=off deadline=5s to.services.attempt_timeout=100ms"});
        bank.run("wait 50ms; send C1 txn add a1 50 add a2 20 add a3 " + last + "; wait 80ms");
        EXPECT_TRUE(bank.shows("sum(saga_accounts_sum) == 370"));
        EXPECT_TRUE(bank.run("crash " + node + "; wait 1500ms")
                        .shows(last == "-70" ? "ops ok == 1" : "ops failed == 1"));
        EXPECT_EQ(bank.value("sum(saga_accounts_sum)") - bank.value("saga_accounts_sum of " + node),
                  300);
        EXPECT_TRUE(bank.shows("no violation"));
      }
}

TEST(ReplicatedTable, KeepsItsRowsAndItsIndexWhenANodeIsLostUnderWrites) {
  for (const std::string index : {"local", "global"}) {
    SCOPED_TRACE(index);
    Scenario table(
        {"shards replicated-table 4 rows=40 values=4 index=" + index,
         "clients users 2 >shards rate=0 sessions=1 think=5ms keys.count=1000 mix.reads=0.2 "
         "values=1 find_back=true deadline=5s to.shards.attempt_timeout=100ms"});
    EXPECT_TRUE(table.run("wait 500ms").shows("ops ok > 10"));
    table.run("crash S2; wait 800ms");
    EXPECT_TRUE(
        table.run("wait 500ms").shows("ops ok > 10; ops unknown == 0; linearizable; no violation"));
    EXPECT_EQ(table.facts.counter_total("index_missed_total"), 0);
    EXPECT_TRUE(table.run("send C1 find v3; wait 300ms").shows("heard /found 10 rows/"));
    EXPECT_TRUE(table.run("send S1 damage; send S1 verify").shows("heard /index is corrupt/"));
  }
}

TEST(SpannerClients, GoOnThroughAnotherNodeWhenTheirsIsLost) {
  for (const std::string range_cache : {"off", "on"})
    for (const std::string node : {"D1", "D2", "D3"}) {
      Scenario bank({"databases spanner 3 ranges=1",
                     kReplicatedTellers + " to.databases.range_cache=" + range_cache});
      bank.run("wait 1s; send C1 txn add a1 1; wait 50ms; crash " + node +
               "; send C1 txn add a1 1; wait 2s");
      EXPECT_TRUE(bank.run("send C1 txn expect a1 2; wait 500ms").shows("ops ok == 1"))
          << range_cache << ", " << node;
    }
}

}  // namespace
