// Spanner's reads of the past, its clocks from NTP, and its ranges, which split and merge under
// transactions.
#include "tests/labs/scenarios/scenario.h"

namespace {

const std::string kSpannerTeller = "clients users 1 >stores active=off deadline=5s";
const std::string kSpannerLoad =
    "clients users 2 >stores rate=0 sessions=3 think=10ms keys.count=2 mix.reads=0.5 "
    "txn.transfers=0.5 txn.audits=0.2 txn.lists=0.3 txn.accounts=12 txn.update=change deadline=5s "
    "to.stores.attempt_timeout=1s";

TEST(SpannerPast, ATransactionReadsAsOfAnyMomentAtTheLeaderOrAtACopy) {
  for (const std::string settings : {"read_at=leader", "read_at=nearest", "clocks=hybrid"}) {
    SCOPED_TRACE(settings);
    Scenario bank({"stores spanner 3 " + settings, kSpannerTeller});
    bank.run(
        "wait 2s; send C1 txn put a1 100 put a2 0; wait 1s; send C1 txn add a1 -30 add a2 30; wait "
        "1s");
    bank.run("send S1 split 1; send S1 merge 3; crash S2; restart S2; wait 2s");
    for (const std::string read :
         {"as-of 2500ms expect a1 100 expect a2 0", "as-of 3500ms expect a1 70 expect a2 30",
          "as-of -4s expect a1 100 expect a2 0", "as-of -1ms expect a1 70",
          "as-of 1s expect a1 \"\""})
      EXPECT_TRUE(
          bank.run("send C1 txn " + read + "; wait 200ms").shows("ops ok == 1; sent(Lock) == 0"))
          << read;
    EXPECT_TRUE(
        bank.run("send C1 txn as-of 2500ms expect a1 70; wait 200ms").shows("ops failed == 1"));
    EXPECT_TRUE(bank.run("send C1 txn as-of 1h get a1; wait 200ms").shows("ops failed == 1"))
        << "the future";
    EXPECT_TRUE(bank.run("set stores.staleness=5s; send C1 txn expect a1 100; wait 200ms")
                    .shows("ops ok == 1; serializable"));
  }
}

const std::string kOverwrite =
    "wait 1s; send C1 txn put a1 100 put a2 0; wait 1s; send C1 txn add a1 -30 add a2 30; ";

TEST(SpannerPast, IsCollectedAfterTheRetentionAndThenRefusedByEveryCopy) {
  for (const std::string settings : {"read_at=leader", "read_at=nearest", "agreement=paxos"}) {
    SCOPED_TRACE(settings);
    Scenario bank({"stores spanner 3 ranges=2 retention=2s " + settings, kSpannerTeller});
    bank.run(kOverwrite +
             "wait 1500ms; send C1 txn as-of 1800ms expect a1 100 expect a2 0; wait 200ms");
    EXPECT_TRUE(bank.shows("ops ok == 3; gained(spanner_versions_collected_total) == 0"));
    EXPECT_TRUE(bank.run("wait 1500ms").shows("gained(spanner_versions_collected_total) == 6"))
        << "two keys on three copies";
    for (const std::string change :
         {"wait 1ms",
          "send S1 split 1; wait 500ms; send S1 merge 2; wait 500ms; crash stores; restart all"}) {
      bank.run(change + "; wait 1500ms");
      for (const std::string key : {"a1", "a2"})
        EXPECT_TRUE(bank.run("send C1 txn as-of 1800ms get " + key + "; wait 100ms")
                        .shows("ops failed == 1; heard /too old/"));
      EXPECT_TRUE(bank.run("send C1 txn as-of -1s expect a1 70 expect a2 30; wait 100ms")
                      .shows("ops ok == 1; no violation"));
    }
  }
}

TEST(SpannerPast, AnOpenReadHoldsCollectionBack) {
  Scenario bank(
      {"stores spanner 3 ranges=1 retention=2s",
       kSpannerTeller + " to.stores.only_server=1 to.stores.attempt_timeout=10s deadline=1m"});
  bank.run("send S2 campaign; " + kOverwrite + "wait 1s");
  // The leader hears of the read, but its gateway does not hear the answer, and asks again.
  EXPECT_TRUE(bank.run("partition S2 -> S1; send C1 txn as-of 1800ms expect a1 100; wait 2500ms")
                  .shows("ops ok == 0; gained(spanner_versions_collected_total) == 0"));
  EXPECT_TRUE(bank.run("heal; wait 2s")
                  .shows("ops ok == 1; gained(spanner_versions_collected_total) == 6"));
}

TEST(SpannerPast, CannotBeWrittenNorBeReadFromADatabaseWithoutClocks) {
  Scenario bank({"stores database 1", kSpannerTeller});
  EXPECT_TRUE(bank.run("send C1 txn as-of 0 get a1; wait 200ms").shows("ops failed == 1"));
  for (const std::string words : {"as-of 1s put a1 5", "get a1 as-of 1s", "as-of soon get a1"})
    EXPECT_THROW(bank.run("send C1 txn " + words), world::BadCommand) << words;
}

// C1 times out and retries at another node. That attempt gets no lock and gives up, and finds that
// the first one has committed.
TEST(SpannerClocks, ARetryDoesNotReportACommitBeforeItsCommitWaitIsOver) {
  Scenario bank(
      {"stores spanner 3 ranges=1 clock_error=200ms lease=1m attempt_timeout=20ms attempts=1",
       kSpannerTeller + " to.stores.attempt_timeout=50ms"});
  EXPECT_TRUE(bank.run("wait 2s; send C1 txn add a1 1; wait 350ms")
                  .shows("gained(spanner_aborts_total) >= 1; ops ok == 0"));
  EXPECT_TRUE(bank.run("wait 200ms").shows("ops ok == 1"));
  EXPECT_TRUE(bank.run("send C1 txn expect a1 1; wait 1s")
                  .shows("ops ok == 1; strict-serializable; no violation"));
}

TEST(SpannerCost, WithATableOfRangesAWriteTakesOneRequestAndOneLogEntry) {
  Scenario bank({"stores spanner 3 ranges=12 lease=1m",
                 kSpannerTeller + " to.stores.range_cache=on to.stores.attempt_timeout=100ms"});
  const auto write_all = [&]() -> Scenario& {
    std::string script;
    for (int i = 1; i <= 10; ++i)
      script += "send C1 txn add a" + std::to_string(i) + " 1; wait 20ms; ";
    return bank.run(script);
  };
  bank.run("wait 1s; send C1 txn get a1; wait 50ms");
  EXPECT_TRUE(
      write_all().shows("ops ok == 10; sent(Lock) == 0; sent(CommitRequest) == 0; "
                        "gained(consensus_proposals_total) == 10"));
  bank.run("set clients.to.stores.range_cache=off");
  EXPECT_TRUE(write_all().shows("ops ok == 10; sent(Lock) > 0"));
}

TEST(TimeServers, OfStratumTwoPassOnTheTimeWithTheirOwnError) {
  Scenario s({"first ntp 1", "second ntp 1 >first", "third ntp 1 >second"});
  s.run("skew S1 +3s; skew T1 -5s; wait 10s");
  EXPECT_TRUE(s.shows("T1 is synchronised; ntp_error_bound_ms of T1 > ntp_error_bound_ms of S1"));
  EXPECT_NEAR(s.value("ntp_correction_ms of T1"), 5000, 10);
  EXPECT_TRUE(s.run("skew S1 0s; skew T1 0s; skew F1 +1s; wait 30s").shows("no violation"));
}

TEST(SpannerClocks, DriftWhileTimeServersAreDownWidensTheBoundAndCommitsWaitLonger) {
  Scenario bank(
      {"stores spanner 3 >time machine.size=ideal ntp.poll=100ms ntp.max_drift_ppm=10000 "
       "ntp.compensate_drift=off",
       "time ntp 3", kSpannerLoad});
  EXPECT_TRUE(bank.run("drift S1 +1%; drift S2 -1%; wait 1500ms").shows("ops ok > 20"));
  const double wait = bank.value("p50(spanner_commit_wait_ms)"),
               error = bank.value("max(spanner_clock_error_ms)");
  bank.run("crash time; wait 1500ms").run("wait 1s");
  EXPECT_GT(bank.value("max(spanner_clock_error_ms)"), error + 15);
  EXPECT_GT(bank.value("p50(spanner_commit_wait_ms)"), wait + 15);
  EXPECT_TRUE(bank.shows("ops ok > 10; strict-serializable; no violation"));
}

const std::string kReshaping =
    "send S1 split 1; wait 300ms; send S2 split 2; wait 300ms; send S3 merge 3; wait 300ms; send "
    "S1 split 4; wait 300ms; "
    "send S1 merge 2; wait 300ms; send S2 merge 4; wait 500ms";

TEST(SpannerRanges, SplitAndMergeUnderTransfersAndNoTransactionFails) {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    Scenario bank({"stores spanner 3 clock_error=1ms", kSpannerLoad}, seed);
    bank.run("wait 1500ms; send C1 txn add a1 1000; wait 100ms").run(kReshaping);
    EXPECT_TRUE(bank.shows(
        "gained(store_splits_total) == 3; gained(store_merges_total) == 3; ops ok > 300"))
        << seed;
    EXPECT_TRUE(bank.shows("ops failed == 0; ops unknown == 0; p99(user_latency_ms) < 300"))
        << seed;
    EXPECT_TRUE(bank.shows("strict-serializable; no violation")) << seed;
  }
}

TEST(SpannerRanges, SplitByThemselvesUnderLoadAndMergeWhenItIsGone) {
  Scenario bank(
      {"stores spanner 3 clock_error=1ms ranges=1 split_load=300 merge_load=20", kSpannerLoad});
  EXPECT_TRUE(bank.run("wait 3s").shows(
      "gained(store_splits_total) >= 2; gained(store_merges_total) == 0"));
  EXPECT_TRUE(bank.run("set clients.active=off; wait 12s")
                  .shows("sum(store_ranges_led) == 1; strict-serializable; no violation"));
}

TEST(SpannerRanges, OneThatDoesNotWaitForPreparedTransactionsLosesMoneyAndTheSumShowsIt) {
  int caught = 0;
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    Scenario bank({"stores spanner 3 clock_error=1ms flaw.no_drain=on", kSpannerLoad}, seed);
    caught +=
        bank.run("wait 1600ms").run(kReshaping).shows("violation /sum of all accounts/") ? 1 : 0;
  }
  EXPECT_GT(caught, 0);
}

}  // namespace
