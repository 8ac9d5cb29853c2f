// What stream jobs and samplers claim. `no violation` means that every checkpoint agreed with a
// single machine.
#include "tests/labs/scenarios/scenario.h"

namespace {

Scenario stream_job(const std::string& job = "", const std::string& sources = "") {
  return Scenario({"sources stream-source 2 " + sources, "workers stream-worker 3 >sources",
                   "job stream-job 1 >workers " + job});
}

TEST(Streams, EveryQueryGivesTheSameWindowsAfterCrashesAndRescalingAsOneUndisturbedWorker) {
  for (const std::string query : {"window=tumbling", "window=sliding", "window=session gap=10ms",
                                  "join=on", "min_amount=40 multiply=3"}) {
    SCOPED_TRACE(query);
    Scenario calm = stream_job(query + " parallelism=1", "delayed=0.2"),
             rough = stream_job(query, "delayed=0.2");
    calm.run("wait 4025ms; set sources.rate=0; wait 3s");
    rough.run(
        "wait 900ms; crash W1; wait 1400ms; restart W1; set job.parallelism=3; wait 800ms; crash "
        "S1; restart S1; wait 800ms;"
        "crash J1; restart J1; wait 125ms; set sources.rate=0; wait 3s");
    EXPECT_TRUE(
        rough.shows("no violation; gained(stream_restarts_total) >= 4; "
                    "gained(stream_replayed_events_total) > 1000"));
    EXPECT_TRUE(
        calm.shows("no violation; gained(stream_results_total) > 70; "
                   "gained(stream_late_events_total) > 1000"));
    EXPECT_EQ(rough.value("gained(stream_results_total)"),
              calm.value("gained(stream_results_total)"));
    EXPECT_EQ(rough.picture("J1").windows, calm.picture("J1").windows);
  }
}

TEST(Streams, WithoutCheckpointsARollbackPublishesResultsTwice) {
  Scenario s = stream_job("checkpoint_every=0s");
  EXPECT_EQ(s.run("wait 1s").picture("J1").windows->newest.at(0).events, 1000u);
  EXPECT_EQ(s.run("crash W1; wait 2s").picture("J1").windows->newest.at(0).events, 2000u);
}

TEST(Streams, TheJobRecoversFromAWipedDisk) {
  for (const std::string node : {"S1", "W1", "J1"}) {
    Scenario s = stream_job();
    s.run("wait 1s; crash " + node + "; restart " + node + " wipe; wait 1s");
    EXPECT_TRUE(s.run("wait 2s").shows("gained(stream_checkpoints_total) >= 3; no violation"))
        << node;
  }
}

TEST(Streams, ForgedMessagesCrashNoNode) {
  for (const std::string node : {"S1", "W1", "J1"})
    for (const std::string lie : {" forge", " replay", " equivocate"})
      EXPECT_TRUE(
          stream_job().run("wait 600ms; lie " + node + lie + "; wait 3s").shows("count(down) == 0"))
          << node << lie;
}

TEST(Streams, AToleranceAsLongAsTheDelayTradesDropsForLatency) {
  Scenario s = stream_job("checkpoint_every=200ms", "delayed=0.2");
  EXPECT_NEAR(s.run("wait 3s").value("gained(stream_late_events_total)"), 0.18 * 6000, 150);
  EXPECT_NEAR(s.value("p50(stream_result_latency_ms)"), 300, 110);
  s.run("set job.tolerance=1s; wait 2s");
  EXPECT_TRUE(s.run("wait 3s").shows("gained(stream_late_events_total) == 0; no violation"));
  EXPECT_NEAR(s.value("p50(stream_result_latency_ms)"), 1200, 110);
}

TEST(Streams, OneSlowWorkerSlowsAllAndTheBacklogStaysInTheLog) {
  Scenario s = stream_job("buffer=100");
  s.run("set W1 time=2ms; wait 2s");
  EXPECT_NEAR(s.run("wait 4s").value("gained(stream_events_total)"), 2 * 500 * 4, 300);
  EXPECT_TRUE(
      s.shows("max(stream_buffered_events) <= 250; sum(stream_source_lag_events) > 4000; "
              "max(stream_backpressure) == 1"));
  EXPECT_TRUE(s.run("set W1 time=200us; wait 4s")
                  .shows("sum(stream_source_lag_events) == 0; no violation"));
}

TEST(Streams, RescalingClearsABacklogUnlessOneKeyCausesIt) {
  Scenario s = stream_job("buffer=100 parallelism=1");
  EXPECT_TRUE(
      s.run("set workers.time=830us; wait 2s").shows("sum(stream_source_lag_events) > 1000"));
  EXPECT_TRUE(s.run("set job.parallelism=3; wait 3s").shows("sum(stream_source_lag_events) == 0"));
  EXPECT_TRUE(s.run("set sources.hot=0.8; wait 4s")
                  .shows("sum(stream_source_lag_events) > 1000; no violation"));
}

TEST(Streams, AMillionEventsASecondTakeAFewHundredMessages) {
  Scenario s = stream_job("buffer=50000 size=100ms", "rate=500000");
  EXPECT_TRUE(s.run("wait 1150ms")
                  .shows("gained(stream_events_total) >= 1000000; sent(any) < 400; no violation"));
  EXPECT_EQ(s.picture("J1").windows->newest.at(0).events, 100'000u);
  EXPECT_LE(s.picture("W1").windows->newest.size(), 10u);
}

const std::string kService = " service 1 >collector workers=100 machine.size=huge time=";

TEST(Sampling, TailSamplingKeepsEverySlowTraceAndIsBiasedWithoutWeights) {
  Scenario s({"users users 1 >services rate=400", "services" + kService + "90%*2ms+10%*200ms",
              "collector collector 1 method=tail"});
  EXPECT_TRUE(s.run("wait 3s").shows(
      "gained(sampling_slow_missed_total) == 0; sampling_error_ms of C1 < 2; no violation"));
  EXPECT_NEAR(s.value("sampling_true_mean_ms of C1"), 0.9 * 2 + 0.1 * 200, 10);
  EXPECT_FALSE(s.shows("heard /biased/"));
  EXPECT_TRUE(s.run("set collector.weighted=off; wait 3s")
                  .shows("heard /biased/; sampling_error_ms of C1 > 50"));
}

TEST(Sampling, EqualReservoirsOverrepresentAQuietService) {
  Scenario s({"many users 1 >busy rate=600", "few users 1 >quiet rate=60",
              "busy" + kService + "2ms", "quiet" + kService + "200ms",
              "collector collector 1 method=reservoir reservoir=20 weighted=off"});
  EXPECT_TRUE(s.run("wait 4s").shows("sampling_biased of C1 == 1"));
  EXPECT_TRUE(s.run("set collector.weighted=on; wait 2s")
                  .shows("sampling_biased of C1 == 0; no violation"));
}

}  // namespace
