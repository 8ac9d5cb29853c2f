// A request path over real sockets: users, a proxy, services behind it.
#include <gtest/gtest.h>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/loopback/loopback.h"
#include "labs/guide/lab_state.h"
#include "tests/support/real_time.h"

namespace {

world::System path() {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back({"servers", catalog::find_kind("service"), 3, {}, {{"time", "1ms"}}});
  system.groups.push_back(
      {"proxies",
       catalog::find_kind("proxy"),
       1,
       {"servers"},
       {{"to.servers.health.interval", "200ms"}, {"to.servers.health.timeout", "150ms"}}});
  system.groups.push_back(
      {"users", catalog::find_kind("users"), 1, {"proxies"}, {{"rate", "200"}}});
  return system;
}

double sum_of(const guide::LabState& facts, std::string_view metric) {
  double sum = 0;
  if (const auto* all = facts.latest_values(metric))
    for (const auto& [node, value] : *all) sum += value;
  return sum;
}

TEST(LoopbackPath, UsersAreServedThroughAProxyEvenWhenAServerIsLost) {
  world::LoopbackWorld world(path(), 1);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  EXPECT_TRUE(eventually_in(world, [&] { return sum_of(facts, "user_answers_total") > 200; }));
  EXPECT_TRUE(eventually_in(world, [&] { return sum_of(facts, "upstream_healthy") == 3; }));
  ASSERT_NE(facts.latest_values("requests_answered_total"), nullptr);
  // The three, and the proxy.
  EXPECT_EQ(facts.latest_values("requests_answered_total")->size(), 4u);
  world.apply("crash S1");
  EXPECT_TRUE(eventually_in(world, [&] { return sum_of(facts, "upstream_healthy") == 2; }));
  const double answered = sum_of(facts, "user_answers_total");
  EXPECT_TRUE(
      eventually_in(world, [&] { return sum_of(facts, "user_answers_total") > answered + 50; }));
}

}  // namespace
