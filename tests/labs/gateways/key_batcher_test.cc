// Commands on one key are sent to the cluster in batches, and each is answered as if it had been
// sent alone.
#include "labs/gateways/key_batcher.h"

#include <gtest/gtest.h>

#include "tests/labs/gateways/resp/resp_client.h"

namespace {

using gateways::KeyChange;
using gateways::KeyCommand;
using gateways::OperationResult;
using Do = gateways::KeyChange::Action;
using Kind = gateways::KeyCommand::Kind;
using namespace std::chrono_literals;

struct KeyCommands : testing::Test {
  world::LoopbackWorld world{two_clients(), 1};
  gateways::ClusterClient asker{world, 4}, other{world, 5};
  gateways::KeyBatcher keys{asker};
  std::vector<std::string> told;

  static world::System two_clients() {
    auto system = resp_test::raft_of_three();
    system.groups.back().count = 2;
    return system;
  }
  KeyCommands() {
    // Waits until there is a leader.
    for (int i = 0; i < 20 && told != std::vector<std::string>{"written"}; ++i) {
      told.clear();
      overwrite("warm", "up");
      comes(1);
    }
    told.clear();
  }
  void give(const std::string& key, Kind kind,
            std::function<KeyChange(const OperationResult&)> change) {
    keys.submit(key, {kind, 0, std::move(change),
                      [this](const OperationResult& done, bool, std::string reply) {
                        told.push_back(done.outcome == core::Outcome::ok
                                           ? reply
                                           : std::string(core::name_of(done.outcome)));
                      }});
  }
  void count(const std::string& key) {
    give(key, Kind::alter, [](const OperationResult& found) {
      const std::string next = std::to_string(std::stoi(found.value.value_or("0")) + 1);
      return KeyChange{Do::write, next, next};
    });
  }
  void read(const std::string& key) {
    give(key, Kind::read, [](const OperationResult& found) {
      return KeyChange{Do::keep, found.value.value_or("nothing")};
    });
  }
  void overwrite(const std::string& key, const std::string& value) {
    give(key, Kind::overwrite, [value](const OperationResult&) {
      return KeyChange{Do::write, "written", value};
    });
  }
  void erase(const std::string& key) {
    give(key, Kind::erase, [](const OperationResult& found) {
      return found.value ? KeyChange{Do::remove, "erased"} : KeyChange{Do::keep, "nothing"};
    });
  }
  bool comes(std::size_t answers) {
    eventually_in(world, [&] { return told.size() >= answers; });
    return told.size() == answers;
  }
};

TEST_F(KeyCommands, AHundredIncrementsTakeAFewOperationsAndEachGetsItsOwnNumber) {
  const auto before = asker.request_count();
  for (int i = 0; i < 101; ++i) count("n");
  ASSERT_TRUE(comes(101));
  for (int i = 0; i < 101; ++i) EXPECT_EQ(told[static_cast<std::size_t>(i)], std::to_string(i + 1));
  EXPECT_EQ(asker.request_count() - before, 3u)
      << "the first reads and creates; the others swap what it has left";
}

TEST_F(KeyCommands, RunInOrder) {
  read("k");
  overwrite("k", "1");
  read("k");
  count("k");
  erase("k");
  erase("k");
  read("k");
  overwrite("k", "7");
  count("k");
  read("k");
  ASSERT_TRUE(comes(10));
  EXPECT_EQ(told, (std::vector<std::string>{"nothing", "written", "1", "2", "erased", "nothing",
                                            "nothing", "written", "8", "8"}));
}

TEST_F(KeyCommands, AConcurrentWriteIsNotLost) {
  for (int round = 0; round < 30; ++round) {
    count("n");
    count("n");
    // Times ten.
    other.submit({core::Function::append, "n", "0", ""}, [](const OperationResult&) {});
    count("n");
    ASSERT_TRUE(comes(3));
    const int last = std::stoi(told[2]);
    EXPECT_TRUE(std::stoi(told[0]) + 1 == std::stoi(told[1]) ||
                std::stoi(told[0]) * 10 + 1 == std::stoi(told[1]))
        << told[0] << " " << told[1];
    told.clear();
    overwrite("n", "1");
    read("n");
    ASSERT_TRUE(comes(2));
    EXPECT_GE(last, 3);
    told.clear();
  }
}

TEST_F(KeyCommands, ATimeoutMakesTheWholeBatchUnknownAndTheNextOneIsTried) {
  overwrite("n", "1");
  ASSERT_TRUE(comes(1));
  world.apply("partition 1 2 3 | 4 5");
  count("n");
  count("n");
  count("n");
  ASSERT_TRUE(comes(4));
  EXPECT_EQ(told[1], "unknown");
  EXPECT_EQ(told[3], "unknown");
  world.apply("heal");
  read("n");
  ASSERT_TRUE(comes(5));
  EXPECT_EQ(told[4], "1");
}

}  // namespace
