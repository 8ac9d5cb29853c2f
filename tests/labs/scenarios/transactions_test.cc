// ACID letter by letter, locks across databases, and what each kind of index costs.
#include "tests/labs/scenarios/scenario.h"

namespace {

const std::string kBank = "databases database 3 control=locking accounts=6 resend=20ms pause=1ms";
const std::string kTellers =
    "clients users 3 >databases active=off deadline=5s to.databases.attempt_timeout=50ms";

// Two transfers that conflict, and a fault at every millisecond of them, on the coordinator and on
// a participant.
TEST(Acid, HoldsThroughACrashATornWriteOrAFullDiskAtEveryStep) {
  for (const std::string fault :
       {"crash D1", "crash D2", "disk D1 torn", "disk D2 torn", "disk D1 full", "disk D2 full"}) {
    std::uint64_t crashes = 0;
    for (int ms = 0; ms < 25; ++ms) {
      SCOPED_TRACE(fault + " after " + std::to_string(ms) + " ms");
      Scenario bank({kBank, kTellers});
      bank.run(
          "disk databases slow 1ms; send C1 txn get a1 require 60 add a1 -60 add a2 60; send C2 "
          "txn get a1 require 60 add a1 -60 "
          "add a2 60; wait " +
          std::to_string(ms) + "ms;" + fault + "; wait 100ms; disk all ok");
      if (bank.facts.crashes > 0) bank.world.apply("restart all");
      bank.world.run_for(std::chrono::seconds(4));
      crashes += bank.facts.crashes;
      EXPECT_TRUE(bank.shows("ops ok == 1; ops failed == 1")) << "consistent: a1 is not overdrawn";
      EXPECT_TRUE(bank.shows("sum(database_accounts_sum) == 600; no violation")) << "atomic";
      bank.run(
          "crash databases; restart databases; send C3 txn expect a1 40 expect a2 160; wait 1s");
      EXPECT_TRUE(bank.shows("ops ok == 1")) << "durable";
      EXPECT_TRUE(bank.shows("strict-serializable")) << "isolated";
    }
    EXPECT_GT(crashes, 10u) << fault;
  }
}

TEST(Acid, ADiskThatLosesSyncsBreaksDurabilityAndIsCaught) {
  Scenario bank({kBank, kTellers});
  EXPECT_TRUE(bank.run("disk D2 lossy; send C1 txn add a1 -60 add a2 60; wait 1s; crash D2; "
                       "restart D2; wait 1s")
                  .shows("ops ok == 1; violation /Durability/"));
}

// The disk starts losing syncs at each millisecond of a transfer in turn. The checks report
// whatever the crash then loses.
TEST(Acid, LostSyncsAtEveryStepAreHarmlessOrCaught) {
  for (const std::string node : {"D1", "D2"}) {
    int caught = 0, harmless = 0;
    for (int ms = 0; ms < 25; ++ms) {
      SCOPED_TRACE(node + " after " + std::to_string(ms) + " ms");
      Scenario bank({kBank, kTellers});
      bank.run("disk databases slow 1ms; send C1 txn add a1 -60 add a2 60; wait " +
               std::to_string(ms) + "ms; disk " + node + " lossy; wait 200ms; crash " + node +
               "; disk all ok; restart " + node + "; wait 1s");
      EXPECT_TRUE(bank.shows("ops ok == 1"));
      bank.run("send C3 txn expect a1 40 expect a2 160; wait 1s");
      const bool intact = bank.shows("ops ok == 1");
      EXPECT_TRUE(bank.shows(intact ? "no violation" : "violation /Durability/"));
      ++(intact ? harmless : caught);
    }
    EXPECT_GT(caught, 5) << node;
    EXPECT_GT(harmless, 2) << node;
  }
}

TEST(Phantoms, TwoScansOfARunningDatabaseMissEachOthersKeysUnlessItIsSerializable) {
  const std::string both =
      "send C1 txn scan x at 20ms put x1 1; send C2 txn scan x at 20ms put x2 1; wait 1s";
  EXPECT_TRUE(Scenario({"databases database 1 isolation=snapshot", kTellers})
                  .run(both)
                  .shows("ops ok == 2; snapshot-isolation; not serializable"));
  EXPECT_TRUE(Scenario({"databases database 1", kTellers})
                  .run(both)
                  .shows("ops ok == 2; strict-serializable"));
}

TEST(Versions, ADatabaseShowsThemInChainsAndWhoHoldsThemBack) {
  Scenario bank({"databases database 1 accounts=2 attempt_timeout=1m gc_interval=50ms", kTellers});
  bank.run(
      "send C1 txn get a2 at 1s; wait 50ms; send C2 txn add a1 -5; wait 50ms; send C2 txn add a1 "
      "-5; wait 200ms");
  const auto chain = [&] { return bank.picture("D1").keys.value().newest.at(0).values.at(0).text; };
  EXPECT_EQ(chain(), "90 \u2190 95 \u2190 100");
  const core::LogOverview commits = bank.picture("D1").strips.at(0);
  EXPECT_EQ(commits.end - commits.cursors.at(0).at, 2u);
  bank.run("wait 1s");
  EXPECT_EQ(chain(), "90");
  EXPECT_TRUE(bank.picture("D1").strips.at(0).cursors.empty());
}

TEST(Sagas, AServiceShowsHowFarItsSagasHaveComeAndWhatTheyLock) {
  Scenario bank({"services saga 3 pause=100ms step_timeout=10s",
                 "clients users 1 >services active=off deadline=5s"});
  bank.run("send C1 txn add a1 50 add a2 20 add a3 -500; wait 150ms");
  const core::LogOverview forward = bank.picture("S1").strips.at(0);
  EXPECT_EQ(std::pair(forward.readable, forward.end),
            (std::pair<std::uint64_t, std::uint64_t>(2, 3)));
  EXPECT_EQ(bank.picture("S2").locks, (std::vector<core::LockRow>{{"a2", {forward.name}, {}}}));
  EXPECT_EQ(bank.run("wait 100ms").picture("S1").strips.at(0).name, "undo " + forward.name);
  bank.run("wait 2s");
  EXPECT_TRUE(bank.picture("S1").strips.empty() && bank.picture("S2").locks.empty());
}

TEST(Deadlocks, AProbeFindsACycleOverThreeDatabasesAndAbortsOneMember) {
  Scenario bank({kBank + " attempt_timeout=1m deadlocks=ignore", kTellers});
  bank.run(
      "send C1 txn add a1 1 add a2 1; send C2 txn add a2 1 add a3 1; send C3 txn add a3 1 add a1 "
      "1; wait 1s");
  EXPECT_TRUE(bank.shows("ops ok == 0; sum(database_lock_waiting) == 3"));
  EXPECT_EQ(bank.picture("D1").waits.size(), 1u) << "no database sees the cycle";
  EXPECT_TRUE(bank.run("set databases.deadlocks=detect; wait 1s")
                  .shows("ops ok == 3; gained(database_deadlocks_total) == 1; "
                         "gained(database_aborts_total) == 1"));
}

TEST(Deadlocks, ALongWaitWithoutACycleAbortsNothing) {
  Scenario bank({kBank, kTellers});
  bank.run(
      "send C1 txn add a1 1 at 500ms; wait 5ms; send C2 txn add a2 1 add a1 1; wait 5ms; send C3 "
      "txn add a3 1 add a2 1; wait 1s");
  EXPECT_TRUE(bank.shows("sent(Probe) > 10; ops ok == 3; gained(database_aborts_total) == 0"));
}

TEST(Capacity, ADatabaseServesWhatItsCoresCanAndQueuesTheRest) {
  Scenario system(
      {"db database 1 machine.cores=2 time=10ms", "users users 1 >db rate=100 deadline=10s"});
  EXPECT_TRUE(system.run("wait 2s").shows("ops ok > 170; p99(user_latency_ms) < 50"));
  system.run("set users.rate=400; wait 1s");
  EXPECT_NEAR(system.run("wait 1s").value("gained(database_commits_total)"), 200, 5);
  EXPECT_TRUE(system.shows("p50(user_latency_ms) > 500; linearizable"));
}

TEST(Handlers, RunStatementsAndFindRowsByValue) {
  Scenario system(
      {"db database 1", "rows table 4 rows=40 values=4 index=global", "ledger saga 3",
       "front service 1 >db >rows >ledger on.pay='db.txn add a1 -{value} add a2 {value}' "
       "on.book='ledger.txn add a1 -{value} add a2 {value}' on.search=rows.find",
       "clients users 1 >front active=off"});
  LastCompletion last;
  system.world.add_listener(&last);
  const auto result_of = [&](const std::string& call) {
    system.run("send C1 call " + call + "; wait 200ms");
    return last.result;
  };
  EXPECT_EQ(result_of("pay k 30").outcome, core::Outcome::ok);
  EXPECT_TRUE(
      system.shows("gained(database_commits_total) == 1; sum(database_accounts_sum) == 1000"));
  EXPECT_EQ(result_of("book k 60").outcome, core::Outcome::ok);
  EXPECT_EQ(result_of("book k 60").outcome, core::Outcome::failed) << "a1 has only 40 left";
  EXPECT_EQ(std::ranges::count(result_of("search k v3").value.value_or(""), 'r'), 10);
}

TEST(Starvation, ReadersKeepAWriterOutUntilQueuesAreFair) {
  Scenario bank(
      {"databases database 1 control=locking fair_queues=off attempt_timeout=1m pause=5ms",
       "clients users 1 >databases rate=200 txn.audits=1 deadline=5s"});
  EXPECT_TRUE(bank.run("wait 100ms; send C1 txn add a1 7; wait 1s")
                  .shows("sum(database_accounts_sum) == 1000"));
  EXPECT_TRUE(bank.run("set databases.fair_queues=on; wait 100ms")
                  .shows("sum(database_accounts_sum) == 1007"));
}

struct Table : Scenario {
  explicit Table(const std::string& index)
      : Scenario({"shards table 4 machine.size=ideal rows=400 index=" + index,
                  "clients users 1 >shards active=off rate=0 sessions=1 think=10ms keys.count=10 "
                  "mix.reads=0 values=20 find_back=true deadline=5s"}) {
    run("wait 500ms");
  }
};

TEST(Indexes, AllFindTheSameRowsAtDifferentCosts) {
  const std::string find = "send C1 find v3; wait 100ms";
  EXPECT_TRUE(Table("none").run(find).shows(
      "heard /found 20 rows/; sent(Search) == 4; gained(index_reads_total) == 400"));
  EXPECT_TRUE(Table("local").run(find).shows(
      "heard /found 20 rows/; sent(Search) == 4; gained(index_reads_total) < 40"));
  EXPECT_TRUE(Table("global").run(find).shows(
      "heard /found 20 rows/; sent(Search) == 0; gained(index_reads_total) < 26"));
}

TEST(Indexes, AWritePaysForWhatAFindSaves) {
  const std::string put = "send C1 put r1 v3; wait 500ms";
  EXPECT_TRUE(Table("none").run(put).shows(
      "gained(index_entries_written_total) == 0; p50(index_write_ms) == 2"));
  EXPECT_TRUE(Table("local").run(put).shows(
      "gained(index_entries_written_total) == 2; p50(index_write_ms) == 2"));
  EXPECT_TRUE(Table("global").run(put).shows(
      "gained(index_entries_written_total) == 4; p50(index_write_ms) == 4"));
  EXPECT_TRUE(Table("global-async")
                  .run(put)
                  .shows("gained(index_entries_written_total) == 2; p50(index_write_ms) == 2"));
}

TEST(Indexes, OnlyAnAsynchronousOneMissesAcknowledgedWrites) {
  const std::string load = "jitter shards <-> shards 20ms; set clients.active=on; wait 2s";
  for (const char* index : {"local", "global"})
    EXPECT_TRUE(
        Table(index).run(load).shows("ops ok > 20; gained(index_missed_total) == 0; no violation"))
        << index;
  EXPECT_TRUE(
      Table("global-async").run(load).shows("gained(index_missed_total) > 20; no violation"));
}

TEST(Indexes, ACorruptOneAnswersWronglyUntilItIsFoundAndRebuilt) {
  for (const char* index : {"local", "global"}) {
    Table table(index);
    EXPECT_TRUE(
        table.run("send shards damage; send C1 find v3; wait 100ms").shows("heard /found/"));
    EXPECT_FALSE(table.shows("heard /found 20 rows/"));
    EXPECT_TRUE(
        table.run("send shards verify; wait 1ms").shows("sum(index_corrupt_entries) >= 200"));
    EXPECT_TRUE(table.run("send shards reindex; send C1 find v3; wait 100ms")
                    .shows("heard /found 20 rows/; sum(index_corrupt_entries) == 0"));
  }
}

}  // namespace
