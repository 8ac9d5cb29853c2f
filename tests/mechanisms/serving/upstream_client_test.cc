#include "mechanisms/serving/upstream_client.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "tests/mechanisms/said.h"

namespace {

using namespace std::chrono_literals;
using serving::BreakerScope;
using serving::Function;
using serving::Reply;
using serving::Request;
using serving::Status;
using serving::UpstreamClient;
using serving::UpstreamTimer;

// Makes calls by hand: the test plays the clock, the network and the backends.
struct Caller {
  explicit Caller(UpstreamClient::Settings settings = {},
                  std::vector<core::NodeId> targets = {core::NodeId(7)})
      : upstream(3, serving::kUpstream, {.nodes = std::move(targets)}, settings) {
    step.rng = &rng;
    upstream.start(step);
    take();
  }

  void call(UpstreamClient::Tag tag, Function function = Function::get,
            std::optional<core::Duration> patience = {}) {
    Request request;
    request.function = function;
    request.key = "k";
    std::optional<core::Time> until;
    if (patience) until = step.now + *patience;
    upstream.call(step, tag, request, until);
    take();
  }
  void set(const UpstreamClient::Settings& settings) {
    upstream.set(step, settings);
    take();
  }
  void answer(std::size_t which, Status status, core::Duration retry_after = {}) {
    Reply reply;
    reply.id = sent[which].message.id;
    reply.status = status;
    reply.retry_after = retry_after;
    upstream.on_reply(step, sent[which].to, reply);
    take();
  }
  // Advances time and runs whatever is due.
  void pass(core::Duration time) {
    const core::Time end = step.now + time;
    while (true) {
      auto next = timers.end();
      for (auto it = timers.begin(); it != timers.end(); ++it)
        if (it->second <= end && (next == timers.end() || it->second < next->second)) next = it;
      if (next == timers.end()) break;
      step.now = next->second;
      const auto [kind, key] = next->first;
      timers.erase(next);
      EXPECT_TRUE(upstream.owns_id(key));
      upstream.on_timer(step, {kind, key});
      take();
    }
    step.now = end;
  }
  std::vector<Status> statuses() const {
    std::vector<Status> all;
    for (const auto& result : results) all.push_back(result.reply.status);
    return all;
  }

  struct Sent {
    core::NodeId to;
    Request message;
    core::Time at{};
  };
  core::Rng rng{1};
  core::Step step;
  UpstreamClient upstream;
  std::vector<Sent> sent;
  std::vector<UpstreamClient::Result> results;
  std::vector<core::Time> ends;  // When each one ended.
  std::map<std::pair<UpstreamTimer, std::uint64_t>, core::Time> timers;
  core::NodeId deaf = core::kNobody;  // Answers no probe.

 private:
  void take() {
    for (const auto& send : step.sends)
      if (const auto request = step.read<Request>(send.message))
        sent.push_back({send.to, *request, step.now});
    std::vector<std::pair<core::NodeId, std::uint64_t>> probed;
    for (const auto& send : step.sends)
      if (const auto probe = step.read<serving::Probe>(send.message); probe && send.to != deaf)
        probed.emplace_back(send.to, probe->id);
    for (const auto& change : step.timers) {
      const std::pair timer{said::timer_kind<UpstreamTimer>(change), change.key};
      timers.erase(timer);
      if (change.set) timers[timer] = step.now + change.after;
    }
    step.clear();
    for (const auto& [who, id] : probed) upstream.on_probe_reply(step, who, {id, true, 0});
    for (const auto& change : step.timers)
      timers.erase({said::timer_kind<UpstreamTimer>(change), change.key});
    step.clear();
    while (const auto result = upstream.take_result()) {
      results.push_back(*result);
      ends.push_back(step.now);
    }
  }
};

UpstreamClient::Settings retrying(std::uint32_t attempts, core::Duration base = 100ms) {
  UpstreamClient::Settings settings;
  settings.retry.attempts = attempts;
  settings.retry.base = base;
  settings.retry.jitter = resilience::Jitter::none;
  return settings;
}

TEST(UpstreamClient, ACallThatIsAnsweredEndsOnce) {
  Caller caller;
  caller.call(42);
  ASSERT_EQ(caller.sent.size(), 1u);
  caller.answer(0, Status::absent);
  caller.answer(0, Status::ok);  // Duplicated by the network.
  caller.pass(10s);
  ASSERT_EQ(caller.results.size(), 1u);
  EXPECT_EQ(caller.results[0].tag, 42u);
  EXPECT_EQ(caller.results[0].reply.status, Status::absent);
  EXPECT_EQ(caller.upstream.open_count(), 0u);
  EXPECT_TRUE(caller.timers.empty());
}

TEST(UpstreamClient, WaitsForAnAnswerForItsTimeoutOnly) {
  UpstreamClient::Settings settings;
  settings.timeout = 200ms;
  Caller caller(settings);
  caller.call(1);
  caller.pass(199ms);
  EXPECT_TRUE(caller.results.empty());
  caller.pass(1ms);
  EXPECT_EQ(caller.statuses(), std::vector{Status::timed_out});
}

TEST(UpstreamClient, PropagatesTheRemainingDeadline) {
  Caller caller(retrying(2));
  caller.call(1, Function::get, 700ms);
  EXPECT_EQ(caller.sent[0].message.patience, 700ms);
  caller.pass(300ms);
  caller.answer(0, Status::overloaded);
  caller.pass(100ms);
  ASSERT_EQ(caller.sent.size(), 2u);
  EXPECT_EQ(caller.sent[1].message.patience, 300ms);
  EXPECT_EQ(caller.sent[1].message.attempt, 1u);
  UpstreamClient::Settings mute;
  mute.pass_deadline = false;
  Caller other(mute);
  other.call(1, Function::get, 700ms);
  EXPECT_EQ(other.sent[0].message.patience, 0ms);
  other.pass(700ms);
  EXPECT_EQ(other.results.size(), 1u);
}

TEST(UpstreamClient, TriesAgainAfterExponentiallyLongerWaits) {
  Caller caller(retrying(4));
  caller.call(1);
  for (std::size_t i = 0; i < 4; ++i) {
    caller.answer(i, Status::failed);
    caller.pass(1s);
  }
  ASSERT_EQ(caller.sent.size(), 4u);
  EXPECT_EQ(caller.sent[1].at - caller.sent[0].at, 100ms);
  EXPECT_EQ(caller.sent[2].at - caller.sent[0].at, 1s + 200ms);
  EXPECT_EQ(caller.sent[3].at - caller.sent[0].at, 2s + 400ms);
  EXPECT_EQ(caller.statuses(), std::vector{Status::failed});
  EXPECT_EQ(caller.results[0].attempts, 4u);
}

TEST(UpstreamClient, WaitsAsLongAsItWasAsked) {
  Caller caller(retrying(2));
  caller.call(1);
  caller.answer(0, Status::limited, 5s);
  caller.pass(4999ms);
  EXPECT_EQ(caller.sent.size(), 1u);
  caller.pass(1ms);
  EXPECT_EQ(caller.sent.size(), 2u);
}

TEST(UpstreamClient, DoesNotTryAgainWhenItsDeadlineIsNearer) {
  Caller caller(retrying(9));
  caller.call(1, Function::get, 250ms);
  caller.answer(0, Status::failed);
  caller.pass(100ms);
  caller.answer(1, Status::failed);
  EXPECT_EQ(caller.statuses(), std::vector{Status::failed});  // The next would be at 300 ms.
}

TEST(UpstreamClient, AnUnansweredCallMayHaveBeenApplied) {
  Caller caller(retrying(2));
  caller.call(1, Function::put);
  caller.pass(1s + 100ms);
  caller.answer(1, Status::overloaded);
  EXPECT_EQ(caller.statuses(), std::vector{Status::timed_out});
  // But a call that was eventually answered was applied.
  Caller other(retrying(2));
  other.call(1, Function::put);
  other.pass(1s + 100ms);
  other.answer(1, Status::ok);
  EXPECT_EQ(other.statuses(), std::vector{Status::ok});
}

TEST(UpstreamClient, ABudgetEndsRetriesWhenAllFail) {
  UpstreamClient::Settings settings = retrying(10, 1ms);
  settings.budget.budget = resilience::BudgetType::share;
  settings.budget.share = 20;
  settings.budget.min_retries = 0;
  Caller caller(settings);
  for (UpstreamClient::Tag tag = 1; tag <= 100; ++tag) {
    caller.call(tag);
    while (caller.results.size() < tag) {
      caller.answer(caller.sent.size() - 1, Status::failed);
      caller.pass(1ms);
    }
  }
  EXPECT_LE(caller.sent.size(), 120u);
  EXPECT_GE(caller.sent.size(), 115u);
}

TEST(UpstreamClient, AnOpenBreakerAnswersAtOnce) {
  UpstreamClient::Settings settings;
  settings.breakers = BreakerScope::all;
  settings.breaker.window_calls = settings.breaker.minimum_calls = 4;
  settings.breaker.open_for = 1s;
  Caller caller(settings);
  for (std::size_t i = 0; i < 4; ++i) {
    caller.call(i);
    caller.answer(i, Status::failed);
  }
  EXPECT_EQ(caller.upstream.breaker_state(), resilience::BreakerState::open);
  caller.call(9);
  EXPECT_EQ(caller.sent.size(), 4u);
  EXPECT_EQ(caller.statuses().back(), Status::unavailable);
  caller.pass(1s);
  caller.call(10);
  EXPECT_EQ(caller.sent.size(), 5u);
  EXPECT_EQ(caller.upstream.breaker_state(), resilience::BreakerState::half_open);
}

TEST(UpstreamClient, WithPerBackendBreakersTheOthersAreUsed) {
  UpstreamClient::Settings settings;
  settings.breakers = BreakerScope::each;
  settings.breaker.window_calls = settings.breaker.minimum_calls = 2;
  Caller caller(settings, {core::NodeId(7), core::NodeId(8)});
  for (std::size_t i = 0; i < 10; ++i) {
    caller.call(i);
    caller.answer(i, caller.sent[i].to == 7u ? Status::failed : Status::ok);
  }
  EXPECT_EQ(std::count_if(caller.sent.begin(), caller.sent.end(),
                          [](const auto& s) { return s.to == 7u; }),
            2);
}

TEST(UpstreamClient, ABackendThatThrottlesIsNotUnhealthy) {
  UpstreamClient::Settings settings;
  settings.breakers = BreakerScope::all;
  settings.breaker.window_calls = settings.breaker.minimum_calls = 2;
  Caller caller(settings);
  for (std::size_t i = 0; i < 9; ++i) {
    caller.call(i);
    caller.answer(i, Status::limited);
  }
  EXPECT_EQ(caller.upstream.breaker_state(), resilience::BreakerState::closed);
}

TEST(UpstreamClient, ResponsesFromBeforeACrashMatchNoCurrentCall) {
  Caller before, after;
  after.step.rng = &before.rng;  // The world's generator continues.
  after.upstream.start(after.step);
  before.call(1);
  after.call(1);
  EXPECT_NE(before.sent[0].message.id, after.sent[0].message.id);
  Reply late;
  late.id = before.sent[0].message.id;
  after.upstream.on_reply(after.step, core::NodeId(7), late);
  EXPECT_FALSE(after.upstream.take_result());
}

// --- Bulkheads.

TEST(UpstreamClient, ABulkheadKeepsOthersOutUntilThereIsRoom) {
  UpstreamClient::Settings settings;
  settings.use_bulkhead = true;
  settings.bulkhead.calls = 2;
  settings.bulkhead.wait = 300ms;
  Caller caller(settings);
  for (UpstreamClient::Tag tag = 1; tag <= 4; ++tag) caller.call(tag);
  EXPECT_EQ(caller.sent.size(), 2u);
  caller.answer(0, Status::ok);
  EXPECT_EQ(caller.sent.size(), 3u);
  caller.pass(300ms);
  ASSERT_EQ(caller.results.size(), 2u);
  EXPECT_EQ(caller.results[1].tag, 4u);
  EXPECT_EQ(caller.results[1].reply.status, Status::unavailable);
  settings.bulkhead.wait = 0ms;
  Caller other(settings);
  for (UpstreamClient::Tag tag = 1; tag <= 3; ++tag) other.call(tag);
  EXPECT_EQ(other.statuses(), std::vector{Status::unavailable});
}

TEST(UpstreamClient, RemovingABulkheadAdmitsAll) {
  UpstreamClient::Settings settings;
  settings.use_bulkhead = true;
  settings.bulkhead.by = resilience::BulkheadType::pool;
  settings.bulkhead.workers = 1;
  Caller caller(settings);
  for (UpstreamClient::Tag tag = 1; tag <= 4; ++tag) caller.call(tag);
  EXPECT_EQ(caller.sent.size(), 1u);
  settings.use_bulkhead = false;
  caller.set(settings);
  EXPECT_EQ(caller.sent.size(), 4u);
  for (std::size_t i = 0; i < 4; ++i) caller.answer(i, Status::ok);
  EXPECT_EQ(caller.results.size(), 4u);
}

// --- Hedges.

TEST(UpstreamClient, ASlowReadIsAlsoSentToAnotherBackend) {
  UpstreamClient::Settings settings;
  settings.hedge.on = true;
  settings.hedge.samples = 20;
  settings.hedge.budget = 100;
  Caller caller(settings, {core::NodeId(7), core::NodeId(8)});
  for (std::size_t i = 0; i < 20; ++i) {
    caller.call(i);
    caller.pass(10ms);
    caller.answer(i, Status::ok);
  }
  caller.call(90);
  caller.pass(50ms);
  ASSERT_EQ(caller.sent.size(), 22u);
  EXPECT_NE(caller.sent[20].to, caller.sent[21].to);
  caller.answer(21, Status::ok);
  EXPECT_EQ(caller.results.back().tag, 90u);
  caller.answer(20, Status::ok);  // The first response still arrives, and is only measured.
  EXPECT_EQ(caller.results.size(), 21u);
  caller.pass(2s);
  EXPECT_TRUE(caller.timers.empty());
  // A write is not hedged, because it could be applied twice.
  caller.call(91, Function::append);
  caller.pass(50ms);
  EXPECT_EQ(caller.sent.size(), 23u);
}

// --- Health.

TEST(UpstreamClient, ABackendThatMissesProbesGetsNoCalls) {
  UpstreamClient::Settings settings;
  settings.health_checks = true;
  settings.health.interval = 1s;
  settings.health.timeout = 500ms;
  settings.health.fall = 2;
  settings.health.rise = 2;
  Caller caller(settings, {core::NodeId(7), core::NodeId(8)});
  caller.deaf = core::NodeId(7);
  caller.pass(3s);
  for (std::size_t i = 0; i < 6; ++i) {
    caller.call(i);
    EXPECT_EQ(caller.sent.back().to, 8u);
  }
  caller.deaf = core::kNobody;
  caller.pass(3s);
  std::set<core::NodeId> asked;
  for (std::size_t i = 6; i < 12; ++i) {
    caller.call(i);
    asked.insert(caller.sent.back().to);
  }
  EXPECT_EQ(asked.size(), 2u);
}

TEST(UpstreamClient, ABackendThatFailsMoreThanOthersIsEjected) {
  UpstreamClient::Settings settings;
  settings.outlier_detection = true;
  settings.outliers.consecutive_failures = 3;
  Caller caller(settings, {core::NodeId(7), core::NodeId(8)});
  for (std::size_t i = 0; i < 20; ++i) {
    caller.call(i);
    caller.answer(i, caller.sent[i].to == 7u ? Status::failed : Status::ok);
  }
  EXPECT_EQ(std::count_if(caller.sent.begin(), caller.sent.end(),
                          [](const auto& s) { return s.to == 7u; }),
            3);
}

TEST(UpstreamClient, ADrainedBackendGetsNoCalls) {
  Caller caller({}, {core::NodeId(7), core::NodeId(8)});
  UpstreamClient* const upstream = &caller.upstream;
  EXPECT_EQ(UpstreamClient::run_admin_command(caller.step, "drain 7", {}, {&upstream, 1}), "");
  EXPECT_NE(UpstreamClient::run_admin_command(caller.step, "drain 9", {}, {&upstream, 1}), "");
  for (std::size_t i = 0; i < 6; ++i) {
    caller.call(i);
    EXPECT_EQ(caller.sent.back().to, 8u);
  }
}

// A setting changes: unhealthy backends stay out, open calls are still counted, and an earlier
// call's response still completes it.
TEST(UpstreamClient, ChangingPoolSettingsForgetsNothing) {
  UpstreamClient::Settings settings;
  settings.outlier_detection = true;
  settings.outliers.consecutive_failures = 1;
  settings.pool.panic = 0;
  Caller caller(settings, {core::NodeId(7), core::NodeId(8)});
  caller.call(0);
  caller.answer(0, Status::failed);
  EXPECT_FALSE(caller.upstream.pool().is_available(7));
  caller.call(1);
  settings.balance.policy = balancing::Policy::least_connections;
  settings.pool.slow_start = 1s;
  caller.upstream.set(caller.step, settings);
  EXPECT_FALSE(caller.upstream.pool().is_available(7));
  EXPECT_EQ(caller.upstream.pool().balancer().open_requests(8), 1u);
  caller.answer(1, Status::ok);
  EXPECT_EQ(caller.upstream.pool().balancer().open_requests(8), 0u);
  settings.outlier_detection = false;
  caller.upstream.set(caller.step, settings);
  EXPECT_TRUE(caller.upstream.pool().is_available(7)) << "nobody ejects any more";
}

TEST(UpstreamClient, ABackendCountsAsUpWhenChecksAreTurnedOff) {
  UpstreamClient::Settings settings;
  settings.health_checks = true;
  settings.health.fall = 1;
  settings.pool.panic = 0;
  Caller caller(settings, {core::NodeId(7)});
  caller.deaf = core::NodeId(7);
  caller.pass(5s);
  EXPECT_FALSE(caller.upstream.pool().is_available(7)) << "it answers no checks";
  settings.health_checks = false;
  caller.upstream.set(caller.step, settings);
  EXPECT_TRUE(caller.upstream.pool().is_available(7));
}

// --- Routing by table.

partitioning::Table two_halves() {
  return partitioning::range_table({"m"}, {core::NodeId(7), core::NodeId(8)});
}

TEST(UpstreamClient, RoutesByTheTableToTheKeysOwner) {
  UpstreamClient::Settings settings;
  settings.route = serving::RoutingMode::table;
  Caller caller(settings, {core::NodeId(7), core::NodeId(8)});
  caller.upstream.on_table(two_halves());
  caller.call(1);
  EXPECT_EQ(caller.sent[0].to, 7u);
  EXPECT_EQ(caller.sent[0].message.epoch, (partitioning::Epoch{1, 1}));
}

TEST(UpstreamClient, LearnsFromARedirectAndRetriesAtOnce) {
  UpstreamClient::Settings settings;
  settings.route = serving::RoutingMode::table;
  Caller caller(settings, {core::NodeId(7), core::NodeId(8)});
  caller.upstream.on_table(two_halves());
  caller.call(1);
  Reply moved;
  moved.id = caller.sent[0].message.id;
  moved.status = Status::moved;
  moved.newer.push_back({1, {"", "m"}, core::NodeId(8), {}, {1, 2}});
  caller.upstream.on_reply(caller.step, core::NodeId(7), moved);
  EXPECT_FALSE(caller.upstream.take_result());
  ASSERT_EQ(caller.step.sends.size(), 1u);
  EXPECT_EQ(caller.step.sends[0].to, 8u);
  // A backend that redirects without newer information is not retried forever.
  moved.id = caller.step.read<Request>(caller.step.sends[0].message).value().id;
  caller.upstream.on_reply(caller.step, core::NodeId(8), moved);
  const auto result = caller.upstream.take_result();
  ASSERT_TRUE(result);
  EXPECT_EQ(result->reply.status, Status::moved);
}

// --- Randomized tests.

TEST(UpstreamClient, EndsEveryCallOnceAndInTime) {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    core::Rng rng(seed);
    UpstreamClient::Settings settings =
        retrying(static_cast<std::uint32_t>(1 + rng.below(5)), 20ms);
    settings.timeout = rng.between(10ms, 300ms);
    settings.breakers = static_cast<BreakerScope>(rng.below(3));
    settings.breaker.window_calls = settings.breaker.minimum_calls = 5;
    settings.breaker.open_for = 100ms;
    settings.balance.policy = static_cast<balancing::Policy>(rng.below(7));
    settings.use_bulkhead = rng.chance(0.5);
    settings.bulkhead.by = static_cast<resilience::BulkheadType>(rng.below(2));
    settings.bulkhead.calls = settings.bulkhead.workers = 3;
    settings.bulkhead.wait = rng.between(0ms, 50ms);
    settings.hedge.on = rng.chance(0.5);
    settings.hedge.samples = 10;
    settings.hedge.budget = 50;
    settings.outlier_detection = rng.chance(0.5);
    Caller caller(settings, {core::NodeId(7), core::NodeId(8), core::NodeId(9)});
    std::map<UpstreamClient::Tag, core::Time> until;
    for (UpstreamClient::Tag tag = 1; tag <= 150; ++tag) {
      const core::Duration patience = rng.between(20ms, 800ms);
      until[tag] = caller.step.now + patience;
      caller.call(tag, rng.chance(0.5) ? Function::get : Function::put, patience);
      for (int i = 0; i < 3 && !caller.sent.empty(); ++i)
        caller.answer(rng.below(caller.sent.size()), static_cast<Status>(rng.below(9)));
      caller.pass(10ms);
      if (rng.chance(0.03)) {
        settings.use_bulkhead = rng.chance(0.5);
        settings.breakers = static_cast<BreakerScope>(rng.below(3));
        settings.balance.policy = static_cast<balancing::Policy>(rng.below(7));
        caller.set(settings);
      }
    }
    caller.pass(1s);
    std::set<UpstreamClient::Tag> ended;
    for (std::size_t i = 0; i < caller.results.size(); ++i) {
      ASSERT_TRUE(ended.insert(caller.results[i].tag).second) << "seed " << seed << ": ended twice";
      ASSERT_LE(caller.ends[i], until.at(caller.results[i].tag)) << "seed " << seed;
    }
    ASSERT_EQ(ended.size(), 150u) << "seed " << seed;
    ASSERT_EQ(caller.upstream.open_count(), 0u);
    ASSERT_TRUE(caller.timers.empty());
  }
}

}  // namespace
