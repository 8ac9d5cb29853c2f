// The Redis gateway under load: memory use, fairness to other clients, and increment throughput on
// one key.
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
using Clock = std::chrono::steady_clock;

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

// Responses per second for these closed-loop clients.
double rate_of(Cluster& cluster, std::vector<std::unique_ptr<Client>>& clients,
               const std::vector<std::string>& words, Clock::duration time = 1s) {
  std::size_t answered = 0;
  for (auto& client : clients) client->ask(words);
  const auto began = Clock::now();
  while (Clock::now() - began < time) {
    cluster.world.run_for(1ms);
    for (auto& client : clients)
      for (; client->answer(); ++answered) client->ask(words);
  }
  const double rate =
      static_cast<double>(answered) / std::chrono::duration<double>(Clock::now() - began).count();
  for (auto& client : clients) EXPECT_NE(cluster.next(*client), "(silence)");
  return rate;
}

TEST(RespLoad, AThousandClientsThatDoNotReadTakeLittleMemoryAndDoNotStarveTheOthers) {
  Cluster cluster(with_delay(4ms), 4);
  std::vector<std::unique_ptr<Client>> good;
  for (int i = 0; i < 2; ++i)
    good.push_back(std::make_unique<Client>(cluster.world, cluster.port()));
  EXPECT_EQ(cluster.ask(*good[0], "SET k v"), "OK");
  const double alone = rate_of(cluster, good, {"GET", "k"});
  const std::size_t before = resident();
  Crowd crowd(cluster.port(), Habit::deaf, 1000, many_mgets());
  ASSERT_TRUE(cluster.comes([&] { return cluster.gateway->clients() >= 1000; }, 60s));
  double beside = 0;
  std::size_t most = 0;
  // With a spare core it is at least half the rate. Here the crowd, and maybe other tests, compete
  // for the same cores.
  for (int i = 0; i < 5 && beside <= alone / 5; ++i) {
    beside = std::max(beside, rate_of(cluster, good, {"GET", "k"}));
    most = std::max(most, resident());
  }
  RecordProperty("alone", std::to_string(alone));
  RecordProperty("beside", std::to_string(beside));
  RecordProperty("MiB", std::to_string((most - before) >> 20));
  EXPECT_GT(beside, alone / 5);
  EXPECT_LT(most - before, 200u << 20);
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
TEST(RespLoad, FiftyClientsIncrementOneKeyManyTimesFasterThanOne) {
  Cluster cluster(with_delay(4ms), 4);
  std::vector<std::unique_ptr<Client>> clients;
  clients.push_back(std::make_unique<Client>(cluster.world, cluster.port()));
  EXPECT_EQ(cluster.ask(*clients[0], "SET n 0"), "OK");
  const double one = rate_of(cluster, clients, {"INCR", "n"});
  while (clients.size() < 50)
    clients.push_back(std::make_unique<Client>(cluster.world, cluster.port()));
  const double fifty = rate_of(cluster, clients, {"INCR", "n"});
  RecordProperty("one", std::to_string(one));
  RecordProperty("fifty", std::to_string(fifty));
  EXPECT_GT(fifty, 10 * one);
}

}  // namespace
