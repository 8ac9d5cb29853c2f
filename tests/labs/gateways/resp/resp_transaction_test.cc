// MULTI, EXEC, WATCH and DISCARD: over Spanner's ranges, over databases with two-phase commit, and
// on a single Raft group.
#include "tests/labs/gateways/resp/resp_client.h"

namespace {

world::System transactional(const std::string& kind) {
  world::System system = resp_test::raft_of_three({{"deadline", "30s"}});
  if (kind == "raft") return system;
  system.groups[0].kind = catalog::find_kind(kind);
  system.groups[0].settings = {{"pause", "0s"}};
  if (kind == "spanner") system.groups[0].settings.emplace_back("clock_error", "100us");
  else
    system.groups[0].settings.insert(system.groups[0].settings.end(),
                                     {{"control", "locking"}, {"deadlocks", "wound-wait"}});
  return system;
}

struct RespMulti : testing::TestWithParam<std::string> {
  resp_test::Cluster cluster{transactional(GetParam()), 4};
  resp_test::Client one{cluster.world, cluster.port()}, other{cluster.world, cluster.port()};

  static void send(resp_test::Client& client, const std::vector<std::string>& lines) {
    for (const auto& line : lines) client.ask(core::split_words(line));
  }
  std::string last_of(resp_test::Client& client, std::size_t replies) {
    while (--replies > 0) cluster.next(client);
    return cluster.next(client);
  }
  // Pipelined; the last reply.
  std::string ask(const std::vector<std::string>& lines) {
    send(one, lines);
    return last_of(one, lines.size());
  }
};

TEST_P(RespMulti, QueuedCommandsRunTogetherOrNotAtAll) {
  EXPECT_EQ(ask({"SET k1 5", "MULTI", "INCR k1", "MSET k2 x k3 y", "DEL k3", "PING",
                 "MGET k1 k2 k3", "EXEC"}),
            R"([6 OK 1 PONG ["6" "x" (nil)]])");
  EXPECT_EQ(ask({"MULTI", "INCR k2", "INCR k1", "EXEC"}),
            "[-ERR value is not an integer or out of range 7]");
  EXPECT_EQ(ask({"MULTI", "INCR k1", "GET", "EXEC"}),
            "-EXECABORT Transaction discarded because of previous errors.");
  EXPECT_EQ(ask({"MULTI", "INCR k1", "DISCARD", "EXEC"}), "-ERR EXEC without MULTI");
  EXPECT_EQ(ask({"MULTI", "EXEC", "GET k1"}), "\"7\"");
  const std::string bytes("a \"b\"\\\n\0\xff", 9);
  one.ask({"MULTI"});
  one.ask({"SET", bytes, bytes});
  one.ask({"EXEC"});
  one.ask({"GET", bytes});
  EXPECT_EQ(last_of(one, 4), '"' + bytes + '"');
}

TEST_P(RespMulti, AWriteToAWatchedKeyFailsExec) {
  EXPECT_EQ(ask({"SET k1 1", "WATCH k1 k2", "MULTI", "INCR k3", "EXEC"}), "[1]");
  ask({"WATCH k1"});
  cluster.ask(other, "SET k1 1");
  EXPECT_EQ(ask({"MULTI", "INCR k3", "EXEC"}), "(nil)") << "even with the same value";
  ask({"WATCH k1"});
  cluster.world.apply("send clients txn put k1 2");
  ASSERT_TRUE(cluster.comes([&] { return cluster.ask(other, "GET k1") == "\"2\""; }));
  EXPECT_EQ(ask({"MULTI", "INCR k3", "EXEC"}), "(nil)") << "written past the gateway";
  EXPECT_EQ(ask({"WATCH k1", "SET k1 3", "UNWATCH", "MULTI", "INCR k3", "EXEC"}), "[2]");
}

TEST_P(RespMulti, NoClientSeesAPartialTransactionWhileANodeCrashes) {
  for (int round = 0; round < 10; ++round) {
    for (auto* client : {&one, &other})
      send(*client, {"MULTI", "INCR k1", "INCR k2", "INCR k3", "EXEC"});
    if (round == 5) {
      cluster.world.run_for(std::chrono::milliseconds(1));
      cluster.world.apply("crash 2");
      cluster.world.apply("restart 2");
    }
    const auto thrice = [](int n) {
      return "[" + std::to_string(n) + " " + std::to_string(n) + " " + std::to_string(n) + "]";
    };
    const std::set<std::string> replies{last_of(one, 5), last_of(other, 5)};
    ASSERT_EQ(replies, (std::set{thrice(2 * round + 1), thrice(2 * round + 2)}));
  }
}

INSTANTIATE_TEST_SUITE_P(Stores, RespMulti, testing::Values("spanner", "database", "raft"),
                         [](const auto& store) { return store.param; });

}  // namespace
