// Redis commands over a three-node Raft cluster: their replies, their order, and what happens to
// them in a crash.
#include "labs/gateways/resp/resp.h"

#include <gtest/gtest.h>

#include "labs/analysis/check/linearizability.h"
#include "labs/guide/lab_state.h"
#include "tests/labs/gateways/resp/resp_client.h"

namespace {

using resp_test::Client;
using resp_test::Cluster;
using resp_test::raft_of_three;
using namespace std::chrono_literals;

struct Resp : testing::Test {
  Cluster cluster{raft_of_three(), 4};
  Client client{cluster.world, cluster.port()};
  std::string ask(const std::string& line) { return cluster.ask(client, line); }
};

TEST_F(Resp, StringsAreWrittenReadAndRemoved) {
  EXPECT_EQ(ask("get k"), "(nil)");
  EXPECT_EQ(ask("SET k hello"), "OK");
  EXPECT_EQ(ask("GeT k"), "\"hello\"");
  EXPECT_EQ(ask("STRLEN k"), "5");
  EXPECT_EQ(ask("APPEND k !!"), "7");
  EXPECT_EQ(ask("APPEND new x"), "1");
  EXPECT_EQ(ask("TYPE k"), "string");
  EXPECT_EQ(ask("TYPE none"), "none");
  EXPECT_EQ(ask("EXISTS k k new none"), "3");
  EXPECT_EQ(ask("GETSET k other"), "\"hello!!\"");
  EXPECT_EQ(ask("GETDEL k"), "\"other\"");
  EXPECT_EQ(ask("GETDEL k"), "(nil)");
  EXPECT_EQ(ask("EXISTS k"), "0");
  EXPECT_EQ(ask("DEL new none k"), "1");
  EXPECT_EQ(ask("GET new"), "(nil)");
}

TEST_F(Resp, SetObeysItsOptions) {
  EXPECT_EQ(ask("SET k 1 XX"), "(nil)");
  EXPECT_EQ(ask("SET k 1 NX"), "OK");
  EXPECT_EQ(ask("SET k 2 NX"), "(nil)");
  EXPECT_EQ(ask("SET k 2 XX GET"), "\"1\"");
  EXPECT_EQ(ask("SET k 3 NX GET"), "\"2\"");
  EXPECT_EQ(ask("GET k"), "\"2\"");
  EXPECT_EQ(ask("SETNX k 9"), "0");
  EXPECT_EQ(ask("SETNX l 9"), "1");
  EXPECT_EQ(ask("SET k 4 EX 100"), "OK");
  EXPECT_PRED2(resp_test::counts_down_from, ask("TTL k"), 100);
  EXPECT_EQ(ask("SET k 5 KEEPTTL"), "OK");
  EXPECT_PRED2(resp_test::counts_down_from, ask("TTL k"), 100);
  EXPECT_EQ(ask("SET k 6"), "OK");
  EXPECT_EQ(ask("TTL k"), "-1");
  EXPECT_EQ(ask("SET k 6 EX"), "-ERR syntax error");
  EXPECT_EQ(ask("SET k 6 NX XX"), "-ERR syntax error");
  EXPECT_EQ(ask("SET k 6 EX 5 PX 5"), "-ERR syntax error");
  EXPECT_EQ(ask("SET k 6 EX 5 KEEPTTL"), "-ERR syntax error");
  EXPECT_EQ(ask("SET k 6 EX five"), "-ERR value is not an integer or out of range");
  EXPECT_EQ(ask("SET k 6 EX 0"), "-ERR invalid expire time in 'set' command");
  EXPECT_EQ(ask("SET k 6 EX 9223372036854775807"), "-ERR invalid expire time in 'set' command");
  EXPECT_EQ(ask("SETEX k -1 v"), "-ERR invalid expire time in 'setex' command");
  EXPECT_EQ(ask("GET k"), "\"6\"");
}

TEST_F(Resp, EmptyAndHeaderLikeValuesRoundTrip) {
  for (const std::string value : {"", "\x01",
                                  "\x01"
                                  "1\x01",
                                  "\x01\x01"}) {
    EXPECT_EQ(cluster.ask(client, {"SET", "k", value}), "OK");
    EXPECT_EQ(ask("GET k"), '"' + value + '"');
    EXPECT_EQ(ask("STRLEN k"), std::to_string(value.size()));
  }
}

TEST_F(Resp, NumbersAreCountedWithinSixtyFourBits) {
  EXPECT_EQ(ask("INCR n"), "1");
  EXPECT_EQ(ask("INCRBY n 41"), "42");
  EXPECT_EQ(ask("DECR n"), "41");
  EXPECT_EQ(ask("DECRBY n 50"), "-9");
  EXPECT_EQ(ask("GET n"), "\"-9\"");
  EXPECT_EQ(ask("SET n 9223372036854775806"), "OK");
  EXPECT_EQ(ask("INCR n"), "9223372036854775807");
  EXPECT_EQ(ask("INCR n"), "-ERR increment or decrement would overflow");
  EXPECT_EQ(ask("INCRBY n x"), "-ERR value is not an integer or out of range");
  EXPECT_EQ(ask("INCRBY n 9223372036854775808"), "-ERR value is not an integer or out of range");
  EXPECT_EQ(ask("DECRBY n -9223372036854775808"), "-ERR decrement would overflow");
  for (const char* no_number : {"abc", "1.5", "007", "+1", "\" 1\""}) {
    ask(std::string("SET s ") + no_number);
    EXPECT_EQ(ask("INCR s"), "-ERR value is not an integer or out of range") << no_number;
  }
  EXPECT_EQ(ask("SETEX n 100 5"), "OK");
  EXPECT_EQ(ask("INCR n"), "6");
  EXPECT_PRED2(resp_test::counts_down_from, ask("TTL n"), 100);
}

TEST_F(Resp, KeysExpireByTheGatewaysClockAndAreDeleted) {
  EXPECT_EQ(ask("TTL k"), "-2");
  EXPECT_EQ(ask("EXPIRE k 10"), "0");
  EXPECT_EQ(ask("SET k v PX 300000"), "OK");
  EXPECT_EQ(ask("GET k"), "\"v\"");
  const std::string left = ask("PTTL k");
  EXPECT_GT(std::stol(left), 0);
  EXPECT_LE(std::stol(left), 300'000);
  EXPECT_EQ(ask("SET k v PX 300"), "OK");
  cluster.world.run_for(350ms);
  EXPECT_EQ(ask("GET k"), "(nil)");
  EXPECT_EQ(ask("PTTL k"), "-2");
  EXPECT_EQ(ask("SET k w XX"), "(nil)");
  EXPECT_TRUE(cluster.comes(
      [&] { return ask("INFO stats").find("expired_keys:1\r\n") != std::string::npos; }));
  EXPECT_EQ(ask("SET k w"), "OK");
  EXPECT_EQ(ask("EXPIRE k 10 XX"), "0");
  EXPECT_EQ(ask("EXPIRE k 10 GT"), "0");
  EXPECT_EQ(ask("EXPIRE k 100 NX"), "1");
  EXPECT_EQ(ask("PEXPIRE k 50000 GT"), "0");
  EXPECT_EQ(ask("PEXPIRE k 50000 LT"), "1");
  EXPECT_PRED2(resp_test::counts_down_from, ask("TTL k"), 50);
  EXPECT_EQ(ask("EXPIRE k 1 NX GT"),
            "-ERR NX and XX, GT or LT options at the same time are not compatible");
  EXPECT_EQ(ask("EXPIRE k 1 WHEN"), "-ERR Unsupported option WHEN");
  EXPECT_EQ(ask("PERSIST k"), "1");
  EXPECT_EQ(ask("PERSIST k"), "0");
  EXPECT_EQ(ask("TTL k"), "-1");
  EXPECT_EQ(ask("EXPIREAT k 1"), "1");
  EXPECT_EQ(ask("EXISTS k"), "0");
  EXPECT_EQ(ask("INCR k"), "1");
}

TEST_F(Resp, OneCommandTakesSeveralKeys) {
  EXPECT_EQ(ask("MSET a 1 b 2 a 3"), "OK");
  EXPECT_EQ(ask("MGET a b c a"), "[\"3\" \"2\" (nil) \"3\"]");
  EXPECT_EQ(ask("MSET a 1 b"), "-ERR wrong number of arguments for 'mset' command");
  EXPECT_EQ(ask("UNLINK a b c"), "2");
}

TEST_F(Resp, ErrorsUseRedisWording) {
  EXPECT_EQ(ask("LPUSH k v"), "-ERR unknown command 'LPUSH', with args beginning with: 'k' 'v' ");
  EXPECT_EQ(ask("GET"), "-ERR wrong number of arguments for 'get' command");
  EXPECT_EQ(ask("GET a b"), "-ERR wrong number of arguments for 'get' command");
  EXPECT_EQ(ask("CONFIG GET"), "-ERR wrong number of arguments for 'config|get' command");
  EXPECT_EQ(ask("CONFIG BAKE cake"), "-ERR unknown subcommand 'BAKE' of 'config'");
  EXPECT_EQ(ask("HELLO 4"), "-NOPROTO unsupported protocol version");
  EXPECT_EQ(ask("SELECT 1"), "-ERR DB index is out of range");
  EXPECT_EQ(ask("DBSIZE"),
            "-ERR the number of keys is unknown: the cluster is accessed one key at a time");
  EXPECT_EQ(ask("CLUSTER SLOTS").substr(0, 55),
            "-ERR This instance has cluster support disabled: the st");
}

TEST_F(Resp, TheGatewayIdentifiesItself) {
  EXPECT_EQ(ask("PING"), "PONG");
  EXPECT_EQ(ask("PING hi"), "\"hi\"");
  EXPECT_EQ(ask("ECHO hi"), "\"hi\"");
  EXPECT_EQ(ask("SELECT 0"), "OK");
  EXPECT_EQ(ask("CLIENT SETNAME me"), "OK");
  EXPECT_EQ(ask("CLIENT GETNAME"), "\"me\"");
  EXPECT_EQ(ask("CLIENT SETINFO lib-name x"), "OK");
  EXPECT_EQ(ask("CONFIG GET save append*"),
            "[\"save\" \"\" \"appendonly\" \"no\" \"appendfsync\" \"no\"]");
  EXPECT_EQ(ask("HELLO 2").substr(0, 17), "[\"server\" \"redis\"");
  EXPECT_EQ(ask("COMMAND INFO get none"), "[[\"get\" 2 [readonly fast] 1 1 1 [] [] [] []] (nil)]");
  EXPECT_GT(std::stol(ask("COMMAND COUNT")), 30);
  EXPECT_EQ(ask("COMMAND DOCS get"),
            "[\"get\" [\"summary\" \"Read a key.\" \"group\" \"string\"]]");
  ask("GET none");
  const std::string info = ask("INFO");
  for (const char* line : {"redis_mode:standalone\r\n", "connected_clients:1\r\n",
                           "keyspace_misses:1\r\n", "nodes_up:4\r\n", "cluster_enabled:0\r\n",
                           "read_modify_write:compare-and-swap\r\n", "client_node:C1\r\n"})
    EXPECT_NE(info.find(line), std::string::npos) << line << "in\n" << info;
  std::string leader;
  for (core::NodeId id = 1; id <= 3; ++id)
    if (cluster.world.node(id)->role_info().role == "leader")
      leader = cluster.world.nodes()[id - 1].name;
  EXPECT_NE(info.find("leader:" + leader + "\r\nterm:"), std::string::npos) << info;
  EXPECT_EQ(ask("INFO clients").find("# Server"), std::string::npos);
  client.send("QUIT\r\nPING\r\n");
  EXPECT_EQ(cluster.next(client), "OK");
  EXPECT_EQ(cluster.next(client), "(closed)");
}

// --- Order.

TEST_F(Resp, APipelineIsAnsweredInItsOrderAndACommandSeesThoseBeforeIt) {
  std::string all, expected;
  for (int i = 0; i < 200; ++i) {
    const std::string n = std::to_string(i);
    all += "SET k " + n + "\r\nGET k\r\nINCR k\r\nSET k" + n + " x\r\nPING " + n + "\r\n";
    expected += "OK \"" + n + "\" " + std::to_string(i + 1) + " OK \"" + n + "\" ";
  }
  client.send(all);
  std::string told;
  for (int i = 0; i < 1000; ++i) told += cluster.next(client) + " ";
  EXPECT_EQ(told, expected);
}

TEST(RespOrder, CommandsForDifferentKeysRunConcurrently) {
  auto system = raft_of_three();
  system.link.delay = 5ms;
  Cluster cluster(system, 4);
  Client client(cluster.world, cluster.port());
  EXPECT_EQ(cluster.ask(client, "SET warm up"), "OK");
  std::string all;
  for (int i = 0; i < 100; ++i) all += "SET k" + std::to_string(i) + " x\r\n";
  client.send(all);
  EXPECT_TRUE(cluster.comes([&] { return cluster.gateway->asker.outstanding_count() >= 10; }));
  for (int i = 0; i < 100; ++i) EXPECT_EQ(cluster.next(client), "OK");
}

TEST_F(Resp, AHalfClosedClientStillGetsItsReplies) {
  client.send("SET k v\r\nGET k\r\n");
  client.say_no_more();
  EXPECT_EQ(cluster.next(client), "OK");
  EXPECT_EQ(cluster.next(client), "\"v\"");
  EXPECT_EQ(cluster.next(client), "(closed)");
}

// --- Read-modify-write.

// Adds a second gateway, to another client node.
TEST(RespCounting, NothingIsLostBetweenManyConnectionsAndTwoGateways) {
  auto system = raft_of_three();
  system.groups.back().count = 2;
  Cluster cluster(system, 4);
  const auto second = gateways::open_resp({cluster.world, 5, cluster.others}, 0);
  std::vector<std::unique_ptr<Client>> clients;
  for (int i = 0; i < 20; ++i)
    clients.push_back(
        std::make_unique<Client>(cluster.world, i % 2 == 0 ? cluster.port() : second->ports()[0]));
  int firsts = 0, rounds = 0;
  const auto race = [&] {
    ++rounds;
    for (auto& client : clients)
      for (int i = 0; i < 20; ++i) client->send("INCR n\r\nSETNX once x\r\n");
    for (auto& client : clients)
      for (int i = 0; i < 20; ++i) {
        EXPECT_NE(cluster.next(*client)[0], '-');
        firsts += cluster.next(*client) == "1" ? 1 : 0;
      }
  };
  const auto lost_a_race = [&](Client& via) {
    const std::string info = cluster.ask(via, "INFO stats"), word = "swaps_tried_again:";
    return std::stoi(info.substr(info.find(word) + word.size())) > 0;
  };
  // Whether the gateways meet in a round, and which of them then loses, is up to chance.
  EXPECT_TRUE(
      eventually([&] { return lost_a_race(*clients[0]) || lost_a_race(*clients[1]); }, race))
      << "the two gateways never met";
  EXPECT_EQ(firsts, 1);
  EXPECT_EQ(cluster.ask(*clients[0], "GET n"), '"' + std::to_string(400 * rounds) + '"');
}

TEST(RespCounting, AStoreWithoutCasIncrementsByTakingTurns) {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back({"servers", catalog::find_kind("dynamo"), 3, {}, {}});
  system.groups.push_back({"clients",
                           catalog::find_kind("users"),
                           1,
                           {"servers"},
                           {{"active", "off"},
                            {"deadline", "2s"},
                            {"to.servers.attempt_timeout", "500ms"},
                            {"to.servers.read_first", "false"}}});
  system.disk.files = false;
  Cluster cluster(system, 4);
  std::vector<std::unique_ptr<Client>> clients;
  for (int i = 0; i < 10; ++i)
    clients.push_back(std::make_unique<Client>(cluster.world, cluster.port()));
  for (auto& client : clients)
    for (int i = 0; i < 10; ++i) client->ask({"INCR", "n"});
  for (auto& client : clients)
    for (int i = 0; i < 10; ++i) EXPECT_NE(cluster.next(*client)[0], '-');
  EXPECT_EQ(cluster.ask(*clients[0], "GET n"), "\"100\"");
  EXPECT_EQ(cluster.ask(*clients[0], "DEL n n"), "1");
  EXPECT_EQ(cluster.ask(*clients[0], "SET e v PX 1"), "OK");
  cluster.world.run_for(20ms);
  EXPECT_EQ(cluster.ask(*clients[0], "GET e"), "(nil)");
  EXPECT_EQ(cluster.ask(*clients[0], "GETDEL e"), "(nil)");
  EXPECT_NE(cluster.ask(*clients[0], "INFO server").find("read_modify_write:turns"),
            std::string::npos);
}

TEST_F(Resp, ALabClientAndTheGatewaySeeEachOthersWrites) {
  EXPECT_EQ(ask("SET mine hello"), "OK");
  EXPECT_EQ(ask("SET brief bye PXAT 99999999999999"), "OK");
  std::string mine, brief;
  cluster.gateway->asker.submit(
      {core::Function::get, "mine", "", ""},
      [&](const gateways::OperationResult& a) { mine = a.value.value_or(""); });
  cluster.gateway->asker.submit(
      {core::Function::get, "brief", "", ""},
      [&](const gateways::OperationResult& a) { brief = a.value.value_or(""); });
  cluster.gateway->asker.submit({core::Function::put, "his", "1.2.3", ""},
                                [](const gateways::OperationResult&) {});
  ASSERT_TRUE(cluster.comes([&] {
    return !mine.empty() && !brief.empty() && cluster.gateway->asker.outstanding_count() == 0;
  }));
  EXPECT_EQ(mine, "hello");
  EXPECT_EQ(brief,
            "\x01"
            "99999999999999\x01"
            "bye");
  EXPECT_EQ(ask("GET his"), "\"1.2.3\"");
}

// --- Faults: every request gets a reply, and every reply is correct.

TEST(RespFaults, ARequestPendingInALeaderCrashIsAnsweredByTheNextLeader) {
  Cluster cluster(raft_of_three(), 4);
  Client client(cluster.world, cluster.port());
  EXPECT_EQ(cluster.ask(client, "SET k before"), "OK");
  cluster.world.apply("crash leader");
  EXPECT_EQ(cluster.ask(client, "SET k after"), "OK");
  EXPECT_EQ(cluster.ask(client, "GET k"), "\"after\"");
}

TEST(RespFaults, ARequestPendingInAPartitionHasAnUnknownOutcome) {
  Cluster cluster(raft_of_three(), 4);
  Client client(cluster.world, cluster.port());
  // There is a leader.
  ASSERT_TRUE(cluster.comes([&] { return cluster.ask(client, "SET k v") == "OK"; }));
  cluster.world.apply("partition 1 | 2 | 3 4");
  EXPECT_EQ(cluster.ask(client, "SET k w"),
            "-ERR `servers` does not answer in time; it may or may not have been applied");
  EXPECT_EQ(cluster.ask(client, "GET k"), "-ERR `servers` does not answer in time");
  EXPECT_EQ(cluster.ask(client, "MSET a 1 b 2"),
            "-ERR `servers` does not answer in time; it may or may not have been applied");
  cluster.world.apply("heal");
  std::string got;
  EXPECT_TRUE(cluster.comes([&] { return (got = cluster.ask(client, "GET k")).front() == '"'; }));
  EXPECT_TRUE(got == "\"v\"" || got == "\"w\"") << got;
}

TEST(RespFaults, ARequestPendingInAClientNodeCrashHasAnUnknownOutcome) {
  auto system = raft_of_three();
  system.link.delay = 20ms;
  Cluster cluster(system, 4);
  Client client(cluster.world, cluster.port());
  EXPECT_EQ(cluster.ask(client, "SET k v"), "OK");
  client.send("SET k w\r\nINCR n\r\nGET k\r\n");
  ASSERT_TRUE(cluster.comes([&] { return cluster.gateway->asker.outstanding_count() >= 2; }));
  cluster.world.apply("crash C1");
  EXPECT_EQ(cluster.next(client), "-ERR C1 crashed; it may or may not have been applied");
  EXPECT_EQ(cluster.next(client), "-ERR C1 crashed");
  EXPECT_EQ(cluster.next(client), "-ERR not done: C1 is unavailable or overloaded");
  EXPECT_EQ(cluster.ask(client, "PING"), "PONG");
  cluster.world.apply("restart C1");
  EXPECT_TRUE(cluster.comes([&] { return cluster.ask(client, "SET k x") == "OK"; }));
}

// The gateway's operations during leader crashes are recorded, and the recorded history is checked.
TEST(RespFaults, TheHistoryOfALeaderCrashIsLinearizable) {
  Cluster cluster(raft_of_three({{"deadline", "2s"}}), 4);
  guide::LabState facts(cluster.world.nodes());
  cluster.world.add_listener(&facts);
  std::vector<std::unique_ptr<Client>> clients;
  for (int i = 0; i < 8; ++i)
    clients.push_back(std::make_unique<Client>(cluster.world, cluster.port()));
  std::vector<int> sent(8), answered(8);
  int done = 0, number = 0;
  const auto talk = [&](std::chrono::milliseconds length) {
    const auto end = cluster.world.now() + length;
    while (cluster.world.now() < end) {
      for (std::size_t i = 0; i < clients.size(); ++i) {
        while (const auto answer = clients[i]->answer()) {
          ++answered[i];
          done += (*answer)[0] == '-' ? 0 : 1;
        }
        if (sent[i] - answered[i] >= 2) continue;
        const std::string key = "k" + std::to_string(number % 3);
        const char* const kinds[] = {"SET ", "GET ", "GETSET ", "DEL ", "SETNX ", "APPEND "};
        const int kind = (number / 3 + static_cast<int>(i)) % 6;
        const bool writes = kind != 1 && kind != 3;
        clients[i]->send(kinds[kind] + key + (writes ? " v" + std::to_string(number) + ";" : "") +
                         "\r\n");
        ++sent[i];
        ++number;
      }
      cluster.world.run_for(1ms);
    }
  };
  for (int round = 0; round < 2; ++round) {
    talk(400ms);
    ASSERT_TRUE(eventually([&] { return facts.count_role("leader") == 1; }, [&] { talk(10ms); }));
    cluster.world.apply("crash leader");
    talk(800ms);
    cluster.world.apply("restart all");
  }
  talk(400ms);
  EXPECT_TRUE(eventually([&] { return done > 200; }, [&] { talk(10ms); }));
  EXPECT_TRUE(cluster.comes([&] {
    for (std::size_t i = 0; i < clients.size(); ++i)
      while (clients[i]->answer()) ++answered[i];
    return answered == sent;
  })) << "somebody was not answered";
  EXPECT_GE(facts.crashes, 2u);
  EXPECT_FALSE(cluster.world.has_violation());
  const auto verdict = check::check_linearizable(facts.history(), check::Model::kv);
  EXPECT_EQ(verdict.answer, check::Verdict::Answer::kept) << verdict.reason;
}

}  // namespace
