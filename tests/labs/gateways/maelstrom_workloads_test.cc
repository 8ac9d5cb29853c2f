// Maelstrom's workloads on three nodes in one process, in virtual time.
#include "labs/gateways/maelstrom/maelstrom_workloads.h"

#include <gtest/gtest.h>

#include <deque>
#include <sstream>

#include "labs/engine/catalog/labs.h"

namespace gateways::workloads_test {
namespace {

class Trio {
 public:
  explicit Trio(const std::string& mechanism) {
    for (std::size_t i = 0; i < 3; ++i) {
      nodes_.emplace_back(make_workload_factory(mechanism, {}, catalog::kind_resolver(), i + 1));
      ask(i, {{"type", "init"}, {"node_id", std::to_string(i)}, {"node_ids", {"0", "1", "2"}}});
    }
    run();
  }
  void ask(std::size_t node, Json body) {
    body["msg_id"] = 1;
    in_flight_.push_back({{"src", "client"}, {"dest", std::to_string(node)}, {"body", body}});
  }
  // For three seconds. Returns the replies.
  std::vector<Json> run() {
    std::vector<Json> replies;
    for (int tick = 0; tick < 600; ++tick) {
      now_ += std::chrono::milliseconds(5);
      for (const Json& message : std::exchange(in_flight_, {})) {
        const auto dest = message["dest"].get<std::string>();
        if (dest == "client") replies.push_back(message["body"]);
        else if (!is_partitioned || message["src"] == "client")
          step(std::stoul(dest), message.dump());
      }
      for (std::size_t node = 0; node < 3; ++node) step(node, "");
    }
    return replies;
  }
  Json call(std::size_t node, const std::string& body) {
    ask(node, Json::parse(body));
    return run().at(0);
  }

  bool is_partitioned = false;

 private:
  void step(std::size_t node, const std::string& input) {
    MaelstromOutput out;
    out.set_sender(std::to_string(node));
    nodes_[node].on_bytes(now_, input + "\n", out);
    nodes_[node].on_tick(now_, out);
    std::istringstream lines(out.lines);
    for (std::string line; std::getline(lines, line);) in_flight_.push_back(Json::parse(line));
  }

  std::deque<MaelstromNode> nodes_;
  std::vector<Json> in_flight_;
  core::Time now_{};
};

TEST(MaelstromWorkloads, AGrowOnlySetTakesAddsDuringAPartitionAndMergesThem) {
  Trio trio("multi-leader");
  trio.is_partitioned = true;
  EXPECT_EQ(trio.call(0, R"({"type":"add","element":1})")["type"], "add_ok");
  trio.call(1, R"({"type":"add","element":"a b"})");
  EXPECT_EQ(trio.call(2, R"({"type":"read"})")["value"].dump(), "[]");
  trio.is_partitioned = false;
  trio.run();
  EXPECT_EQ(trio.call(2, R"({"type":"read"})")["value"].dump(), R"(["a b",1])");
}

TEST(MaelstromWorkloads, ConcurrentAppendsToTwoListsHaveOneOrder) {
  for (const char* mechanism : {"raft", "paxos"}) {
    Trio trio(mechanism);
    for (std::size_t i = 0; i < 9; ++i)
      trio.ask(i % 3,
               {{"type", "txn"}, {"txn", {{"append", 1, i}, {"append", 2, i}, {"r", 1, nullptr}}}});
    std::set<std::size_t> lengths;
    for (const Json& reply : trio.run()) lengths.insert(reply.at("txn")[2][2].size());
    EXPECT_EQ(lengths.size(), 9u);
    const Json last = trio.call(0, R"({"type":"txn","txn":[["r",1,null],["r",2,null]]})").at("txn");
    EXPECT_EQ(last[0][2].size(), 9u);
    EXPECT_EQ(last[0][2].dump(), last[1][2].dump());
  }
}

TEST(MaelstromWorkloads, RegistersHoldAnyJsonAndBadTransactionsAreRefused) {
  Trio trio("raft");
  for (const std::string txn :
       {R"([["r","k",null],["w","k","é \"\n"]])", R"([["r","k","é \"\n"],["w","k",7]])", "[]"})
    EXPECT_EQ(trio.call(1, R"({"type":"txn","txn":)" + txn + "}")["txn"].dump(), txn);
  for (const std::string txn : {"7", "[[]]", R"([["x",1,1]])", R"([["append","k",1]])"})
    EXPECT_EQ(trio.call(1, R"({"type":"txn","txn":)" + txn + "}")["code"], 12) << txn;
}

TEST(MaelstromWorkloads, AKafkaLogGivesEachMessageAnOffsetAndCommitsOnlyForward) {
  Trio trio("raft");
  for (std::size_t i = 0; i < 6; ++i) trio.ask(i % 3, {{"type", "send"}, {"key", "a"}, {"msg", 7}});
  std::set<int> offsets;
  for (const Json& reply : trio.run()) offsets.insert(reply.at("offset").get<int>());
  EXPECT_EQ(offsets, (std::set{0, 1, 2, 3, 4, 5}));
  EXPECT_EQ(trio.call(0, R"({"type":"poll","offsets":{"a":4,"b":0}})")["msgs"].dump(),
            R"({"a":[[4,7],[5,7]]})");
  trio.call(1, R"({"type":"commit_offsets","offsets":{"a":4}})");
  trio.call(2, R"({"type":"commit_offsets","offsets":{"a":2}})");
  EXPECT_EQ(trio.call(0, R"({"type":"list_committed_offsets","keys":["a","b"]})")["offsets"].dump(),
            R"({"a":4})");
}

}  // namespace
}  // namespace gateways::workloads_test
