// How a gateway uses the cluster: operations on a client node, and turn-taking for
// read-modify-write commands.
#include "labs/gateways/cluster_client.h"

#include <gtest/gtest.h>

#include "labs/engine/catalog/kinds.h"
#include "labs/guide/lab_state.h"
#include "tests/labs/gateways/resp/resp_client.h"

namespace {

using core::Function;
using core::Outcome;
using gateways::OperationResult;
using namespace std::chrono_literals;

struct ClusterClient : testing::Test {
  world::LoopbackWorld world{resp_test::raft_of_three(), 1};
  guide::LabState facts{world.nodes()};
  gateways::ClusterClient asker{world, 4};
  std::vector<OperationResult> told;

  ClusterClient() { world.add_listener(&facts); }
  ~ClusterClient() override { world.remove_listener(&facts); }
  void ask(Function what, const std::string& key, const std::string& value = "",
           const std::string& expected = "") {
    asker.submit({what, key, value, expected},
                 [this](const OperationResult& answer) { told.push_back(answer); });
  }
  template <class Holds>
  bool comes(const Holds& holds) {
    return eventually_in(world, holds);
  }
  OperationResult next() {
    const std::size_t before = told.size();
    return comes([&] { return told.size() > before; })
               ? told.back()
               : OperationResult{Outcome::unknown, {}, {}, "silence"};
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
  EXPECT_EQ(check::format_operation(facts.history().operations()[1]).substr(0, 12),
            "get k -> \"v\"");
  EXPECT_EQ(asker.request_count(), 4u);
  EXPECT_EQ(asker.outstanding_count(), 0u);
}

TEST_F(ClusterClient, ThousandsOfOperationsQueueAndAllAreAnswered) {
  elect();
  for (int i = 0; i < 3000; ++i) ask(Function::get, "k" + std::to_string(i));
  EXPECT_EQ(asker.request_count(), gateways::ClusterClient::kMaxOpen);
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
  const OperationResult later = next();
  EXPECT_EQ(later.outcome, Outcome::failed);
  EXPECT_EQ(later.why, "C1 is unavailable or overloaded");
}

TEST_F(ClusterClient, AnUnsupportedOperationIsExplained) {
  EXPECT_TRUE(asker.supports(Function::cas));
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
  world::LoopbackWorld other(system, 1);
  gateways::ClusterClient there(other, 4);
  EXPECT_TRUE(there.supports(Function::put));
  EXPECT_FALSE(there.supports(Function::cas));
  std::string why;
  there.submit({Function::cas, "k", "a", "b"},
               [&](const OperationResult& answer) { why = answer.why; });
  eventually_in(other, [&] { return !why.empty(); });
  EXPECT_EQ(why, "the backing store does not support this: cas");
}

// Two sources, one with a thousand times more requests. The other's request does not queue behind
// all of them.
TEST_F(ClusterClient, ALightSourceDoesNotWaitBehindAHeavyOne) {
  elect();
  gateways::ClusterClient::FairQueueSource much, little;
  std::string order;
  const auto ask_for = [&](gateways::ClusterClient::FairQueueSource& of, int count, char letter) {
    for (int i = 0; i < count; ++i)
      asker.submit(asker.reserve_tickets(of), {Function::get, "k", "", ""},
                   [&order, letter](const OperationResult&) { order += letter; });
  };
  ask_for(much, 5000, 'm');
  ask_for(little, 3, 'l');
  ASSERT_TRUE(comes([&] { return order.size() == 5003; })) << order.size();
  EXPECT_LT(order.rfind('l'), 3 * gateways::ClusterClient::kMaxOpen)
      << "of those that waited, his were the first";
}

TEST_F(ClusterClient, DeferredCallbacksDoNotRunAfterTheCallerIsGone) {
  bool called = false;
  {
    gateways::ClusterClient brief(world, 4);
    brief.submit({Function::get, "k", "", ""}, [&](const OperationResult&) { called = true; });
    brief.after(1ms, [&] { called = true; });
  }
  world.run_for(50ms);
  EXPECT_FALSE(called);
}

}  // namespace
