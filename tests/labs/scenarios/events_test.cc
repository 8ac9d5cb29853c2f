// An event-sourced ledger.
#include "tests/labs/scenarios/scenario.h"

namespace {

Scenario on_event_log(const std::string& services) {
  return Scenario({services + " >brokers", "brokers broker 3", "controller controller 1 >brokers"});
}

TEST(Ledger, TheHistoryShowsTheEventsThatAWrongSnapshotSkips) {
  for (const std::string flaw : {"off", "on"}) {
    Scenario bank =
        on_event_log("ledger ledger 2 snapshot_every=3 work=100ms flaw.snapshot_ahead=" + flaw);
    bank.run("wait 3s; crash L2; restart L2; wait 2s");
    EXPECT_TRUE(bank.shows(std::string(flaw == "on" ? "not lossless" : "lossless") +
                           "; ordered; phantom-free"));
  }
}

TEST(Ledger, RejectsAnOverdraftAndComputesANewViewFromOldEvents) {
  Scenario bank = on_event_log("ledger ledger 2 rate=0");
  bank.run(
      "wait 2s; send L1 deposit a1 100; wait 50ms; send L1 withdraw a1 70; wait 50ms; send L1 "
      "withdraw a1 70; wait 50ms");
  EXPECT_TRUE(bank.shows("projection_sum of L2 == 30; gained(ledger_rejected_total) == 1"));
  EXPECT_TRUE(bank.run("set ledger.view=spending; wait 1s")
                  .shows("projection_sum of L2 == 70; projection_sum of L1 == 30"));
}

TEST(Ledger, ASnapshotShortensTheReplayAndGivesTheSameRowsAsARebuild) {
  Scenario bank = on_event_log("ledger ledger 2 snapshot_every=10");
  const auto rows = bank.run("wait 4s; set ledger.rate=0; wait 1s").picture("L1").keys->newest;
  EXPECT_TRUE(
      bank.run("crash L2; restart L2; wait 1s").shows("projection_replayed_events of L2 < 10"));
  EXPECT_EQ(bank.picture("L2").keys->newest, rows);
  EXPECT_TRUE(bank.run("send L2 rebuild; wait 1s").shows("projection_replayed_events of L2 > 100"));
  EXPECT_EQ(bank.picture("L2").keys->newest, rows);
}

TEST(Ledger, QueriesAreStaleUnlessTheyWait) {
  Scenario bank = on_event_log("ledger ledger 2 work=10ms");
  EXPECT_TRUE(bank.run("wait 2s").shows(
      "gained(projection_stale_reads_total) > 30; p50(projection_query_latency_ms) < 3ms"));
  bank.run("set ledger.read_your_writes=on; wait 50ms").run("wait 1s");
  EXPECT_TRUE(bank.shows(
      "gained(projection_stale_reads_total) == 0; p50(projection_query_latency_ms) > 9ms"));
}

TEST(Ledger, CannotBeRebuiltAfterRetention) {
  Scenario bank = on_event_log("ledger ledger 2");
  bank.run(
      "set brokers.segment_bytes=200; set brokers.retention_bytes=600; wait 3s; send L2 rebuild; "
      "wait 1s");
  EXPECT_TRUE(bank.shows("heard /no longer has offset 0/; L2 is replaying"));
}

}  // namespace
