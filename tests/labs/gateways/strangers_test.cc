// Hostile clients on the HTTP, metrics and memcached gateways: whatever they send or withhold, and
// for however long, other clients are served and the cluster keeps running.
#include <gtest/gtest.h>

#include <atomic>
#include <thread>

#include "labs/gateways/http/http.h"
#include "labs/gateways/memcached/memcached.h"
#include "labs/gateways/metrics/metrics.h"
#include "mechanisms/core/rng.h"
#include "tests/support/real_time.h"
#include "visitor.h"

namespace {

using namespace std::chrono_literals;
using visits::Town;
using visits::Visitor;

struct Spoken {
  std::string protocol, request, answer;  // A valid request, and the start of its response.
};
void PrintTo(const Spoken& of, std::ostream* out) { *out << of.protocol; }
const Spoken kSpoken[] = {
    {"http", "PUT /kv/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\n\r\nx",
     "HTTP/1.1 204 "},
    {"metrics", "GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n", "HTTP/1.1 200 "},
    {"memcached", "set k 0 0 1\r\nx\r\n", "STORED\r\n"}};

// A gateway in front of a Raft cluster, with limits short enough for a test.
class Strangers : public ::testing::TestWithParam<Spoken> {
 protected:
  void open(std::chrono::milliseconds slow) {
    gateways::Limits limits;
    limits.stall = slow;
    const gateways::GatewayContext house{town.world, 4, town.gateways};
    if (GetParam().protocol == "http") gateway = gateways::open_http(house, 0, limits);
    if (GetParam().protocol == "metrics") gateway = gateways::open_metrics(house, 0, limits);
    if (GetParam().protocol == "memcached") gateway = gateways::open_memcached(house, 0, limits);
    port = gateway->ports().front();
  }
  bool is_served(Visitor& visitor) {
    return visitor.ask(GetParam().request, GetParam().answer).ends_with(GetParam().answer);
  }
  bool somebody_is_served() {
    Visitor visitor = town.visitor(port);
    return is_served(visitor);
  }
  bool clients_reach(std::size_t count) {
    return eventually_in(town.world, [&] { return gateway->clients() == count; });
  }

  Town town{visits::raft_of_three()};
  std::unique_ptr<gateways::Gateway> gateway;
  std::uint16_t port = 0;
};
INSTANTIATE_TEST_SUITE_P(Gateways, Strangers, ::testing::ValuesIn(kSpoken),
                         [](const auto& gateway) { return gateway.param.protocol; });

TEST_P(Strangers, RandomBytesAndBrokenRequestsDoNoHarm) {
  open(10s);
  core::Rng rng(3);
  const std::string& good = GetParam().request;
  Visitor regular = town.visitor(port);
  for (int i = 0; i < 300; ++i) {
    Visitor stranger = town.visitor(port);
    std::string words;
    if (rng.chance(0.5)) {
      words = std::string(rng.below(3000), '\0');
      for (char& c : words) c = static_cast<char>(rng.below(256));
    } else {
      words = good + good;
      for (int change = 0; change < 3; ++change)
        words[rng.below(words.size())] = static_cast<char>(rng.below(256));
    }
    stranger.say(words);
    if (rng.chance(0.3)) stranger.says_no_more();
    if (i % 30 == 0) {
      EXPECT_TRUE(is_served(regular)) << i;
    }
  }
  EXPECT_TRUE(is_served(regular));
  EXPECT_TRUE(clients_reach(1)) << "who left is gone";
}

TEST_P(Strangers, EveryPartialRequestIsWaitedForUntilATimeout) {
  open(400ms);
  const std::string& good = GetParam().request;
  std::vector<Visitor> many;
  for (std::size_t i = 1; i + 1 < good.size(); ++i) {
    many.push_back(town.visitor(port));
    many.back().say(std::string_view(good).substr(0, i));
  }
  EXPECT_TRUE(takes_at_least(200ms, [&] {
    EXPECT_TRUE(somebody_is_served());
    eventually_in(town.world, [&] { return gateway->dropped_count() > 0; });
  }));
  EXPECT_TRUE(clients_reach(0));
  EXPECT_EQ(gateway->dropped_count(), many.size());
}

TEST_P(Strangers, AClientThatTricklesBytesIsCutOff) {
  open(300ms);
  std::vector<Visitor> many;
  for (int i = 0; i < 200; ++i) many.push_back(town.visitor(port));
  // Sends nothing, like a keep-alive connection or wrk's first one.
  Visitor idle = town.visitor(port);
  for (int tick = 0; tick < 200 && gateway->dropped_count() < 200; ++tick) {
    for (auto& item : many)
      item.say(GetParam().request.substr(static_cast<std::size_t>(tick) % 8, 1));
    town.world.run_for(40ms);
  }
  EXPECT_TRUE(clients_reach(1));
  EXPECT_EQ(gateway->dropped_count(), 200u);
  EXPECT_TRUE(is_served(idle));
}

TEST_P(Strangers, EndlessInputIsCutOff) {
  open(10s);
  const bool memcached = GetParam().protocol == "memcached";
  const std::string put = "PUT /kv/a HTTP/1.1\r\nHost: localhost\r\n";
  const std::vector<std::pair<std::string, std::string>> endless =
      memcached ? std::vector<std::pair<std::string, std::string>>{{"get ", "kkkkkkkkkkkkkkkk"},
                                                                   {"get", " k"},
                                                                   {"", "a"}}
                : std::vector<std::pair<std::string, std::string>>{
                      {"GET /", "aaaaaaaa"},
                      {put, "X: y\r\n"},
                      {put + "X: ", "aaaaaaaa"},
                      {"", "\r\n"},
                      {put + "Transfer-Encoding: chunked\r\n\r\n", "00000000"},
                      {put + "Transfer-Encoding: chunked\r\n\r\n", "1;a=b\r\nx\r\n"},
                      {put + "Transfer-Encoding: chunked\r\n\r\n0\r\n", "Trailer: x\r\n"}};
  for (const auto& [begin, more] : endless) {
    Visitor stranger = town.visitor(port);
    std::string flood;
    while (flood.size() < 60'000) flood += more;
    stranger.say(begin);
    std::size_t taken = 0;
    for (int i = 0; i < 1000 && stranger.say(flood) && stranger.is_here(); ++i)
      taken += flood.size();
    EXPECT_LT(taken, 16u << 20) << begin;
    EXPECT_FALSE(stranger.is_here()) << begin;
    EXPECT_TRUE(somebody_is_served());
  }
}

TEST_P(Strangers, AClientThatRequestsMuchAndReadsNothingIsCutOff) {
  open(500ms);
  // A large answer, many times.
  std::string wanted = GetParam().request;
  if (GetParam().protocol != "metrics") {
    Visitor writer = town.visitor(port);
    const std::string value(1 << 20, 'v');
    const bool http = GetParam().protocol == "http";
    const std::string length = std::to_string(value.size());
    const std::string done =
        writer.ask(http ? "PUT /kv/l HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + length +
                              "\r\n\r\n" + value
                        : "set l 0 0 " + length + "\r\n" + value + "\r\n",
                   GetParam().answer);
    ASSERT_TRUE(done.ends_with(GetParam().answer));
    wanted = http ? "GET /kv/l HTTP/1.1\r\nHost: localhost\r\n\r\n" : "get l\r\n";
  }
  std::string all;
  while (all.size() < 60'000 * wanted.size() && all.size() < 200'000) all += wanted;
  Visitor stranger = town.visitor(port);
  Visitor regular = town.visitor(port);
  for (int i = 0; i < 150 && gateway->dropped_count() == 0; ++i) {
    if (i < 20) stranger.says(all);
    town.world.run_for(100ms);
    EXPECT_TRUE(is_served(regular));
  }
  EXPECT_EQ(gateway->dropped_count(), 1u);
}

TEST_P(Strangers, ThreeThousandAtOnceAreServedAndTheClusterGoesOn) {
  open(10s);
  std::vector<Visitor> many;
  for (int i = 0; i < 3000; ++i) {
    many.push_back(town.visitor(port));
    if (i % 100 == 0) town.world.run_for(1ms);
  }
  ASSERT_TRUE(clients_reach(3000));
  for (auto& item : many) item.say(GetParam().request);
  std::size_t served = 0;
  for (auto& item : many) served += item.hear(GetParam().answer).ends_with(GetParam().answer);
  EXPECT_EQ(served, 3000u);
  many.clear();
  EXPECT_TRUE(clients_reach(0));
  EXPECT_TRUE(somebody_is_served());
}

// Requests that the gateway answers by itself at full speed, so the loop always has client work to
// do.
TEST_P(Strangers, EndlessLocalRequestsDoNotStarveTheCluster) {
  open(10s);
  std::string cheap;
  for (int i = 0; i < 200; ++i)
    cheap += GetParam().protocol == "memcached" ? "version\r\n"
                                                : "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n";
  std::atomic<bool> over{false};
  std::vector<Visitor> many;
  for (int i = 0; i < 20; ++i) many.push_back(town.visitor(port));
  std::thread asking([&] {
    const auto flood = [&] {
      for (auto& item : many) {
        item.says(cheap);
        item.forgets_what_came();
      }
    };
    EXPECT_TRUE(eventually([&] { return over.load(); }, flood)) << "the cluster is starved";
  });
  // The nodes handle their timers and messages while the flood goes on.
  const auto before = town.world.event_count();
  EXPECT_TRUE(eventually([&] { return town.world.event_count() > before + 100; },
                         [&] { town.world.run_for(1s); }));
  over = true;
  asking.join();
  many.clear();
  EXPECT_TRUE(somebody_is_served());
}

class NoReplies : public Strangers {};
INSTANTIATE_TEST_SUITE_P(Gateways, NoReplies, ::testing::Values(kSpoken[2]),
                         [](const auto& gateway) { return gateway.param.protocol; });

TEST_P(NoReplies, AFloodOfNoreplyWritesRunsOneByOneWhileOthersAreServed) {
  open(10s);
  Visitor stranger = town.visitor(port), regular = town.visitor(port);
  std::string flood = "set n 0 0 1 noreply\r\n0\r\n";
  for (int i = 0; i < 5000; ++i) flood += "incr n 1 noreply\r\n";
  EXPECT_TRUE(stranger.say(flood));
  for (int i = 0; i < 10; ++i) EXPECT_TRUE(is_served(regular));
  EXPECT_LT(gateway->asker.outstanding_count(), 10u) << "they wait in his socket, not with us";
  EXPECT_EQ(stranger.ask("get n\r\n", "END\r\n"), "VALUE n 0 4\r\n5000\r\nEND\r\n");
}

}  // namespace
