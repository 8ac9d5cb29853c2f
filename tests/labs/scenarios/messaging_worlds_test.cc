// Messaging and streams in both worlds: each test runs in the simulation, and again over sockets
// with real files.
#include <filesystem>

#include "tests/labs/scenarios/scenario.h"

namespace {

template <class World>
class BothWorlds : public testing::Test {};

struct WorldName {
  template <class World>
  static std::string GetName(int) {
    return std::is_same_v<World, world::LoopbackWorld> ? "loopback" : "simulated";
  }
};
using Worlds = testing::Types<world::SimulatedWorld, world::LoopbackWorld>;
TYPED_TEST_SUITE(BothWorlds, Worlds, WorldName);

const std::string kNothingMissing = "caught-up; lossless; ordered; phantom-free; no violation";

TYPED_TEST(BothWorlds, TheLogKeepsWhatItAcknowledgedWhenEveryBrokerRestarts) {
  ScenarioIn<TypeParam> s({"brokers broker 3 session_timeout=400ms segment_bytes=300",
                           "controller controller 1 >brokers partitions=2",
                           "producers producer 1 >brokers",
                           "readers consumer 1 >brokers active=off"});
  ASSERT_TRUE(s.reaches("gained(producer_messages_total) > 30"));
  s.run("crash brokers; restart brokers; set readers active=on");
  ASSERT_TRUE(s.reaches("gained(producer_messages_total) > 30"));
  s.run("set producers active=off; mark quiet");
  EXPECT_TRUE(s.reaches("sum(consumer_messages_total) > 60; sum(group_lag_records) == 0; " +
                        kNothingMissing));
}

TEST(LoopbackLog, ARestartedBrokerHasExactlyWhatIsInItsFile) {
  LoopbackScenario s({"brokers broker 1", "controller controller 1 >brokers",
                      "producers producer 1 >brokers active=off"});
  const std::string file = s.world.disks_folder() + "/node-1.disk", backup = file + ".backup";
  ASSERT_TRUE(
      s.run("send P1 send k a; send P1 send k b").reaches("gained(producer_messages_total) == 2"));
  std::filesystem::copy_file(file, backup);
  ASSERT_TRUE(s.run("send P1 send k c").reaches("gained(producer_messages_total) == 1"));
  EXPECT_EQ(s.run("crash B1; restart B1").picture("B1").strips.at(0).end, 3u);
  s.run("crash B1; wait 50ms");
  std::filesystem::copy_file(backup, file, std::filesystem::copy_options::overwrite_existing);
  EXPECT_EQ(s.run("restart B1").picture("B1").strips.at(0).end, 2u);
}

TYPED_TEST(BothWorlds, TransactionsWriteEachResultOnceWhenTheWriterCrashes) {
  ScenarioIn<TypeParam> s({"brokers broker 1 result_partitions=1 session_timeout=400ms",
                           "controller controller 1 >brokers partitions=2",
                           "producers producer 1 >brokers rate=50",
                           "workers consumer 1 >brokers group=workers results=transactional",
                           "readers consumer 1 >brokers topic=results read_committed=on"});
  ASSERT_TRUE(s.reaches("gained(log_transaction_commits_total) > 0"));
  ASSERT_TRUE(s.run("set workers commit_every=1h").reaches("sum(log_unstable_records) > 5"));
  s.run(
      "set producers active=off; crash W1; restart W1; set workers commit_every=50ms; mark quiet");
  EXPECT_TRUE(
      s.reaches("gained(log_transaction_aborts_total) > 0; sum(group_lag_records) == 0; "
                "consumer_messages_total of R1 >= sum(producer_messages_total); " +
                kNothingMissing));
}

TYPED_TEST(BothWorlds, AQueueRestartsWithItsJobsAndRedeliversThoseOfACrashedWorker) {
  ScenarioIn<TypeParam> s({"queue queue 1 >workers visibility_timeout=300ms max_attempts=1000",
                           "producers producer 1 >queue",
                           "workers service 1 to.queue.concurrency=1 to.queue.history=on time=1h"});
  ASSERT_TRUE(s.reaches("sum(queue_waiting) > 20; sum(queue_at_workers) == 1"));
  s.run("set producers active=off; mark quiet; crash Q1 W1; restart all; set workers time=1ms");
  EXPECT_TRUE(
      s.reaches("gained(queue_done_total) > 20; gained(queue_redelivered_total) > 0; caught-up; "
                "phantom-free; no violation"));
}

TYPED_TEST(BothWorlds, ADurableSubscriptionSurvivesARestartOfTheBroker) {
  ScenarioIn<TypeParam> s(
      {"broker topic-broker 1 >archive", "publisher users 1 >broker rate=100 to.broker.history=on",
       "archive service 1 to.broker.shared=off to.broker.concurrency=1 to.broker.history=on"});
  ASSERT_TRUE(s.reaches("gained(pubsub_received_total) > 5"));
  ASSERT_TRUE(s.run("crash A1").reaches("gained(pubsub_publishes_total) > 20"));
  EXPECT_TRUE(s.run("set publisher active=off; mark quiet").shows("not caught-up"));
  EXPECT_TRUE(s.run("crash B1; restart all").reaches(kNothingMissing));
}

TYPED_TEST(BothWorlds, AProjectionComesBackFromItsSnapshotAndFromTheLog) {
  ScenarioIn<TypeParam> s({"ledger ledger 2 >brokers rate=100 snapshot_every=5", "brokers broker 1",
                           "controller controller 1 >brokers"});
  ASSERT_TRUE(s.reaches("gained(ledger_commands_total) > 20; projection_sum of L2 > 0"));
  const std::string same =
      "L2 is queries; projection_sum of L2 == projection_sum of L1; " + kNothingMissing;
  ASSERT_TRUE(s.run("set ledger rate=0; mark quiet").reaches(same));
  EXPECT_TRUE(
      s.run("crash L2; restart L2").reaches("projection_replayed_events of L2 < 10; " + same));
  EXPECT_TRUE(s.run("send L2 rebuild").reaches("projection_replayed_events of L2 > 20; " + same));
}

TYPED_TEST(BothWorlds, BackupTasksCoverForADeadWorker) {
  ScenarioIn<TypeParam> s({"workers fork-join 4 workers=4 work=40ms backup_after=2"});
  ASSERT_TRUE(s.reaches("gained(job_results_total) > 2"));
  EXPECT_TRUE(s.run("crash W3").reaches("gained(job_results_total) > 5; no violation"));
}

TYPED_TEST(BothWorlds, AnActorMovesAndKeepsItsStateThroughARestart) {
  ScenarioIn<TypeParam> s({"hosts actor-host 2 actors=1 rate=0 persistent=on"});
  ASSERT_TRUE(
      s.run("send H1 send a1; send H1 send a1").reaches("gained(actor_processed_total) == 2"));
  ASSERT_TRUE(s.run("send H1 move a1 H2; send H1 send a1")
                  .reaches("actor_processed_total of H2 == 1; count(moving) == 0"));
  ASSERT_TRUE(s.run("crash all; restart all; send H2 send a1")
                  .reaches("gained(actor_processed_total) == 1; no violation"));
  EXPECT_EQ(s.picture("H2").keys->newest.at(0).values.at(0).text, "4");
}

// `no violation` means that every checkpoint agreed with a single machine.
TYPED_TEST(BothWorlds, AStreamJobResumesFromItsCheckpointAfterEveryNodeCrashed) {
  ScenarioIn<TypeParam> s({"sources stream-source 2", "workers stream-worker 2 >sources",
                           "job stream-job 1 >workers checkpoint_every=100ms size=100ms"});
  const std::string progress =
      "gained(stream_checkpoints_total) >= 3; gained(stream_results_total) > 10; no violation";
  ASSERT_TRUE(s.reaches(progress));
  EXPECT_TRUE(
      s.run("crash all; restart all").reaches("gained(stream_restarts_total) > 0; " + progress));
}

TYPED_TEST(BothWorlds, ATailSampleIsBiasedUntilItIsWeighted) {
  ScenarioIn<TypeParam> s(
      {"users users 1 >services rate=400",
       "services service 1 >collector workers=50 machine.size=huge time=90%*2ms+10%*200ms",
       "collector collector 1 method=tail weighted=off"});
  ASSERT_TRUE(s.reaches("sampling_error_ms of C1 > 50"));
  EXPECT_TRUE(
      s.run("set collector weighted=on")
          .reaches(
              "sampling_error_ms of C1 < 5; sum(sampling_slow_missed_total) == 0; no violation"));
}

}  // namespace
