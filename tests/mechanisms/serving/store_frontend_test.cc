// The store behind a request queue: several callers of the same operation, and the response that
// each gets.
#include <gtest/gtest.h>

#include "tests/mechanisms/serving/path_world.h"

namespace {

using namespace path_world;
using serving::Function;
using serving::Status;

constexpr core::NodeId kFirstCaller = 11, kSecondCaller = 12;

// Three stores and two callers. The leader's links to the other stores are cut, so its requests
// have to wait.
struct Stores {
  Stores() {
    serving::RangeStoreSettings settings;
    settings.ranges.ranges = 1;
    core::Roster roster;
    roster.peers = {1, 2, 3};
    for (const auto id : roster.peers) {
      roster.self = id;
      world.add(
          id,
          [=](Node::Durable disk) {
            return Node(Node::made<serving::RangeStore>(roster, settings, disk));
          },
          1);
    }
    world.script(kFirstCaller);
    world.script(kSecondCaller);
    world.run_for(2s);
    for (const auto id : roster.peers)
      if (world.node(id).as<serving::RangeStore>().role_info().role == "leader") leader = id;
    for (const auto id : roster.peers)
      if (id != leader) world.cut_one_way(id, leader);
  }
  void ask(core::NodeId from, std::uint64_t id, std::uint64_t operation) {
    auto r = request(id, Function::append, "k", "x");
    r.operation = operation;
    world.ask(from, leader, r);
    world.run_for(20ms);
  }
  std::vector<Status> heard(core::NodeId who) {
    std::vector<Status> all;
    for (const auto& item : world.scripted(who).heard) all.push_back(item.status);
    return all;
  }

  World world;
  core::NodeId leader = core::kNobody;
};

TEST(StoreFrontend, TwoCallersOfOneOperationAreBothAnswered) {
  Stores stores;
  ASSERT_NE(stores.leader, core::kNobody);
  stores.ask(kFirstCaller, 1, 7);
  stores.ask(kSecondCaller, 1, 7);
  EXPECT_TRUE(stores.heard(kFirstCaller).empty());
  stores.world.heal();
  stores.world.run_for(1s);
  EXPECT_EQ(stores.heard(kFirstCaller), std::vector{Status::ok});
  EXPECT_EQ(stores.heard(kSecondCaller), std::vector{Status::ok});
  stores.world.ask(kFirstCaller, stores.leader, request(2, Function::get, "k"));
  stores.world.run_for(100ms);
  EXPECT_EQ(stores.world.scripted(kFirstCaller).heard.back().value, "x");  // Applied once.
}

TEST(StoreFrontend, ACallerThatRetriesGetsTheResponseToItsRetry) {
  Stores stores;
  stores.ask(kFirstCaller, 1, 7);
  stores.ask(kFirstCaller, 2, 7);
  EXPECT_EQ(stores.heard(kFirstCaller), std::vector{Status::timed_out});
  stores.world.heal();
  stores.world.run_for(1s);
  ASSERT_EQ(stores.heard(kFirstCaller), (std::vector{Status::timed_out, Status::ok}));
  EXPECT_EQ(stores.world.scripted(kFirstCaller).heard.back().id, 2u);
}

}  // namespace
