// Publish and subscribe: who gets which messages, and who pays for a slow subscriber.
#include "mechanisms/messaging/pubsub/topics.h"
#include "scenario.h"

namespace {

Scenario two_subscribers(const std::string& broker, const std::string& archive,
                         const std::string& archive_topic = "events") {
  const std::string subscriber =
      " service 1 time=1ms to.broker.shared=off to.broker.concurrency=1 to.broker.history=on "
      "on.broker.";
  return Scenario({"broker topic-broker 1 >dashboard >archive expiry=500ms " + broker,
                   "publisher users 1 >broker rate=40 to.broker.history=on",
                   "dashboard" + subscriber + "events='work 1ms'",
                   "archive" + subscriber + archive_topic + "='work 1ms' " + archive});
}

TEST(PubSub, FiltersMatchAsInSection47OfMqtt) {
  for (const char* filter : {"a/b", "a/+", "+/+", "#", "a/#", "a/b/#"})
    EXPECT_TRUE(pubsub::topic_matches(filter, "a/b")) << filter;
  for (const char* filter : {"a", "+", "a/b/+", "a/bc", "b/#", "/a/b", ""})
    EXPECT_FALSE(pubsub::topic_matches(filter, "a/b")) << filter;
  EXPECT_TRUE(pubsub::topic_matches("a/+", "a/"));
  EXPECT_FALSE(pubsub::topic_matches("#", "$SYS/load"));
}

TEST(PubSub, ASubscriberGetsOnlyItsTopics) {
  auto s = two_subscribers("", "", "weather");
  EXPECT_TRUE(
      s.run("wait 1s").shows("pubsub_received_total of D1 > 20; sum(pubsub_received_total) == "
                             "pubsub_received_total of D1"));
}

TEST(PubSub, OnlyADurableSubscriptionSurvivesAbsenceAndRestart) {
  for (const std::string meanwhile : {"wait 1s", "wait 200ms; crash B1; restart B1"}) {
    const std::string script = "wait 1s; crash A1; " + meanwhile + "; restart A1; wait 2s";
    EXPECT_TRUE(two_subscribers("", "to.broker.durable=on")
                    .run(script)
                    .shows("lossless; pubsub_received_total of A1 > 50"));
    EXPECT_TRUE(two_subscribers("", "to.broker.durable=off")
                    .run(script)
                    .shows("not lossless; heard /not durable/; no violation"));
  }
}

TEST(PubSub, ASlowSubscriberCostsMessagesOrThroughputOrItsSubscription) {
  for (const auto& [policy, result] :
       {std::pair{"drop_oldest", "not lossless; pubsub_received_total of D1 > 120"},
        {"block", "lossless; pubsub_received_total of D1 < 35"},
        {"disconnect", "heard /backlog is full/; pubsub_received_total of D1 > 120"}})
    EXPECT_TRUE(two_subscribers(std::string("capacity=10 when_full=") + policy, "time=200ms")
                    .run("wait 4s")
                    .shows(std::string(result) + "; max(pubsub_backlog) <= 10; no violation"))
        << policy;
}

TEST(PubSub, ASubscriberIsCaughtUpWithoutWhatWasPublishedBeforeItSubscribed) {
  auto s = two_subscribers("", "");
  EXPECT_TRUE(s.run("crash A1; crash B1; restart B1 wipe; wait 1s; restart A1; wait 1s; mark "
                    "quiet; wait 100ms")
                  .shows("caught-up"));
  EXPECT_TRUE(
      s.run("crash A1; wait 300ms; mark quiet; wait 100ms").shows("not caught-up; lossless"));
}

TEST(PubSub, RetriesArePublishedOnce) {
  EXPECT_TRUE(two_subscribers("", "")
                  .run("duplicate all 30%; loss all 10%; wait 5s")
                  .shows("dropped(any) > 5; duplicate-free; lossless; ordered"));
}

}  // namespace
