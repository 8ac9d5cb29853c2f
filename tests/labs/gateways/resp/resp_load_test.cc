// The Redis gateway under load: memory use, fairness to other clients, and batching of increments
// on one key. `tests/bench/run attacks` measures the rate beside a crowd.
#include <gtest/gtest.h>

#include <fstream>

#include "tests/labs/gateways/crowd.h"
#include "tests/labs/gateways/resp/resp_client.h"

namespace {

using crowd::Crowd;
using crowd::Habit;
using resp_test::Client;
using resp_test::Cluster;
using resp_test::raft_of_three;
using namespace std::chrono_literals;

// Resident memory of this process, in bytes.
std::size_t resident() {
  std::ifstream in("/proc/self/statm");
  std::size_t all = 0, pages = 0;
  in >> all >> pages;
  return pages * static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
}

std::string many_mgets() {
  std::string mget = "MGET";
  for (int i = 0; i < 2000; ++i) mget += " k" + std::to_string(i);
  std::string all;
  for (int i = 0; i < 10; ++i) all += mget + "\r\n";
  return all;
}

// Servers as in the labs. A round trip has some latency, so the result depends little on the
// machine.
world::System with_delay(std::chrono::milliseconds delay) {
  auto system = raft_of_three();
  system.link.delay = delay;
  return system;
}

// Each client increments one key ten times. Returns the cluster's operations per increment.
double operations_per_increment(Cluster& cluster, std::size_t count) {
  constexpr std::size_t kRounds = 10;
  std::vector<std::unique_ptr<Client>> clients;
  while (clients.size() < count) {
    clients.push_back(std::make_unique<Client>(cluster.world, cluster.port()));
    EXPECT_EQ(cluster.ask(*clients.back(), "PING"), "PONG");
  }
  const std::uint64_t before = cluster.gateway->asker.request_count();
  for (std::size_t round = 0; round < kRounds; ++round) {
    for (auto& client : clients) client->ask({"INCR", "n"});
    for (auto& client : clients) EXPECT_NE(cluster.next(*client), "(silence)");
  }
  return static_cast<double>(cluster.gateway->asker.request_count() - before) /
         static_cast<double>(kRounds * count);
}

TEST(RespLoad, AThousandClientsThatDoNotReadTakeLittleMemoryAndDoNotStarveTheOthers) {
  Cluster cluster(with_delay(4ms), 4);
  Client good(cluster.world, cluster.port());
  EXPECT_EQ(cluster.ask(good, "SET k v"), "OK");
  const std::size_t before = resident();
  Crowd crowd(cluster.port(), Habit::deaf, 1000, many_mgets());
  ASSERT_TRUE(cluster.comes([&] { return cluster.gateway->clients() >= 1000; }));
  std::size_t most = 0;
  for (int i = 0; i < 30; ++i) {
    cluster.world.run_for(20ms);
    ASSERT_TRUE(cluster.comes([&] { return cluster.ask(good, "GET k") == "\"v\""; })) << i;
    most = std::max(most, resident());
  }
  EXPECT_LT(most, before + (200u << 20));
}

TEST(RespLoad, TheLargestClientIsDisconnectedWhenTheTotalIsExceeded) {
  gateways::Limits limits;
  limits.memory = 4u << 20;
  Cluster cluster(raft_of_three(), 4, limits);
  Client good(cluster.world, cluster.port()), greedy(cluster.world, cluster.port(), false);
  EXPECT_EQ(cluster.ask(good, {"SET", "large", std::string(500'000, 'x')}), "OK");
  std::string mget = "MGET";
  for (int i = 0; i < 100; ++i) mget += " large";
  greedy.send(mget + "\r\n");
  EXPECT_TRUE(cluster.comes([&] { return cluster.gateway->clients() == 1; }));
  EXPECT_EQ(cluster.gateway->dropped_count(), 1u);
  EXPECT_EQ(cluster.ask(good, "STRLEN large"), "500000");
}

// A shared counter: each increment depends on the previous one. Without batching they would be no
// faster than one client.
TEST(RespLoad, FiftyClientsThatIncrementOneKeyShareTheirOperations) {
  Cluster cluster(with_delay(4ms), 4);
  Client client(cluster.world, cluster.port());
  EXPECT_EQ(cluster.ask(client, "SET n 0"), "OK");
  const double alone = operations_per_increment(cluster, 1);
  EXPECT_LT(operations_per_increment(cluster, 50), alone / 10);
  EXPECT_EQ(cluster.ask(client, "GET n"), "\"510\"");
}

}  // namespace
