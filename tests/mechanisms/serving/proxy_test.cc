// Users, a proxy and its backends: balancing at each layer, draining and weights, health checks
// through real queues, and what each flaw does to a whole path.
#include "mechanisms/serving/gateway/proxy.h"

#include <gtest/gtest.h>

#include "tests/mechanisms/serving/path_world.h"

namespace {

using namespace path_world;
using balancing::Policy;
using serving::BalancingLayer;
using serving::ConnectionSettings;
using serving::Function;
using serving::HealthCheckDepth;
using serving::Proxy;
using serving::Service;
using serving::Status;
using serving::Users;

constexpr core::NodeId kCrowd(1), kFront(2), kA(3), kB(4), kC(5), kBackends(6);

serving::ServiceSettings backend(std::uint32_t workers, core::Duration time) {
  serving::ServiceSettings settings;
  settings.requests.work.workers = workers;
  settings.requests.work.time = time;
  return settings;
}

// A proxy with three backends that answer immediately. The test sends the requests.
struct Front {
  explicit Front(const serving::ProxySettings& settings = {}, const ConnectionSettings& call = {}) {
    world.script(kCrowd);
    for (const auto id : {kA, kB, kC})
      world.script(id, [this, id](auto& step, auto from, const auto& r) {
        if (mute.count(id) == 0) reply(step, from, r, says, "from " + std::to_string(id));
      });
    world.put<Proxy>(kFront, settings, {called_with({kA, kB, kC}, call)});
  }
  // Sends over this connection, and returns the backend that answered.
  std::string asked(std::uint64_t connection, core::Duration wait = 10ms) {
    auto r = request(++last, Function::get, "k");
    r.connection = connection;
    world.ask(kCrowd, kFront, r);
    world.run_for(wait);
    const auto& heard = world.scripted(kCrowd).heard;
    return heard.empty() ? "" : heard.back().value;
  }
  std::size_t had(core::NodeId id) { return world.scripted(id).asked.size(); }
  void set_connection(std::string_view setting, std::string_view value) {
    world.step(kFront, [&](auto& node, auto& step) {
      node.template as<Proxy>().on_connection_setting(step, 0, setting, value);
    });
  }

  World world;
  std::set<core::NodeId> mute;
  Status says = Status::ok;
  std::uint64_t last = 0;
};

serving::ProxySettings of_connections(core::Duration life = {}) {
  serving::ProxySettings settings;
  settings.layer = BalancingLayer::connections;
  settings.connection_lifetime = life;
  return settings;
}

// Of the crowd's requests, in percent.
double success_in_next_second(auto& world) {
  const double served = world.sampled(kCrowd, serving::kServed),
               failed = world.sampled(kCrowd, serving::kLeft);
  world.run_for(1s);
  const double more = world.sampled(kCrowd, serving::kServed) - served;
  return 100 * more / (more + world.sampled(kCrowd, serving::kLeft) - failed);
}

TEST(Proxy, PassesEachRequestToTheNextAndItsAnswerBack) {
  Front front;
  std::set<std::string> who;
  for (int i = 0; i < 3; ++i) who.insert(front.asked(1));
  EXPECT_EQ(who, (std::set<std::string>{"from 3", "from 4", "from 5"}));
  ASSERT_EQ(front.world.scripted(kCrowd).heard.size(), 3u);
  for (std::uint64_t id = 1; id <= 3; ++id)
    EXPECT_EQ(front.world.scripted(kCrowd).heard[id - 1].id, id);
}

TEST(Proxy, OfConnectionsPinsEachToOneBackend) {
  Front front(of_connections());
  const std::string first = front.asked(1), second = front.asked(2);
  EXPECT_NE(first, second);
  for (int i = 0; i < 10; ++i) EXPECT_EQ(front.asked(1), first);
  EXPECT_EQ(front.asked(2), second);
}

TEST(Proxy, OfConnectionsDistinguishesClientsThatUseTheSameNumbers) {
  Front front(of_connections());
  front.asked(1);
  front.world.script(kBackends);
  auto r = request(1, Function::get, "k");
  r.connection = 1;
  front.world.ask(kBackends, kFront, r);
  front.world.run_for(10ms);
  EXPECT_EQ(front.had(kA) + front.had(kB) + front.had(kC), 2u);
  EXPECT_EQ(std::max({front.had(kA), front.had(kB), front.had(kC)}), 1u);
}

TEST(Proxy, OfConnectionsRebalancesOneAtItsMaximumAge) {
  Front front(of_connections(100ms));
  const std::string first = front.asked(1);
  EXPECT_EQ(front.asked(1), first);
  front.world.run_for(100ms);
  EXPECT_NE(front.asked(1), first);
}

TEST(Proxy, OfConnectionsRebalancesOneThatGotNoResponse) {
  auto settings = of_connections();
  ConnectionSettings call;
  call.timeout = 50ms;
  // It cannot retry: it does not know where a request begins and ends.
  call.retry.attempts = 5;
  Front front(settings, call);
  const std::string first = front.asked(1);
  front.mute = {kA, kB, kC};
  front.asked(1, 200ms);
  EXPECT_EQ(front.world.scripted(kCrowd).heard.back().status, Status::timed_out);
  EXPECT_EQ(front.had(kA) + front.had(kB) + front.had(kC), 2u);
  front.mute.clear();
  EXPECT_NE(front.asked(1), first);
}

TEST(Proxy, OfConnectionsSeesNoErrorsAndEjectsOnlySilentBackends) {
  for (const auto layer : {BalancingLayer::requests, BalancingLayer::connections}) {
    auto settings = of_connections();
    settings.layer = layer;
    ConnectionSettings call;
    call.outlier_detection = true;
    call.outliers.consecutive_failures = 3;
    Front front(settings, call);
    front.says = Status::failed;
    for (std::uint64_t i = 0; i < 30; ++i) front.asked(i);
    EXPECT_EQ(front.world.sampled(kFront, balancing::kEjections),
              layer == BalancingLayer::requests ? 1 : 0);
  }
}

// Six connections, two per backend. One carries a hundred requests and the others one each, so the
// layer decides the load.
TEST(Proxy, FewLongConnectionsMakeAnUnevenLoad) {
  for (const auto layer : {BalancingLayer::requests, BalancingLayer::connections}) {
    auto settings = of_connections();
    settings.layer = layer;
    ConnectionSettings call;
    call.balance.policy = Policy::least_connections;
    Front front(settings, call);
    for (std::uint64_t c = 1; c <= 6; ++c) front.asked(c);
    for (int i = 0; i < 99; ++i) front.asked(1);
    const auto most = std::max({front.had(kA), front.had(kB), front.had(kC)});
    EXPECT_EQ(most, layer == BalancingLayer::requests ? 35u : 101u);
  }
}

TEST(Proxy, ChangingThePolicyKeepsConnectionsWeightsAndDraining) {
  auto settings = of_connections();
  Front front(settings);
  for (std::uint64_t c = 1; c <= 3; ++c) front.asked(c);
  EXPECT_EQ(front.world.tell(kFront, "drain 3"), "");
  EXPECT_EQ(front.world.tell(kFront, "weigh 4 9"), "");
  front.set_connection("balance.policy", "weighted_round_robin");
  front.world.scripted(kA).asked.clear();
  front.world.scripted(kB).asked.clear();
  front.world.scripted(kC).asked.clear();
  for (std::uint64_t c = 4; c <= 23; ++c) front.asked(c);
  EXPECT_EQ(front.had(kA), 0u);
  EXPECT_EQ(front.had(kB), 18u);
  EXPECT_EQ(front.had(kC), 2u);
  for (std::uint64_t c = 1; c <= 3; ++c) front.asked(c);
  EXPECT_EQ(front.had(kA), 1u) << "who was there before stays";
}

TEST(Proxy, DrainsAndRestoresABackend) {
  Front front;
  front.mute = {kA};
  EXPECT_EQ(front.asked(1), "");  // A holds one that it has not answered yet.
  EXPECT_EQ(front.world.tell(kFront, "drain 3"), "");
  for (std::uint64_t i = 0; i < 10; ++i) front.asked(i);
  EXPECT_EQ(front.had(kA), 1u);
  EXPECT_FALSE(front.world.noted(kFront, "node 3 is drained"));
  front.world.run_for(1s);  // Its request has timed out.
  EXPECT_TRUE(front.world.noted(kFront, "node 3 is drained"));
  front.mute.clear();
  EXPECT_EQ(front.world.tell(kFront, "ready 3"), "");
  for (std::uint64_t i = 0; i < 6; ++i) front.asked(i);
  EXPECT_EQ(front.had(kA), 3u);
}

TEST(Proxy, GrowsByASpareOneAndShrinksAgain) {
  ConnectionSettings call;
  call.pool.spare = 1;
  call.health_checks = true;
  Front front({}, call);
  for (std::uint64_t i = 0; i < 10; ++i) front.asked(i);
  EXPECT_EQ(front.had(kC), 0u);
  EXPECT_FALSE(front.world.noted(kFront, "drained"));
  EXPECT_EQ(front.world.tell(kFront, "ready 5"), "");
  for (std::uint64_t i = 0; i < 9; ++i) front.asked(i);
  EXPECT_EQ(front.had(kC), 3u);
  EXPECT_EQ(front.world.tell(kFront, "maint 5"), "");
  EXPECT_TRUE(front.world.noted(kFront, "node 5 is drained"));
  for (std::uint64_t i = 0; i < 9; ++i) front.asked(i);
  EXPECT_EQ(front.had(kC), 3u);
}

TEST(Service, RemovesACacheFromItsPoolAndRestoresItOnCommand) {
  World world;
  for (const auto id : {kA, kB})
    world.script(
        id, [](auto& step, auto from, const auto& r) { reply(step, from, r, Status::absent); });
  world.script(kBackends,
               [](auto& step, auto from, const auto& r) { reply(step, from, r, Status::ok, "v"); });
  world.script(kCrowd);
  world.put<Service>(kFront, backend(4, 1ms), {side_cache({kA, kB}), {kBackends}});
  EXPECT_EQ(world.tell(kFront, "maint 3"), "");
  for (std::uint64_t i = 1; i <= 6; ++i) {
    world.ask(kCrowd, kFront, request(i, Function::get, "k"));
    world.run_for(10ms);
  }
  EXPECT_EQ(world.scripted(kA).asked.size(), 0u);
  EXPECT_EQ(world.tell(kFront, "ready 3"), "");
  for (std::uint64_t i = 7; i <= 12; ++i) {
    world.ask(kCrowd, kFront, request(i, Function::get, "k"));
    world.run_for(10ms);
  }
  EXPECT_GT(world.scripted(kA).asked.size(), 0u);
  EXPECT_NE(world.tell(kFront, "maint 1"), "") << "whom it does not call";
}

TEST(Proxy, AcceptsCommandsOnlyForItsBackendsAndValidWeights) {
  Front front;
  EXPECT_NE(front.world.tell(kFront, "drain 1"), "");
  EXPECT_NE(front.world.tell(kFront, "weigh 3 0"), "");
  EXPECT_NE(front.world.tell(kFront, "weigh 3 nan"), "");
  EXPECT_NE(front.world.tell(kFront, "weigh 3"), "");
  EXPECT_NE(front.world.tell(kFront, "boil 3"), "");
}

TEST(Proxy, CanBeTheBottleneckItself) {
  serving::ProxySettings settings;
  settings.requests.work.workers = 1;
  settings.requests.work.time = 10ms;
  World world;
  world.put<Proxy>(kFront, settings, {{kA, kB}});
  for (const auto id : {kA, kB}) world.put<Service>(id, backend(4, 10ms));
  serving::UsersSettings users;
  users.rate = 200;
  users.deadline = 60s;
  ConnectionSettings patient;
  patient.timeout = 60s;
  world.put<Users>(kCrowd, users, {called_with({kFront}, patient)});
  world.run_for(5s);
  // One worker, 10 ms: 100 of the 200 per second.
  EXPECT_NEAR(world.sampled(kCrowd, serving::kServed), 500, 20);
  EXPECT_NEAR(world.sampled(kFront, serving::kUtilisation), 100, 1);
  EXPECT_LT(world.sampled(kA, serving::kUtilisation), 25);
}

TEST(Proxy, LimitsEachUser) {
  serving::ProxySettings settings;
  settings.requests.rate_limit = true;
  settings.requests.limits.per = resilience::LimitScope::user;
  settings.requests.limit.limit = 10;
  settings.requests.limit.burst = 1;
  Front front(settings);
  for (int i = 0; i < 100; ++i) {
    auto r = request(++front.last, Function::get, "k");
    r.user = i % 10 == 0 ? 2 : 1;  // One user sends 90 requests per second, the other 10.
    front.world.ask(kCrowd, kFront, r);
    front.world.run_for(10ms);
  }
  EXPECT_NEAR(front.world.sampled(kFront, resilience::kRateLimited), 80, 3);
}

// --- Health checks.

// Its only worker is busy for a minute. Does it still count as alive?
TEST(HealthChecks, ThatWaitInTheQueueAreMissedByAnOverloadedBackend) {
  for (const auto health :
       {HealthCheckDepth::shallow, HealthCheckDepth::queued, HealthCheckDepth::deep}) {
    World world;
    auto busy = backend(1, 60s);
    busy.requests.health = health;
    world.put<Service>(kA, busy);
    serving::ProxySettings settings;
    ConnectionSettings call;
    call.health_checks = true;
    call.pool.panic = 0;
    call.health.interval = 100ms;
    call.health.timeout = 50ms;
    world.put<Proxy>(kFront, settings, {called_with({kA}, call)});
    world.script(kCrowd);
    world.ask(kCrowd, kA, request(1, Function::get, "k"));
    world.run_for(1s);
    EXPECT_EQ(world.sampled(kFront, serving::kUpstream.healthy),
              health == HealthCheckDepth::queued ? 0 : 1);
    EXPECT_EQ(world.noted(kFront, "is down"), health == HealthCheckDepth::queued);
    EXPECT_EQ(world.sampled(kFront, balancing::kHealthChanges),
              health == HealthCheckDepth::queued ? 1 : 0);
  }
}

// When idle, it answers the check in turn. When busy for a minute, it misses it.
template <class Node>
void expect_checks_to_wait() {
  for (const bool busy : {false, true}) {
    World world;
    typename Node::Settings settings;
    settings.requests.work.workers = 1;
    settings.requests.work.time = busy ? 60s : 1ms;
    settings.requests.health = HealthCheckDepth::queued;
    world.put<Node>(kA, settings);
    ConnectionSettings call;
    call.health_checks = true;
    call.health.interval = 100ms;
    call.health.timeout = 50ms;
    world.put<Proxy>(kFront, {}, {called_with({kA}, call)});
    world.run_for(1s);
    EXPECT_EQ(world.sampled(kFront, serving::kUpstream.healthy), busy ? 0 : 1);
    EXPECT_EQ(world.sampled(kA, serving::kRequests), 0);
  }
}

TEST(HealthChecks, WaitInTheQueueOfEveryKindOfNode) {
  expect_checks_to_wait<Service>();
  expect_checks_to_wait<Proxy>();
  expect_checks_to_wait<serving::CacheServer>();
}

TEST(HealthChecks, ThatWaitAreAnsweredInTheirTurnAndFailWhenTheQueueIsFull) {
  World world;
  auto one = backend(1, 20ms);
  one.requests.health = HealthCheckDepth::queued;
  one.requests.work.queue.length = 1;
  world.put<Service>(kA, one);
  std::vector<bool> said;
  world.script(kCrowd);
  world.outside = [&](const auto& packet) {
    if (packet.template is<serving::ProbeReply>())
      said.push_back(core::decode<serving::ProbeReply>(packet.bytes).healthy);
  };
  const auto probe = [&](std::uint64_t id) {
    world.post(World::packet(core::NodeId(99), kA, serving::Probe{id}), 1ms);
  };
  world.ask(kCrowd, kA, request(1, Function::get, "k"));
  world.run_for(2ms);
  probe(1);
  probe(2);
  world.run_for(10ms);
  EXPECT_EQ(said, std::vector<bool>{false});  // The second check: there is room for only one.
  world.run_for(50ms);
  // The first, after the request and its own turn.
  EXPECT_EQ(said, (std::vector<bool>{false, true}));
  EXPECT_EQ(world.sampled(kA, serving::kRequests), 1);
  EXPECT_EQ(world.sampled(kA, serving::kRejected), 0);
}

TEST(HealthChecks, ThatAreDeepFailWhileTheStoreCannotBeReachedAndHealWithIt) {
  World world;
  auto deep = backend(4, 1ms);
  deep.requests.health = HealthCheckDepth::deep;
  ConnectionSettings to_store;
  to_store.timeout = 50ms;
  to_store.breakers = serving::BreakerScope::all;
  to_store.breaker.window_calls = 10;
  to_store.breaker.minimum_calls = 5;
  to_store.breaker.open_for = 500ms;
  to_store.breaker.half_open_calls = 1;
  world.put<Service>(kA, deep, {called_with({kBackends}, to_store)});
  bool well = true;
  world.script(kBackends, [&](auto& step, auto from, const auto& r) {
    if (well) reply(step, from, r, Status::ok);
  });
  ConnectionSettings call;
  call.health_checks = true;
  call.pool.panic = 0;
  call.health.interval = 100ms;
  call.health.timeout = 50ms;
  world.put<Proxy>(kFront, {}, {called_with({kA}, call)});
  serving::UsersSettings users;
  users.rate = 100;
  world.put<Users>(kCrowd, users, {{kFront}});
  world.run_for(1s);
  EXPECT_EQ(world.sampled(kFront, serving::kUpstream.healthy), 1);
  well = false;
  world.run_for(800ms);
  EXPECT_EQ(world.sampled(kFront, serving::kUpstream.healthy), 0);
  EXPECT_GT(world.sampled(kFront, balancing::kNoneHealthy), 0);
  well = true;
  world.run_for(2s);
  EXPECT_EQ(world.sampled(kFront, serving::kUpstream.healthy), 1);
  EXPECT_EQ(success_in_next_second(world), 100);
}

// --- Flaws, and their effect on users.

// A shared dependency fails for two seconds. With the flaw every backend is ejected, and stays
// ejected for 30 s.
TEST(ProxyFlaws, EjectEverybodyLeavesNoBackendWhenTheFaultIsElsewhere) {
  for (const bool flaw : {false, true}) {
    serving::ProxySettings settings;
    ConnectionSettings call;
    call.outlier_detection = true;
    call.pool.panic = 0;
    settings.routing.flaws.unlimited_ejection = flaw;
    World world;
    bool well = true;
    world.script(kBackends, [&](auto& step, auto from, const auto& r) {
      reply(step, from, r, well ? Status::ok : Status::failed);
    });
    for (const auto id : {kA, kB, kC}) world.put<Service>(id, backend(4, 1ms), {{kBackends}});
    world.put<Proxy>(kFront, settings, {called_with({kA, kB, kC}, call)});
    serving::UsersSettings users;
    users.rate = 100;
    world.put<Users>(kCrowd, users, {{kFront}});
    world.run_for(1s);
    well = false;
    world.run_for(2s);
    EXPECT_EQ(world.sampled(kFront, balancing::kEjected), flaw ? 3 : 1);
    well = true;
    world.run_for(5s);
    EXPECT_EQ(success_in_next_second(world), flaw ? 0 : 100);
  }
}

// The recovered backend can serve one request at a time. Normally it gets one probe; with the flaw,
// the full load.
TEST(ProxyFlaws, HalfOpenUnlimitedFloodsABackendThatHasJustRecovered) {
  for (const bool flaw : {false, true}) {
    serving::ProxySettings settings;
    ConnectionSettings call;
    call.timeout = 100ms;
    call.breakers = serving::BreakerScope::all;
    call.breaker.window_calls = 20;
    call.breaker.minimum_calls = 10;
    call.breaker.open_for = 1s;
    call.breaker.half_open_calls = 2;
    settings.routing.flaws.half_open_unlimited = flaw;
    World world;
    std::size_t at_once = 0;
    bool well = true;
    world.script(kA, [&](auto& step, auto from, const auto& r) {
      if (well) return reply(step, from, r, Status::ok);
      ++at_once;
    });
    world.put<Proxy>(kFront, settings, {called_with({kA}, call)});
    serving::UsersSettings users;
    users.rate = 200;
    world.put<Users>(kCrowd, users, {{kFront}});
    world.run_for(1s);
    well = false;
    world.run_for(500ms);
    ASSERT_EQ(world.sampled(kFront, serving::kUpstream.breaker), 2);
    at_once = 0;
    // Half-open once in this time, for the 100 ms until the first request times out.
    world.run_for(750ms);
    if (flaw) EXPECT_GT(at_once, 8u);
    else EXPECT_EQ(at_once, 2u);
  }
}

}  // namespace
