// A request path whose store is replicated by Raft: users see a linearizable history under leader,
// network and service faults, and nothing is applied twice even though every layer retries.
#include <gtest/gtest.h>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/condition.h"

namespace {

using namespace std::chrono_literals;

struct Path {
  explicit Path(std::uint64_t seed, const world::SettingValues& of_stores = {})
      : world(system(of_stores), seed), facts(world.nodes()) {
    world.add_listener(&facts);
  }
  static world::System system(world::SettingValues of_stores) {
    of_stores.emplace(of_stores.begin(), "ranges", "1");  // Unless they say otherwise.
    world::System all{.machine = world::ideal_machine()};
    all.groups.push_back({"stores", catalog::find_kind("ranges"), 3, {}, of_stores});
    all.groups.push_back({"services",
                          catalog::find_kind("service"),
                          2,
                          {"stores"},
                          {{"to.stores.timeout", "200ms"},
                           {"to.stores.retry.attempts", "6"},
                           {"to.stores.retry.base", "20ms"}}});
    all.groups.push_back({"users",
                          catalog::find_kind("users"),
                          2,
                          {"services"},
                          {{"rate", "0"},
                           {"sessions", "3"},
                           {"think", "10ms"},
                           {"deadline", "3s"},
                           {"keys.count", "5"},
                           {"mix.reads", "0.4"},
                           {"mix.appends", "0.5"},
                           {"to.services.health_checks", "off"},
                           {"to.services.timeout", "400ms"},
                           {"to.services.retry.attempts", "8"},
                           {"to.services.retry.base", "20ms"}}});
    return all;
  }
  bool holds(const char* condition) {
    return guide::evaluate(guide::parse_condition_line(condition, 1), facts).holds;
  }

  world::SimulatedWorld world;
  guide::LabState facts;
};

TEST(QuorumPath, IsLinearizableThroughCrashesAndPartitions) {
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    Path path(seed);
    path.world.run_for(2s);
    for (const char* command : {"crash leader", "restart all", "isolate leader", "heal",
                                "loss all 20%", "loss all off", "partition leader | rest", "heal",
                                "duplicate all 30%", "crash services", "restart all"}) {
      path.world.apply(command);
      path.world.run_for(700ms);
    }
    path.world.apply("duplicate all off");
    path.world.run_for(3s);
    EXPECT_TRUE(path.holds("ops ok > 300")) << seed;
    EXPECT_TRUE(path.holds("gained(upstream_retries_total) > 10")) << seed;
    EXPECT_TRUE(path.holds("linearizable")) << seed;
    EXPECT_FALSE(path.world.has_violation()) << seed;
  }
}

TEST(QuorumPath, WithoutSessionsARetryIsAppliedTwice) {
  bool doubled = false;
  for (std::uint64_t seed = 1; seed <= 8 && !doubled; ++seed) {
    Path path(seed, {{"flaw.no_sessions", "on"}});
    path.world.run_for(1s);
    path.world.apply("loss all 20%");
    path.world.run_for(5s);
    doubled = path.holds("not linearizable");
  }
  EXPECT_TRUE(doubled);
}

// Forty Raft groups on three nodes. Groups that lose their leader in a crash elect another, and
// later hand leadership back.
TEST(QuorumPath, ACrashedNodeLosesItsLeadershipsAndGetsThemBack) {
  Path path(1, {{"ranges", "40"},
                {"rebalance_leaders", "500ms"},
                {"raft.heartbeat", "100ms"},
                {"raft.election_timeout", "300ms..600ms"}});
  path.world.run_for(5s);
  for (const char* node : {"stores-1", "stores-2", "stores-3"})
    EXPECT_TRUE(path.holds((std::string("store_ranges_led of ") + node + " >= 13").c_str()))
        << node;
  path.world.apply("crash stores-2");
  path.world.run_for(3s);
  EXPECT_TRUE(path.holds("max(store_ranges_led) >= 20"));
  path.world.apply("restart stores-2");
  path.world.run_for(3s);
  EXPECT_TRUE(path.holds("store_ranges_led of stores-2 >= 13"));
  EXPECT_TRUE(path.holds("ops ok > 200"));
  EXPECT_TRUE(path.holds("linearizable"));
  EXPECT_FALSE(path.world.has_violation());
}

TEST(QuorumPath, ACommandCanTargetOneRange) {
  Path path(1, {{"ranges", "3"}});
  path.world.run_for(2s);
  path.world.apply("send stores range 2 / snapshot");
  path.world.run_for(10ms);
  EXPECT_EQ(path.facts.counter_total("range 2 / consensus_snapshots_total"), 3);
  EXPECT_EQ(path.facts.counter_total("range 1 / consensus_snapshots_total"), 0);
  EXPECT_TRUE(path.holds("sum(consensus_snapshots_total) == 3"));
  EXPECT_THROW(path.world.apply("send stores-1 range 9 / snapshot"), world::BadCommand);
}

TEST(QuorumPath, WithoutAQuorumNothingIsAnsweredAndThenServiceResumes) {
  Path path(1);
  path.world.run_for(2s);
  path.world.apply("crash followers");
  path.world.run_for(4s);
  EXPECT_TRUE(path.holds("sum(user_errors_total) >= 6"));  // Each of the six has timed out.
  path.world.apply("restart all");
  path.world.run_for(4s);
  EXPECT_TRUE(path.holds("success of users-1 == 100"));
  EXPECT_TRUE(path.holds("linearizable"));
}

}  // namespace
