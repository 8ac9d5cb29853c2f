// The account, fed with events that are made by hand.
#include "labs/engine/outcome/account.h"

#include <gtest/gtest.h>

#include <cmath>
#include <limits>

#include "labs/engine/outcome/summary.h"
#include "labs/engine/timeline/timeline.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/rng.h"
#include "mechanisms/core/topic_fact.h"

namespace outcome::account_tests {
namespace {

using namespace std::chrono_literals;
using record::EventKind;
using Stage = core::TopicFact::Stage;

const std::vector<record::NodeInfo> kNodes{
    {1, "U1", "users", "users"}, {2, "B1", "broker", "events"}, {3, "M1", "service", "mail"}};

struct Feeder {
  explicit Feeder(record::Listener& to) : listener(to) { to.on_name(1, "placed"); }

  void emit(EventKind kind, core::NodeId node, const core::Bytes& body) {
    listener.on_event({.at = now, .id = ++events, .kind = kind, .node = node, .peer = 2, .type = 1},
                      body);
  }
  void begin(std::uint64_t id) {
    emit(EventKind::invoke, 1,
         core::encode(core::Invocation{id, id, core::Function::call, "", "view", ""}));
  }
  void end(std::uint64_t id, core::Outcome how = core::Outcome::ok) {
    emit(EventKind::complete, 1, core::encode(core::Completion{.id = id, .outcome = how}));
  }
  void topic(Stage stage, std::uint64_t message) {
    emit(EventKind::topic, stage == Stage::published ? 1 : 3,
         core::encode(core::TopicFact{.stage = stage, .message = message}));
  }

  record::Listener& listener;
  core::Time now{};
  std::uint64_t events = 0;
};

TEST(Account, ALongRunStaysSmallAndKeepsItsCountsAndItsOutage) {
  Account account(kNodes, {.max_rows = 4096});
  Feeder feed(account);
  feed.begin(0);  // It stays open while its neighbors are merged.
  // 100 requests a second for an hour. Those of the eleventh minute fail.
  for (std::uint64_t id = 1; id <= 360'000; ++id) {
    feed.now = core::Time(10ms * (id - 1));
    feed.begin(id);
    feed.now += id % 4 == 0 ? 8ms : 2ms;
    feed.end(id, (id - 1) / 6000 == 10 ? core::Outcome::failed : core::Outcome::ok);
  }
  feed.end(0);
  EXPECT_LT(account.memory_usage(), 6u << 20);
  const Outcome all = account.whole_run();
  EXPECT_EQ(all.all.served, 354'001u);
  EXPECT_EQ(all.all.failed, 6000u);
  EXPECT_NEAR(all.all.percentile_ms(0.5).value(), 2, 2 * 0.023);
  EXPECT_NEAR(all.all.percentile_ms(0.99).value(), 8, 8 * 0.023);
  ASSERT_EQ(all.incidents.size(), 1u);
  EXPECT_LT(std::chrono::abs(all.incidents[0].from - core::Time(10min)), 10s);
  EXPECT_EQ(account.recent(core::Time(630s)).all.failed_share(), 1);
  EXPECT_EQ(account.recent(core::Time(1h)).all.served, 200u);

  std::uint64_t sum = 0;
  for (const Requests& second : account.series("view", core::kStart, 1s, 3600)) {
    EXPECT_NEAR(static_cast<double>(second.offered()), 100, 4);
    sum += second.offered();
  }
  EXPECT_EQ(sum, 360'001u);
}

TEST(Account, AFloodWithinOneTickIsCounted) {
  Account account(kNodes, {.max_rows = 256});
  Feeder feed(account);
  for (std::uint64_t id = 1; id <= 50'000; ++id) {
    feed.now += 10us;
    feed.begin(id);
    feed.end(id);
  }
  EXPECT_EQ(account.requests(core::kStart, core::Time::max()).served, 50'000u);
  EXPECT_EQ(account.whole_run().all.served, 50'000u);
  EXPECT_LT(account.memory_usage(), 100'000u);
}

TEST(Account, TheRequestsOfACrashedClientHaveFailed) {
  Account account(kNodes);
  Feeder feed(account);
  feed.begin(1);
  EXPECT_EQ(account.whole_run().all.open, 1u);
  feed.emit(EventKind::crash, 1, {});
  EXPECT_EQ(account.whole_run().all.unknown, 1u);
}

TEST(Account, TellsWaitingLostAndDoubledMessagesApart) {
  Account account(kNodes);
  Feeder feed(account);
  const auto mail = [&] { return account.whole_run().subscriptions.at(0); };
  feed.topic(Stage::subscribed, 0);
  feed.topic(Stage::published, 1);
  feed.topic(Stage::processed, 2);  // Before its publisher has heard of it.
  feed.topic(Stage::published, 2);
  feed.topic(Stage::processed, 2);
  account.advance_time(feed.now += 20s);
  EXPECT_EQ(mail().published, 2u);
  EXPECT_EQ(mail().doubled, 1u);
  EXPECT_EQ(mail().waiting, 1u);
  EXPECT_GE(mail().oldest_age, 20s);
  EXPECT_EQ(account.backlog_series(mail(), core::kStart, 5s, 3).at(1).oldest_age, 10s);

  feed.topic(Stage::published, 3);
  feed.topic(Stage::processed, 3);
  EXPECT_EQ(mail().lost, 1u) << "it has been passed over";
  EXPECT_EQ(mail().waiting, 0u);
  feed.topic(Stage::processed, 1);
  EXPECT_EQ(mail().lost, 0u);
  EXPECT_EQ(mail().processed, 3u);
}

TEST(Account, AHugeBacklogIsCountedInBoundedMemory) {
  constexpr std::uint64_t kMessages = 400'000;
  Account account(kNodes);
  Feeder feed(account);
  feed.topic(Stage::subscribed, 0);
  for (std::uint64_t id = 0; id < kMessages; ++id, feed.now += 100us)
    feed.topic(Stage::published, id);
  EXPECT_EQ(account.whole_run().subscriptions.at(0).waiting, kMessages);
  EXPECT_LT(account.memory_usage(), 20u << 20);
  for (std::uint64_t id = 0; id < kMessages; ++id, feed.now += 100us)
    feed.topic(Stage::processed, id);
  const Subscription mail = account.whole_run().subscriptions.at(0);
  EXPECT_EQ(mail.processed, kMessages);
  EXPECT_EQ(mail.waiting + mail.lost + mail.doubled, 0u);
}

TEST(Account, TheTimelinesFiguresHoldStillBetweenTicks) {
  record::RunHeader header;
  header.nodes = kNodes;
  record::Recording recording(header);
  timeline::Timeline line(recording);
  Feeder feed(recording);
  std::set<std::uint64_t> served;
  for (std::uint64_t id = 1; id <= 1000; ++id, feed.now += 1ms) {
    feed.begin(id);
    feed.end(id);
    while (!line.catch_up(1s)) {}
    served.insert(line.recent_outcome(feed.now).all.served);
  }
  EXPECT_EQ(served, (std::set<std::uint64_t>{0, 250, 500, 750}));
  EXPECT_EQ(line.recent_outcome(core::Time(600ms)).all.served, 500u);
}

core::Bytes hostile_body(core::Rng& rng, EventKind kind) {
  const std::string text = std::to_string(rng.next()) + std::string(rng.below(400), '`');
  if (rng.chance(0.1)) return {text.begin(), text.end()};
  if (kind == EventKind::invoke)
    return core::encode(core::Invocation{rng.below(3000), 0, core::Function::call, "", text, ""});
  if (kind == EventKind::complete)
    return core::encode(core::Completion{.id = rng.below(3000),
                                         .outcome = static_cast<core::Outcome>(rng.below(3)),
                                         .reason = text});
  return core::encode(
      core::TopicFact{.stage = static_cast<Stage>(rng.below(4)), .message = rng.below(500)});
}

TEST(Account, SurvivesHostileEvents) {
  const std::array values{0.0,   2.0,          -1e308,
                          1e308, std::nan(""), std::numeric_limits<double>::infinity()};
  const std::array times{core::Time::min(), core::kStart, core::Time(1h), core::Time::max()};
  const std::array kinds{EventKind::invoke, EventKind::complete, EventKind::topic,
                         EventKind::metric};
  core::Rng rng(1);
  Account account(kNodes, {.max_rows = 512});
  record::NameId id = 0;
  for (const char* name : {"worker_utilization_percent", "request_duration_ms", "breaker_state",
                           "upstream_failed_total"})
    account.on_name(++id, name);
  account.on_name(0xffffffff, "far away");
  for (std::uint64_t i = 0; i < 60'000; ++i) {
    const EventKind kind =
        rng.chance(0.9) ? kinds[rng.below(kinds.size())] : static_cast<EventKind>(rng.below(40));
    // Ever larger leaps, and at last the ends of time.
    const core::Time at =
        i < 59'000 ? core::Time(core::Duration(i * i * i * 1000)) : times[rng.below(times.size())];
    account.on_event({.at = at,
                      .kind = kind,
                      .node = static_cast<core::NodeId>(rng.below(5)),
                      .peer = static_cast<core::NodeId>(rng.below(5)),
                      .type = static_cast<record::NameId>(rng.below(7)),
                      .value = values[rng.below(values.size())]},
                     hostile_body(rng, kind));
  }
  EXPECT_LT(account.memory_usage(), 12u << 20);
  for (const core::Time from : times) {
    account.recent(from).headline();
    account.series("", from, core::Duration::max(), 3);
    for (const core::Time until : times) {
      const Outcome stretch = account.between(from, until);
      stretch.headline();
      EXPECT_NE(summarize(account, stretch.from, stretch.until).verdict, "");
      for (const NodeLoad& node : stretch.nodes) EXPECT_LE(node.utilization.value_or(0), 1);
    }
  }
  for (const Subscription& each : account.whole_run().subscriptions)
    EXPECT_EQ(each.published, each.processed + each.lost + each.waiting);
}

TEST(Headline, NamesTheDeepestFailingConnectionIfACallerOnlyTimesOut) {
  const Requests failing{.served = 44, .failed = 56, .reason = "`gateway` does not answer in time"};
  Outcome stretch{.all = failing,
                  .endpoints = {{"checkout", failing}},
                  .user_groups = {{"users", failing}},
                  .connections = {{"users", "gateway", 100, 56},
                                  {"gateway", "orders", 100, 56},
                                  {"orders", "stock", 60, 60}}};
  EXPECT_EQ(stretch.headline()->text,
            "56 % of checkout requests fail. Calls from orders to stock fail.");
  stretch.all.reason = "`stock` has no leader";
  EXPECT_EQ(stretch.headline()->text, "56 % of checkout requests fail. Stock has no leader.");
  stretch.connections.clear();
  stretch.all.reason = "`shards` is overloaded";
  EXPECT_EQ(stretch.headline()->text,
            "56 % of checkout requests fail. The shards group is overloaded.");
}

TEST(Headline, LeavesOutNoEndpointThatSuffers) {
  const Outcome stretch{.all = {.served = 902, .failed = 208},
                        .endpoints = {{"browse", {.served = 800, .failed = 200}},
                                      {"checkout", {.served = 100}},
                                      {"edit", {.served = 2, .failed = 8}}}};
  EXPECT_EQ(stretch.headline()->text,
            "80 % of edit requests fail. So do 20 % of browse requests. Checkout requests are "
            "unaffected.");
}

TEST(Headline, TellsAStuckMessageFromASlowSubscriber) {
  const auto text_with = [](std::uint64_t waiting) {
    const Outcome outcome{.until = core::kStart + std::chrono::seconds(1),
                          .subscriptions = {{.broker = "events",
                                             .topic = "paid",
                                             .subscriber = "ledger",
                                             .published = 100,
                                             .processed = 99,
                                             .waiting = waiting,
                                             .oldest_age = std::chrono::seconds(10)}}};
    return outcome.headline().value().text;
  };
  EXPECT_TRUE(text_with(1).ends_with("Later ones pass them.")) << text_with(1);
  EXPECT_TRUE(text_with(1000).ends_with("faster than they are processed.")) << text_with(1000);
}

TEST(Headline, NamesTheUsersWhoSuffer) {
  const Requests all{.served = 100, .failed = 100};
  const Outcome stretch{.all = all,
                        .endpoints = {{"reads", all}},
                        .user_groups = {{"europe", {.failed = 100}}, {"asia", {.served = 100}}}};
  EXPECT_EQ(stretch.headline()->text,
            "100 % of reads from europe fail. Requests from asia are unaffected.");
}

TEST(Headline, NamesTheRegionOfTheUsersWhoSuffer) {
  const Requests all{.served = 100, .failed = 100};
  const Outcome stretch{.all = all,
                        .endpoints = {{"reads", all}},
                        .user_groups = {{"users", all}},
                        .localities = {{"users", core::Region::virginia, {.served = 100}},
                                       {"users", core::Region::ireland, {.failed = 100}}}};
  EXPECT_EQ(
      stretch.headline()->text,
      "100 % of reads from users in Ireland fail. Requests from users in Virginia are unaffected.");
}

}  // namespace
}  // namespace outcome::account_tests
