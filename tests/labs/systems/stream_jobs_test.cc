// A stream job reads any topic, and writes to any topic or store.
#include "tests/labs/systems/system_run.h"

namespace systems {
namespace {

std::string job_between(const std::string& topic, const std::string& output) {
  return group("users", "users", 1, "to = [\"in\"]\nsettings = { rate = 50, keys.count = 3 }") +
         group("in", topic, 1, "to = [\"job\"]") + group("job", "stream-job", 1, "to = [\"out\"]") +
         output;
}

TEST(StreamJob, PublishesEachResultOfEachKindOfTopic) {
  for (const std::string topic : {"broker", "queue", "topic-broker"}) {
    SCOPED_TRACE(topic);
    SystemRun run(job_between(
        topic, group("out", topic, 1, "to = [\"reader\"]") + group("reader", "service", 1)));
    EXPECT_TRUE(run.is_healthy(1s));
    run.apply("load off");
    run.run_for(2s);
    EXPECT_EQ(run.metric("job-stream-worker", "stream_events_total"),
              run.metric("users", "user_answers_total"));
    EXPECT_GE(run.metric("job", "stream_results_total"), 12);
    EXPECT_EQ(run.metric("reader", "service_messages_total"),
              run.metric("job", "stream_results_total"));
  }
}

TEST(StreamJob, KeepsItsResultsUntilTheStoreIsBack) {
  for (const std::string store : {"database", "shard"}) {
    SCOPED_TRACE(store);
    SystemRun run(job_between("queue", group("out", store, 1)));
    run.apply("crash out");
    run.run_for(3s);
    EXPECT_GE(run.metric("job", "outbox_length"), 9);
    for (const char* command : {"load off", "crash job", "restart all"}) run.apply(command);
    run.run_for(4s);
    EXPECT_EQ(run.metric("job", "outbox_length"), 0);
    EXPECT_GE(run.metric("job", "upstream_answered_total"), 15);
  }
}

TEST(StreamJob, ItsSketchesCountEachMessageOnceAcrossACrash) {
  SystemRun run(job_between("queue", group("out", "database", 1)));
  for (const char* command : {"set job.sketch_size=64", "set users.keys.count=1"})
    run.apply(command);
  run.run_for(2200ms);
  for (const char* command : {"crash job", "restart job"}) run.apply(command);
  run.run_for(1s);
  run.apply("load off");
  run.run_for(6s);
  EXPECT_EQ(run.metric("job", "stream_distinct_keys"), 1);
  EXPECT_EQ(run.metric("job", "stream_top_key_events"), run.metric("users", "user_answers_total"));
  EXPECT_GT(run.metric("job", "upstream_answered_total"),
            run.metric("job", "stream_results_total"));
}

TEST(StreamJob, RefusesAnOutputThatTakesNoResults) {
  const std::string why =
      refusal(job_between("queue", group("out", "service", 1, "on.view = [\"work 1ms\"]")));
  EXPECT_NE(why.find("neither a store nor a topic"), why.npos) << why;
}

}  // namespace
}  // namespace systems
