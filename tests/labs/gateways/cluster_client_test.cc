// How a gateway uses the cluster: operations on a client node, and turn-taking for read-modify-write commands.
#include "labs/gateways/cluster_client.h"

#include <gtest/gtest.h>

#include "labs/engine/catalog/kinds.h"
#include "labs/guide/facts.h"
#include "tests/labs/gateways/resp/resp_client.h"

namespace {

using core::Function;
using core::Outcome;
using gateways::Answer;
using namespace std::chrono_literals;

struct ClusterClient : testing::Test {
  world::LoopbackWorld world{resp_test::raft_of_three({{"give_up", "500ms"}}), 1};
  guide::Facts facts{world.nodes()};
  gateways::ClusterClient asker{world, 4};
  std::vector<Answer> told;

  ClusterClient() { world.listen(&facts); }
  ~ClusterClient() override { world.stop_listening(&facts); }
  void ask(Function what, const std::string& key, const std::string& value = "", const std::string& expected = "") {
    asker.ask({what, key, value, expected}, [this](const Answer& answer) { told.push_back(answer); });
  }
  template <class Holds>
  bool comes(const Holds& holds) {
    for (int i = 0; i < 1000 && !holds(); ++i) world.run_for(5ms);
    return holds();
  }
  Answer next() {
    const std::size_t before = told.size();
    return comes([&] { return told.size() > before; }) ? told.back() : Answer{Outcome::unknown, {}, {}, "silence"};
  }
  void elect() {
    world.run_for(10ms);
    EXPECT_TRUE(comes([&] { return facts.count_role("leader") == 1; }));
  }
};

TEST_F(ClusterClient, AnOperationRunsOnTheClientNodeAndIsRecorded) {
  elect();
  ask(Function::put, "k", "v");
  EXPECT_TRUE(told.empty()) << "never before ask() has returned";
  EXPECT_EQ(next().outcome, Outcome::ok);
  ask(Function::get, "k");
  EXPECT_EQ(next().value, "v");
  ask(Function::get, "none");
  EXPECT_EQ(next().value, std::nullopt);
  ask(Function::cas, "k", "w", "not v");
  EXPECT_EQ(next().outcome, Outcome::failed);
  ASSERT_EQ(facts.history().operations().size(), 4u);
  EXPECT_EQ(check::words(facts.history().operations()[1]).substr(0, 12), "get k -> \"v\"");
  EXPECT_EQ(asker.asked(), 4u);
  EXPECT_EQ(asker.open(), 0u);
}

TEST_F(ClusterClient, ThousandsOfOperationsQueueAndAllAreAnswered) {
  elect();
  for (int i = 0; i < 3000; ++i) ask(Function::get, "k" + std::to_string(i));
  EXPECT_EQ(asker.asked(), gateways::ClusterClient::kMostOpen);
  EXPECT_TRUE(comes([&] { return told.size() == 3000; })) << told.size();
  for (const auto& answer : told) EXPECT_EQ(answer.outcome, Outcome::ok);
}

TEST_F(ClusterClient, ACrashMakesPendingOperationsUnknownAndNewOnesDoNotStart) {
  elect();
  world.apply("partition 1 2 3 | 4");
  ask(Function::put, "k", "v");
  world.run_for(5ms);
  world.apply("crash C1");
  EXPECT_TRUE(comes([&] { return told.size() == 1; }));
  EXPECT_EQ(told[0].outcome, Outcome::unknown);
  EXPECT_EQ(told[0].why, "C1 crashed");
  ask(Function::get, "k");
  const Answer later = next();
  EXPECT_EQ(later.outcome, Outcome::failed);
  EXPECT_EQ(later.why, "C1 is unavailable or overloaded");
}

TEST_F(ClusterClient, AnUnsupportedOperationIsExplained) {
  EXPECT_TRUE(asker.can(Function::cas));
  world::System system;
  system.groups.push_back({"servers", catalog::find_kind("dynamo"), 3, {}, {}});
  system.groups.push_back({"clients", catalog::find_kind("dynamo-client"), 1, {"servers"}, {{"active", "off"}}});
  system.disk.files = false;
  world::LoopbackWorld other(system, 1);
  gateways::ClusterClient there(other, 4);
  EXPECT_TRUE(there.can(Function::put));
  EXPECT_FALSE(there.can(Function::cas));
  std::string why;
  there.ask({Function::cas, "k", "a", "b"}, [&](const Answer& answer) { why = answer.why; });
  other.run_for(20ms);
  EXPECT_EQ(why, "the backing store does not support this: cas");
}

// Two sources, one with a thousand times more requests. The other's request does not queue behind all of them.
TEST_F(ClusterClient, ALightSourceDoesNotWaitBehindAHeavyOne) {
  elect();
  gateways::ClusterClient::Source much, little;
  std::string order;
  const auto ask_for = [&](gateways::ClusterClient::Source& of, int count, char letter) {
    for (int i = 0; i < count; ++i)
      asker.ask(asker.turn(of), {Function::get, "k", "", ""}, [&order, letter](const Answer&) { order += letter; });
  };
  ask_for(much, 5000, 'm');
  world.run_for(1ms);
  ask_for(little, 3, 'l');
  ASSERT_TRUE(comes([&] { return order.size() == 5003; })) << order.size();
  EXPECT_LT(order.rfind('l'), 3 * gateways::ClusterClient::kMostOpen) << "of those that waited, his were the first";
}

TEST_F(ClusterClient, DeferredCallbacksDoNotRunAfterTheCallerIsGone) {
  bool called = false;
  {
    gateways::ClusterClient brief(world, 4);
    brief.ask({Function::get, "k", "", ""}, [&](const Answer&) { called = true; });
    brief.after(1ms, [&] { called = true; });
  }
  world.run_for(50ms);
  EXPECT_FALSE(called);
}

}  // namespace
