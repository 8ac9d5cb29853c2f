// Gateway clients are untrusted: what they can send, and whether they can deny service to others.
#include <gtest/gtest.h>

#include "mechanisms/core/rng.h"
#include "tests/labs/gateways/resp/resp_client.h"

namespace {

using resp_test::Client;
using resp_test::Cluster;
using resp_test::raft_of_three;
using namespace std::chrono_literals;

TEST(RespHostile, RandomBytesHarmNoOtherClient) {
  Cluster cluster(raft_of_three(), 4);
  Client good(cluster.world, cluster.port());
  EXPECT_EQ(cluster.ask(good, "SET k v"), "OK");
  core::Rng rng(3);
  const std::string_view letters = "*$:+-\r\n0123459 \"'";
  for (int round = 0; round < 300; ++round) {
    Client bad(cluster.world, cluster.port());
    std::string bytes = round % 3 == 0 ? "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n" : "";
    for (std::uint64_t i = 1 + rng.below(200); i > 0; --i)
      bytes +=
          rng.chance(0.3) ? static_cast<char>(rng.below(256)) : letters[rng.below(letters.size())];
    bad.send(bytes);
    cluster.world.run_for(1ms);
  }
  EXPECT_TRUE(cluster.comes([&] { return cluster.gateway->dropped_count() > 100; }))
      << "too little of it was no request";
  EXPECT_EQ(cluster.ask(good, "GET k"), "\"v\"");
  EXPECT_TRUE(cluster.comes([&] { return cluster.gateway->clients() == 1; }));
}

TEST(RespHostile, AnInvalidRequestGetsAnErrorAndTheConnectionCloses) {
  Cluster cluster(raft_of_three(), 4);
  const auto told = [&](const std::string& bytes) {
    Client bad(cluster.world, cluster.port());
    bad.send(bytes);
    const std::string first = cluster.next(bad);
    EXPECT_EQ(cluster.next(bad), "(closed)") << bytes.substr(0, 40);
    return first;
  };
  EXPECT_EQ(told("*1000000000\r\n"), "-ERR Protocol error: invalid multibulk length");
  EXPECT_EQ(told("*1\r\n$2000000000\r\n"), "-ERR Protocol error: invalid bulk length");
  EXPECT_EQ(told("*1\r\n+OK\r\n"), "-ERR Protocol error: expected '$', got '+'");
  EXPECT_EQ(told("GET / HTTP/1.1\r\n"), "-ERR this gateway speaks Redis' protocol, not HTTP");
  EXPECT_EQ(told("POST / HTTP/1.1\r\n"), "-ERR this gateway speaks Redis' protocol, not HTTP");
  EXPECT_EQ(told("post x\r\n"), "-ERR this gateway speaks Redis' protocol, not HTTP");
  EXPECT_EQ(told("Host: 127.0.0.1:6379\r\n"), "-ERR this gateway speaks Redis' protocol, not HTTP");
  EXPECT_EQ(cluster.gateway->dropped_count(), 7u);
}

// As a web page would send it. None of the commands in its body may run.
TEST(RespHostile, ABrowserRequestDoesNothing) {
  Cluster cluster(raft_of_three(), 4);
  Client good(cluster.world, cluster.port()), page(cluster.world, cluster.port());
  EXPECT_EQ(cluster.ask(good, "SET k v"), "OK");
  page.send("POST / HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 12\r\n\r\nSET k evil\r\n");
  EXPECT_TRUE(cluster.comes([&] { return page.closed(); }));
  EXPECT_EQ(cluster.ask(good, "GET k"), "\"v\"");
}

TEST(RespHostile, AnUnfinishedRequestIsCutOffButAnIdleClientIsNot) {
  gateways::Limits limits;
  limits.stall = 200ms;
  Cluster cluster(raft_of_three(), 4, limits);
  Client half(cluster.world, cluster.port()), drip(cluster.world, cluster.port()),
      quiet(cluster.world, cluster.port());
  half.send("*2\r\n$3\r\nGET\r\n$100\r\nabc");
  // Trickling single bytes does not keep it open either.
  for (int bytes = 0; bytes < 500 && !drip.closed(); ++bytes) {
    drip.send("a");
    cluster.world.run_for(20ms);
  }
  EXPECT_TRUE(drip.closed());
  EXPECT_TRUE(cluster.comes([&] { return half.closed(); }));
  EXPECT_EQ(cluster.gateway->dropped_count(), 2u);
  EXPECT_EQ(cluster.ask(quiet, "PING"), "PONG");
}

TEST(RespHostile, AHundredThousandUnreadRepliesTakeLittleMemoryAndThenTheConnectionCloses) {
  gateways::Limits limits;
  limits.stall = 500ms;
  limits.client_memory = 256 * 1024;
  Cluster cluster(raft_of_three(), 4, limits);
  Client good(cluster.world, cluster.port()), greedy(cluster.world, cluster.port(), false);
  EXPECT_EQ(cluster.ask(good, {"SET", "large", std::string(1000, 'x')}), "OK");
  std::string all;
  for (int i = 0; i < 100'000; ++i) all += "GET large\r\n";
  greedy.send(all);
  EXPECT_TRUE(cluster.comes([&] { return cluster.gateway->clients() == 1; })) << "he is still here";
  EXPECT_EQ(cluster.gateway->dropped_count(), 1u);
  EXPECT_LT(cluster.gateway->asker.request_count(), 20'000u)
      << "he was read though he read nothing";
  EXPECT_EQ(cluster.ask(good, "PING"), "PONG");
}

// A thousand requests of 4 MB each, to a cluster that never answers.
TEST(RespHostile, PendingRequestsHaveATotalLimit) {
  gateways::Limits limits;
  limits.memory = 2u << 20;
  Cluster cluster(raft_of_three({{"deadline", "1m"}}), 4, limits);
  Client good(cluster.world, cluster.port());
  EXPECT_EQ(cluster.ask(good, "SET k v"), "OK");
  const auto taken = [&] {
    const std::string info = cluster.ask(good, "INFO clients"), word = "client_memory:";
    return std::stoul(info.substr(info.find(word) + word.size()));
  };
  cluster.world.apply("partition 1 2 3 | 4");
  const std::string large = resp_test::request({"SET", "large", std::string(80'000, 'x')});
  std::vector<std::unique_ptr<Client>> greedy;
  for (int i = 0; i < 20; ++i)
    greedy.push_back(std::make_unique<Client>(cluster.world, cluster.port()));
  for (auto& client : greedy)
    for (int i = 0; i < 10; ++i) client->send(large);
  EXPECT_TRUE(cluster.comes([&] { return taken() > 700'000; }));
  for (int i = 0; i < 50; ++i) {
    cluster.world.run_for(4ms);
    EXPECT_LT(taken(), 2u << 20);
  }
  greedy.clear();
  cluster.world.apply("heal");
  EXPECT_EQ(cluster.ask(good, {"SET", "k", std::string(80'000, 'z')}), "OK");
}

TEST(RespHostile, ALongPipelineThatIsReadIsAnsweredToItsEnd) {
  Cluster cluster(raft_of_three(), 4);
  Client client(cluster.world, cluster.port());
  std::string all;
  for (int i = 0; i < 100'000; ++i) all += "PING\r\n";
  client.send(all);
  EXPECT_TRUE(cluster.comes([&] { return client.bytes() == 700'000; })) << client.bytes();
}

TEST(RespHostile, ThreeThousandConnectionsKeepNobodyFromBeingElectedOrServed) {
  Cluster cluster(raft_of_three(), 4);
  std::vector<std::unique_ptr<Client>> crowd;
  for (int i = 0; i < 3000; ++i) {
    crowd.push_back(std::make_unique<Client>(cluster.world, cluster.port()));
    if (i % 100 == 0) cluster.world.run_for(2ms);
  }
  ASSERT_TRUE(cluster.comes([&] { return cluster.gateway->clients() == 3000; }))
      << cluster.gateway->clients();
  for (auto& client : crowd) client->send("INCR n\r\n");
  for (auto& client : crowd) ASSERT_NE(cluster.next(*client)[0], '-');
  EXPECT_EQ(cluster.ask(*crowd[0], "GET n"), "\"3000\"");
  cluster.world.apply("crash leader");
  EXPECT_EQ(cluster.ask(*crowd[1], "INCR n"), "3001");
}

TEST(RespHostile, AFullGatewayRejectsTheNextClient) {
  gateways::Limits limits;
  limits.clients = 2;
  Cluster cluster(raft_of_three(), 4, limits);
  Client first(cluster.world, cluster.port()), second(cluster.world, cluster.port()),
      third(cluster.world, cluster.port());
  EXPECT_TRUE(cluster.comes([&] { return third.closed(); }));
  EXPECT_EQ(cluster.ask(first, "PING"), "PONG");
  EXPECT_EQ(cluster.ask(second, "PING"), "PONG");
  EXPECT_EQ(cluster.gateway->dropped_count(), 1u);
}

// Idle clients, waiting ones, and ones that have just sent a request are all closed with the
// gateway. The world keeps running.
TEST(RespHostile, AGatewayClosesWhileItsClientsWait) {
  Cluster cluster(raft_of_three(), 4);
  Client client(cluster.world, cluster.port());
  EXPECT_EQ(cluster.ask(client, "SET k v"), "OK");
  client.send("INCR n\r\nINCR n\r\nMGET a b c\r\n");
  cluster.world.run_for(1ms);
  cluster.gateway.reset();
  EXPECT_TRUE(cluster.comes([&] { return client.closed(); }));
  cluster.world.run_for(50ms);
}

}  // namespace
