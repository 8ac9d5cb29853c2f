// The log's transactions, batches and replay, and the state that brokers and queues show.
#include <set>
#include <sstream>

#include "tests/labs/scenarios/scenario.h"

namespace {

// Events in partition 1, results in 2 and 3.
Scenario log_pipeline(const std::string& workers, const std::string& brokers = "",
                      std::uint64_t seed = 1) {
  return Scenario(
      {"brokers broker 3 result_partitions=2 session_timeout=400ms segment_bytes=300 " + brokers,
       "controller controller 1 >brokers partitions=3", "producers producer 1 >brokers rate=30",
       "workers consumer 1 >brokers group=workers " + workers,
       "readers consumer 1 >brokers topic=results read_committed=on"},
      seed);
}

// Whether the readers got what one machine computes from the same input. Reading one offset twice
// counts once.
bool log_results_are_exact(const Scenario& s) {
  std::set<std::string> records;
  std::multiset<std::string> wanted, got;
  for (const auto& o : s.facts.history().operations()) {
    std::istringstream format_operation(o.function == core::Function::send ? o.value
                                                                           : o.result.value_or(""));
    for (std::string word; format_operation >> word;) {
      if (o.function == core::Function::send && o.key == "p1") wanted.insert("done:" + word);
      if (o.value == "readers" && records.insert(o.key + " " + word).second)
        got.insert(word.substr(word.find('=') + 1));
    }
  }
  EXPECT_GT(wanted.size(), 20u);
  return got == wanted;
}

TEST(LogTransactions, ResultsMatchASingleMachineWhileTheWriterAndEveryBrokerCrash) {
  for (std::uint64_t seed = 1; seed <= 4; ++seed)
    for (const std::string mode : {"transactional", "plain"}) {
      Scenario s = log_pipeline("commit_every=700ms results=" + mode, "", seed);
      for (const std::string node : {"W1", "B1", "B2", "W1", "B3"})
        s.run("wait 1200ms; crash " + node + "; wait 600ms; restart all");
      s.run("set producers active=off; wait 3s");
      EXPECT_EQ(log_results_are_exact(s), mode == "transactional") << mode << ", seed " << seed;
      EXPECT_TRUE(s.shows("no violation; lossless; ordered; phantom-free"));
    }
}

TEST(LogTransactions, AnOpenOneIsInvisibleAndANewCoordinatorTimesItOut) {
  Scenario s = log_pipeline("results=transactional commit_every=1h", "transaction_timeout=2s");
  EXPECT_TRUE(s.run("wait 2s").shows("sum(log_unstable_records) > 20"));
  EXPECT_TRUE(s.run("crash W1 B1 B2 B3; restart brokers; wait 4s")
                  .shows("heard /it timed out/; sum(log_unstable_records) == 0; ops ok > 0"));
  EXPECT_TRUE(s.shows("gained(consumer_messages_total) == 0"));
  s.run("set workers commit_every=100ms; restart W1; set producers active=off; wait 2s");
  EXPECT_TRUE(log_results_are_exact(s));
}

TEST(LogTransactions, AWriterThatWasTimedOutIsFencedAndOnlyReadUncommittedSeesItsRecords) {
  Scenario s = log_pipeline("results=transactional commit_every=1h", "transaction_timeout=300ms");
  EXPECT_TRUE(s.run("wait 2s").shows("heard /results were rejected/; phantom-free"));
  EXPECT_TRUE(s.run("set readers read_committed=off; wait 1s").shows("not duplicate-free"));
}

TEST(LogTransactions, CompactionDoesNotReplaceACommittedRecordWithAnAbortedOne) {
  Scenario s = log_pipeline("results=transactional", "cleanup=compact transaction_timeout=1s");
  s.run("set readers active=off; wait 3s; set workers commit_every=1h; wait 3s; crash W1; wait 3s");
  EXPECT_TRUE(s.shows("gained(log_compacted_total) > 0; gained(log_transaction_aborts_total) > 0"));
  EXPECT_TRUE(s.run("set readers active=on; wait 1s").shows("consumer_messages_total of R1 == 10"))
      << "one for each key";
}

Scenario single_log(const std::string& producer) {
  return Scenario({"brokers broker 1 max_message_bytes=200 session_timeout=400ms segment_bytes=500",
                   "controller controller 1 >brokers", "producers producer 1 >brokers " + producer,
                   "readers consumer 1 >brokers"});
}

TEST(LogBatches, LeaveWhenTheyAreFullOrTheirOldestMessageHasLingered) {
  Scenario s = single_log("active=off batch=2 linger=100ms");
  EXPECT_TRUE(s.run("wait 1s; send P1 send k a; send P1 send k b; send P1 send k c; wait 90ms")
                  .shows("sum(producer_messages_total) == 2"));
  EXPECT_TRUE(s.run("wait 20ms")
                  .shows("sum(producer_messages_total) == 3; p50(producer_latency_ms) >= 100"));
}

TEST(LogBatches, SplittingLosesOnlyTheBadMessages) {
  const std::string script = "wait 2s; set producers active=off; wait 1s",
                    load = "linger=100ms oversized=0.1 split=";
  EXPECT_TRUE(single_log(load + "off")
                  .run(script)
                  .shows("sum(producer_rejected_total) > sum(producer_oversized_total)"));
  EXPECT_TRUE(
      single_log(load + "on")
          .run(script)
          .shows("sum(producer_rejected_total) == sum(producer_oversized_total); ops failed > 10; "
                 "sum(consumer_messages_total) == sum(producer_messages_total); duplicate-free; "
                 "ordered; phantom-free"));
}

TEST(LogReplay, StartsAtTheGivenTimeAndTheStripShowsTheGroup) {
  Scenario s = single_log("active=off");
  s.run("wait 1s; send P1 send k a; wait 1s; send P1 send k b; send P1 send k c; wait 1s");
  EXPECT_TRUE(s.run("send R1 rewind 1500ms; wait 1s")
                  .shows("gained(consumer_messages_total) == 2; sum(group_lag_records) == 0"));
  s.run("crash R1; send P1 send k d; wait 200ms");
  EXPECT_TRUE((s.picture("B1").strips ==
               std::vector<core::LogOverview>{{"p1", 0, 4, 4, {{"readers", 3}}}}));
}

// Each broker has one of the three partitions. B3 also coordinates the group.
Scenario spread_log(const std::string& readers) {
  return Scenario({"brokers broker 3 session_timeout=400ms",
                   "controller controller 1 >brokers partitions=3 copies=1",
                   "producers producer 1 >brokers active=off keys=0",
                   "readers consumer 1 >brokers " + readers});
}
const std::string kWriteForASecond =
    "set producers active=on; wait 1s; set producers active=off; wait 1s";

TEST(GroupLag, CountsPartitionsThatTheCoordinatorHasNoCopyOf) {
  Scenario s = spread_log("");
  EXPECT_TRUE(s.run(kWriteForASecond)
                  .shows("sum(consumer_messages_total) > 60; sum(group_lag_records) == 0"));
  EXPECT_TRUE(s.run("crash R1; " + kWriteForASecond)
                  .shows("sum(group_lag_records) == gained(producer_messages_total)"));
  EXPECT_TRUE(s.run("restart R1; wait 2s").shows("sum(group_lag_records) == 0"));
}

TEST(GroupLag, CountsPartitionsWithoutACommit) {
  EXPECT_TRUE(spread_log("work=1h")
                  .run(kWriteForASecond)
                  .shows("sum(group_lag_records) > 60; sum(group_lag_records) == "
                         "sum(producer_messages_total)"));
}

TEST(GroupLag, LeavesOutATopicThatTheGroupDoesNotRead) {
  Scenario s = log_pipeline("results=transactional");
  EXPECT_TRUE(s.run("wait 2s; set producers active=off; wait 1s")
                  .shows("sum(group_lag_records) == 0; ops ok > 50"));
}

TEST(GroupLag, EveryBrokerShowsTheGroupOnItsStrips) {
  Scenario s = spread_log("");
  s.run(kWriteForASecond);
  for (const char* broker : {"B1", "B2", "B3"}) {
    const core::LogOverview strip = s.picture(broker).strips.at(0);
    EXPECT_GT(strip.end, 20u);
    EXPECT_TRUE((strip.cursors == std::vector<core::ReaderCursor>{{"readers", strip.end}}))
        << broker;
  }
}

// The follower can supply the segment only once it has all of it, so the leader must serve it the
// records behind the damage.
TEST(LogDamage, ALeaderRepairsASegmentWhoseEndItHadNotReplicatedYet) {
  Scenario s({"brokers broker 2 session_timeout=400ms", "controller controller 1 >brokers",
              "producers producer 1 >brokers active=off acks=leader batch=1",
              "readers consumer 1 >brokers active=off"});
  s.run(
      "wait 1s; send P1 send k a; wait 50ms; pause B2; send P1 send k b; send P1 send k c; wait "
      "20ms");
  s.run("send B1 damage 1 0; resume B2; set readers active=on; wait 3s");
  EXPECT_TRUE(s.shows("heard /mended/; gained(consumer_messages_total) == 3; no violation"));
}

// With equal timeouts, every redelivery would cross the next request too, until the job was a dead
// letter.
TEST(WorkQueue, AnIdleWorkerAcceptsAJobThatCrossedItsNextRequest) {
  Scenario s({"queue queue 1 >workers visibility_timeout=100ms",
              "producers producer 1 >queue active=off",
              "workers service 1 time=1ms to.queue.concurrency=1 to.queue.history=on"});
  EXPECT_TRUE(s.run("wait 499ms; send P1 send k a; wait 1s")
                  .shows("gained(queue_done_total) == 1; sum(queue_dead_letters) == 0"));
}

TEST(WorkQueue, AClockThatJumpsIsNoViolationAndHidesNone) {
  Scenario s({"queue queue 1 >workers visibility_timeout=500ms", "producers producer 1 >queue",
              "workers service 2 to.queue.concurrency=1 to.queue.history=on time=100ms"});
  EXPECT_TRUE(
      s.run("wait 1s; jump queue +1s; wait 1s; jump queue -3s; wait 1s; jump queue +1h; wait 1s")
          .shows("no violation"));
  EXPECT_TRUE(s.run("set queue.flaw.forget_timeout=on; wait 300ms; crash workers; wait 2s")
                  .shows("violation /Redelivery/"));
}

TEST(WorkQueue, UrgentJobsOvertakeOlderOnesAndEachKindKeepsItsOrder) {
  Scenario s({"queue queue 1 >workers", "normal producer 1 >queue",
              "urgent producer 1 >queue urgent=1 active=off",
              "workers service 1 to.queue.concurrency=1 to.queue.history=on time=1ms"});
  s.run(
      "crash W1; wait 300ms; set normal active=off; set urgent active=on; wait 200ms; set urgent "
      "active=off; wait 100ms");
  const auto normal = static_cast<std::size_t>(s.value("producer_messages_total of N1"));
  const auto urgent = static_cast<std::size_t>(s.value("producer_messages_total of U1"));
  ASSERT_GT(std::min(normal, urgent), 5u);
  s.run("restart W1; wait 500ms");
  // Jobs are numbered as they arrive. The first may have gone to the crashed worker.
  std::vector<std::size_t> done, expected;
  for (const auto& o : s.facts.history().operations())
    if (o.function == core::Function::poll && o.result && std::stoul(*o.result) > 1)
      done.push_back(std::stoul(*o.result));
  for (std::size_t job = normal + 1; job <= normal + urgent; ++job) expected.push_back(job);
  for (std::size_t job = 2; job <= normal; ++job) expected.push_back(job);
  EXPECT_EQ(done, expected);
}

TEST(WorkQueue, AFullQueuePushesTheBacklogBackToTheProducerAndLosesNothing) {
  Scenario s({"queue queue 1 >workers capacity=5", "producers producer 1 >queue batch=1",
              "workers service 1 to.queue.concurrency=1 to.queue.history=on time=100ms"});
  for (int i = 0; i < 40; ++i) ASSERT_TRUE(s.run("wait 50ms").shows("sum(queue_waiting) <= 5"));
  EXPECT_TRUE(
      s.shows("sum(queue_refused_total) > 10; sum(producer_messages_total) < 30; "
              "sum(producer_buffered) > 130"));
  s.run("set producers active=off; set workers time=0s; wait 3s; mark quiet");
  EXPECT_TRUE(
      s.shows("sum(queue_done_total) > 160; sum(queue_done_total) == sum(producer_messages_total); "
              "caught-up"));
}

TEST(WorkQueuePicture, ShowsWhoHasEachJobInFlight) {
  Scenario s({"queue queue 1 >workers", "producers producer 1 >queue active=off",
              "workers service 1 to.queue.concurrency=1 to.queue.history=on time=500ms"});
  const auto jobs = s.run("send P1 send k a; wait 300ms").picture("Q1").locks;
  ASSERT_EQ(jobs.size(), 1u);
  EXPECT_EQ(jobs[0].held, std::vector<std::string>{"workers-1 attempt 1"});
  EXPECT_TRUE(s.run("wait 500ms").picture("Q1").locks.empty());
}

}  // namespace
