// Users and services over each kind of topic.
#include <algorithm>
#include <map>

#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/key_fact.h"
#include "tests/labs/systems/system_run.h"

namespace systems::topics {
namespace {

using Words = std::set<std::string>;

// The keys that `db` has stored, and the values of the writes that users saw succeed.
class Observer : record::Listener {
 public:
  explicit Observer(SystemRun& run) : run_(run) { run.world.add_listener(this); }
  ~Observer() override { run_.world.remove_listener(this); }

  // Without the prefix.
  Words stored(const std::string& prefix) const {
    Words words;
    for (const auto& [key, count] : writes_)
      if (key.starts_with(prefix)) words.insert(key.substr(prefix.size()));
    return words;
  }
  std::size_t repeated_writes() const {
    return std::ranges::count_if(writes_, [](const auto& entry) { return entry.second > 1; });
  }
  // Stops the users, and waits for a key PREFIX + VALUE for each acknowledged value.
  testing::AssertionResult catches_up(const std::string& prefix) {
    run_.apply("set people.active=off");
    for (int i = 0; i < 12; ++i) {
      run_.run_for(500ms);
      if (!run_.stats.violation().empty())
        return testing::AssertionFailure() << run_.stats.violation();
      if (acknowledged.size() > 50 && std::ranges::includes(stored(prefix), acknowledged))
        return testing::AssertionSuccess();
    }
    return testing::AssertionFailure()
           << acknowledged.size() << " acknowledged, " << stored(prefix).size() << " processed";
  }

  Words acknowledged;

 private:
  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override {
    if (event.kind == record::EventKind::fact && run_.world.nodes()[event.node - 1].group == "db")
      ++writes_[core::decode<core::KeyFact>(body).key];
    if (event.kind == record::EventKind::invoke)
      if (const auto call = core::decode<core::Invocation>(body); !core::is_read(call.function))
        open_[call.id] = call.value;
    if (event.kind == record::EventKind::complete)
      if (const auto value = open_.extract(event.ref);
          value && core::decode<core::Completion>(body).outcome == core::Outcome::ok)
        acknowledged.insert(value.mapped());
  }

  SystemRun& run_;
  std::map<std::string, int> writes_;
  std::map<std::uint64_t, std::string> open_;
};

std::string people(const std::string& to, int rate = 100) {
  return group(
      "people", "users", 1,
      "to = [\"" + to + "\"]\nsettings = { rate = " + std::to_string(rate) + ", mix.reads = 0.2 }");
}

std::string handler(const std::string& name, const std::string& steps) {
  return "on.\"" + name + "\" = \"" + steps + "\"\n";
}

// people -> orders -> events -> mail -> db
std::string shop(const std::string& events, const std::string& on_write = "events.publish placed") {
  return people("orders") + group("orders", "service", 2, handler("write", on_write)) + events +
         group("mail", "service", 2, handler("events.placed", "work 10ms; db.put mail:{value}")) +
         group("db", "service", 1);
}

std::vector<std::string> topic_kinds() {
  std::vector<std::string> names = catalog::kind_resolver().names();
  std::erase_if(names, [](const std::string& name) {
    const world::Kind* const kind = catalog::find_kind(name);
    return kind == nullptr || !kind->descriptor.provides.contains(core::Interface::topic);
  });
  return names;
}

std::string topic_group(const std::string& kind, const std::string& more = "") {
  return group("events", kind, catalog::find_kind(kind)->descriptor.nodes, more);
}

class AnyTopic : public testing::TestWithParam<std::string> {
 protected:
  std::string events(const std::string& more = "") const { return topic_group(GetParam(), more); }
};

INSTANTIATE_TEST_SUITE_P(Kinds, AnyTopic, testing::ValuesIn(topic_kinds()), [](const auto& test) {
  std::string name = test.param;
  std::ranges::replace(name, '-', '_');
  return name;
});

TEST_P(AnyTopic, IsHealthyWithDefaultHandlers) {
  SystemRun run(people("orders") + group("orders", "service", 2, "to = [\"events\"]") +
                events("to = [\"mail\"]") + group("mail", "service", 2, "to = [\"db\"]") +
                group("db", "service", 1));
  EXPECT_TRUE(run.is_healthy());
  const double published = run.metric("orders", "producer_messages_total");
  EXPECT_GT(published, 50);
  EXPECT_NEAR(run.metric("mail", "service_messages_total"), published, 5);
}

TEST_P(AnyTopic, WithoutFaultsEachMessageIsProcessedOnceAndAllNodesTakePart) {
  SystemRun run(shop(events()));
  Observer observer(run);
  EXPECT_TRUE(run.is_healthy());
  EXPECT_TRUE(observer.catches_up("mail:"));
  EXPECT_EQ(observer.repeated_writes(), 0u);
  EXPECT_EQ(run.stats.latest_values("service_messages_total")->size(), 2u);
}

TEST_P(AnyTopic, OneNodeKeepsUpWithHundredsOfSlowMessagesFromUsers) {
  SystemRun run(people("events", 300) + events() +
                group("mail", "service", 1, handler("events.events", "work 10ms")));
  run.run_for(4s);
  const double published = run.metric("people", "user_answers_total");
  EXPECT_NEAR(published, run.metric("people", "user_requests_total"), 10);
  EXPECT_GT(published, 1000);
  EXPECT_NEAR(run.metric("mail", "service_messages_total"), published, 40);
}

TEST_P(AnyTopic, AMessageCarriesTheTraceOfItsRequest) {
  SystemRun run(
      people("orders") +
      group("orders", "service", 1, handler("write", "events.publish placed; db.put order:{id}")) +
      events() + group("mail", "service", 1, handler("events.placed", "db.put mail:{id}")) +
      group("db", "service", 1));
  Observer observer(run);
  run.run_for(2s);
  run.apply("set people.active=off");
  run.run_for(500ms);
  EXPECT_GT(observer.stored("order:").size(), 20u);
  EXPECT_EQ(observer.stored("mail:"), observer.stored("order:"));
}

TEST_P_IN_BOTH_WORLDS(AnyTopic, AnotherNodeTakesOverTheMessagesOfOneThatCrashes) {
  for (const std::size_t victim : {0, 1}) {
    SystemRun run(shop(topic_group(kind)));
    Observer observer(run);
    run.run_for(2s);
    // So that it crashes with messages in hand.
    run.apply("pause db");
    run.run_for(200ms);
    run.apply("crash " + run.nodes_of("mail")[victim]);
    run.apply("resume db");
    run.run_for(1s);
    EXPECT_TRUE(observer.catches_up("mail:"));
  }
}

TEST_P(AnyTopic, AMessageThatFailsIsDeliveredAgain) {
  SystemRun run(shop(events()));
  Observer observer(run);
  run.run_for(2s);
  run.apply("set mail.errors=1");
  run.run_for(1s);
  run.apply("set mail.errors=0");
  EXPECT_TRUE(observer.catches_up("mail:"));
}

TEST_P(AnyTopic, AcknowledgedMessagesSurviveARestartOfAllBrokers) {
  SystemRun run(shop(events()));
  Observer observer(run);
  run.run_for(2s);
  run.apply("crash mail");
  run.run_for(500ms);
  run.apply("crash events");
  run.run_for(500ms);
  run.apply("restart all");
  EXPECT_TRUE(run.is_healthy(1s));
  EXPECT_TRUE(observer.catches_up("mail:"));
}

TEST_P(AnyTopic, NothingIsLostOnABadNetwork) {
  SystemRun run(shop(events()));
  Observer observer(run);
  run.run_for(2s);
  for (const std::string fault : {"loss", "duplicate", "reorder"}) run.apply(fault + " all 5%");
  run.run_for(3s);
  for (const std::string fault : {"loss", "duplicate", "reorder"}) run.apply(fault + " all off");
  EXPECT_TRUE(observer.catches_up("mail:"));
}

TEST_P(AnyTopic, WhileItIsDownRequestsFailAndSayWhere) {
  SystemRun run(
      shop(events(), "events.publish placed") +
      "[[connection]]\nfrom = \"orders\"\nto = \"events\"\nsettings = { timeout = \"200ms\" }\n");
  run.run_for(2s);
  run.apply("crash events");
  const outcome::Requests health = run.measure(1s).all;
  EXPECT_GT(health.failed, 10u);
  EXPECT_NE(health.reason.find("`events`"), std::string::npos) << health.reason;
}

TEST_P(AnyTopic, WithAnOutboxRequestsSucceedWhileItIsDownAndTheMessagesFollow) {
  SystemRun run(shop(events(), "rows.put order:{id}; events.publish placed via outbox") +
                group("rows", "database", 1));
  Observer observer(run);
  run.run_for(2s);
  run.apply("crash events");
  EXPECT_TRUE(run.serves(2s));
  EXPECT_LT(observer.stored("mail:").size() + 20, observer.acknowledged.size());
  run.apply("restart events");
  EXPECT_TRUE(observer.catches_up("mail:"));
}

TEST(NamedTopics, TopicsAndGroupsDoNotMix) {
  for (const std::string kind : {"broker", "topic-broker"}) {
    SCOPED_TRACE(kind);
    SystemRun run(
        people("orders") +
        group(
            "orders", "service", 1,
            handler("write",
                    "events.publish placed {key} p{value} & events.publish paid {key} q{value}")) +
        group("events", kind, 1) +
        group("mail", "service", 2, handler("events.placed", "db.put mail:{value}")) +
        group("audit", "service", 2,
              handler("events.placed", "db.put placed:{value}") +
                  handler("events.paid", "db.put paid:{value}")) +
        group("db", "service", 1));
    Observer observer(run);
    EXPECT_TRUE(run.is_healthy(1s));
    for (const std::string prefix : {"mail:p", "placed:p", "paid:q"})
      EXPECT_TRUE(observer.catches_up(prefix)) << prefix;
    for (const std::string prefix : {"mail:q", "placed:q", "paid:p"})
      EXPECT_EQ(observer.stored(prefix), Words{}) << prefix;
    EXPECT_EQ(observer.repeated_writes(), 0u);
  }
}

TEST(NamedTopics, ALogWorksWithAnyNumberOfBrokers) {
  for (const std::size_t brokers : {1, 2, 5}) {
    SystemRun run(shop(group("events", "broker", brokers)));
    Observer observer(run);
    EXPECT_TRUE(run.is_healthy(1s)) << brokers;
    EXPECT_TRUE(observer.catches_up("mail:")) << brokers;
  }
}

TEST(NamedTopics, ALogLosesNothingWithAnyOneBroker) {
  for (const std::size_t victim : {0, 1, 2}) {
    SystemRun run(shop(group("events", "broker", 3)));
    Observer observer(run);
    run.run_for(2s);
    run.apply("crash " + run.nodes_of("events")[victim]);
    run.run_for(1s);
    EXPECT_TRUE(run.serves(1s)) << victim;
    EXPECT_TRUE(observer.catches_up("mail:")) << victim;
  }
}

TEST(NamedTopics, WhatASingleNodeOrQueueCannotDoIsRefused) {
  const auto is_refused = [](const std::string& text, const std::string& why) {
    return refusal(text).find(why) != std::string::npos;
  };
  const std::string queue = group("events", "queue", 1);
  EXPECT_TRUE(is_refused(shop(group("events", "queue", 2)), "one node"));
  EXPECT_TRUE(is_refused(shop(group("events", "topic-broker", 2)), "one node"));
  EXPECT_TRUE(is_refused(shop(queue, "events.publish paid"), "single queue"));
  EXPECT_TRUE(
      is_refused(shop(queue) + group("audit", "service", 1, handler("events.placed", "work 1ms")),
                 "only some"));
}

TEST(ServiceBeforeAQueue, PublishesEveryRequestByDefault) {
  SystemRun run(group("users", "users", 1, "to = [\"api\"]\nsettings = { rate = 100 }") +
                group("api", "service", 2, "to = [\"jobs\"]") +
                group("jobs", "queue", 1, "to = [\"workers\"]") + group("workers", "service", 2));
  run.run_for(5s);
  EXPECT_GT(run.metric("workers", "service_messages_total"), 400);
  EXPECT_EQ(run.metric("users", "user_stale_reads_total"), 0);
}

}  // namespace
}  // namespace systems::topics
