// A system's estimated capacity, compared with the capacity measured in a run.
#include "labs/analysis/capacity/capacity.h"

#include <gtest/gtest.h>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/lab_state.h"

namespace {

using namespace std::chrono_literals;

world::System system_of(const std::string& groups) {
  return guide::parse_system_toml("[link]\ndelay = \"1ms\"\n" + groups, catalog::kind_resolver());
}

// The fraction of user requests that succeeded in a run's last ten seconds.
double served(world::System system, double rate) {
  for (auto& group : system.groups)
    if (group.kind->name == "users")
      guide::apply_settings(system, {group.name + ".rate=" + std::to_string(rate)});
  system.judge = false;
  world::SimulatedWorld world(system, 1);
  guide::LabState facts(world.nodes());
  facts.limit_retention();
  world.add_listener(&facts);
  world.run_for(30s);  // A cold cache overloads its store, and then fills only slowly.
  facts.begin_step();
  world.run_for(10s);
  return facts.counter_increase("user_answers_total") /
         facts.counter_increase("user_requests_total");
}

struct Case {
  const char* name;
  const char* first;  // The first to saturate.
  const char* groups;
};
constexpr Case kCases[] = {{"one service", "servers", R"(
[[group]]
name = "users"
kind = "users"
to = ["servers"]
settings = { rate = 50 }
[[group]]
name = "servers"
kind = "service"
settings = { workers = 4, time = "20ms", queue.length = 50 }
)"},
                           {"a balancer before three", "servers", R"(
[[group]]
name = "users"
kind = "users"
to = ["balancer"]
settings = { rate = 50 }
[[group]]
name = "balancer"
kind = "proxy"
to = ["servers"]
settings = { workers = 1, time = "1ms" }
[[group]]
name = "servers"
kind = "service"
count = 3
settings = { workers = 2, time = '90%*20ms+10%*100ms', queue.length = 50 }
)"},
                           {"a cache before a store", "store", R"(
[[group]]
name = "users"
kind = "users"
to = ["shop"]
settings = { rate = 50, keys = { count = 400, skew = 0.8 }, mix.reads = 0.95 }
[[group]]
name = "shop"
kind = "service"
to = ["cache", "store"]
settings = { workers = 32, time = "1ms" }
[[group]]
name = "cache"
kind = "cache"
settings = { ttl = "4s", entries = 100 }
[[group]]
name = "store"
kind = "service"
settings = { workers = 2, time = "20ms", queue.length = 50 }
)"},
                           {"a store on Raft", "store", R"(
[[group]]
name = "users"
kind = "users"
to = ["shop"]
settings = { rate = 50 }
[[group]]
name = "shop"
kind = "service"
count = 2
to = ["store"]
settings = { workers = 32, time = "1ms" }
[[group]]
name = "store"
kind = "ranges"
count = 3
settings = { ranges = 1, workers = 2, time = "10ms", queue.length = 50 }
)"}};

// At 20% below the estimate the system is healthy; at 25% above it, requests fail.
TEST(Capacity, IsWithinAQuarterOfTheMeasuredCapacity) {
  for (const auto& entry : kCases) {
    const world::System system = system_of(entry.groups);
    const auto estimate = catalog::estimate_capacity(system);
    ASSERT_TRUE(estimate.first) << entry.name;
    EXPECT_EQ(system.groups[*estimate.first].name, entry.first) << entry.name;
    EXPECT_DOUBLE_EQ(estimate.offered, 50) << entry.name;
    EXPECT_GT(served(system, estimate.holds / 1.25), 0.97)
        << entry.name << " should hold " << estimate.holds;
    EXPECT_LT(served(system, estimate.holds * 1.25), 0.95)
        << entry.name << " should not hold more than " << estimate.holds;
  }
}

// Clients whose sessions are all waiting send no more, so they limit the throughput.
TEST(Capacity, OfAStoreWithoutWorkersIsLimitedByItsClientsSessions) {
  struct Store {
    const char *name, *settings, *calls = "active = true";
  };
  for (const Store& store :
       {Store{"raft", ""}, Store{"raft", "read_mode = \"lease\""}, Store{"paxos", ""},
        Store{"replica", ""}, Store{"replica", "mode = \"sync\""},
        Store{"dynamo", "", "to.store.read_first = false"}}) {
    world::System system =
        system_of("[[group]]\nname = \"store\"\nkind = \"" + std::string(store.name) +
                  "\"\ncount = 5\nsettings = { " + store.settings +
                  " }\n[[group]]\nname = \"clients\"\nkind = \"users\"\n"
                  "to = [\"store\"]\nsettings = { sessions = 20, rate = 0, mix.reads = 0.5, " +
                  store.calls + " }\n");
    const std::string name = std::string(store.name) + " " + store.settings;
    const auto estimate = catalog::estimate_capacity(system);
    ASSERT_TRUE(estimate.first) << name;
    EXPECT_EQ(*estimate.first, 0u) << name;
    system.judge = false;
    world::SimulatedWorld world(system, 1);
    guide::LabState facts(world.nodes());
    facts.limit_retention();
    world.add_listener(&facts);
    world.run_for(1s);
    facts.begin_step();
    world.run_for(1s);
    const double taken = facts.counter_increase("user_answers_total");
    EXPECT_NEAR(estimate.holds, taken, taken / 4) << name;
  }
}

TEST(Capacity, PredictsTheHitRateOfACache) {
  world::System system = system_of(kCases[2].groups);
  system.judge = false;
  const auto estimate = catalog::estimate_capacity(system);
  world::SimulatedWorld world(system, 1);
  guide::LabState facts(world.nodes());
  facts.limit_retention();
  world.add_listener(&facts);
  world.run_for(600s);  // Keys that were never written cannot be cached.
  facts.begin_step();
  world.run_for(100s);
  const double hits = facts.counter_increase("service_cache_hits_total"),
               misses = facts.counter_increase("service_cache_misses_total");
  ASSERT_TRUE(estimate.groups[2].hit_rate);
  EXPECT_NEAR(*estimate.groups[2].hit_rate, hits / (hits + misses), 0.05);
}

TEST(Capacity, OmitsWhatItCannotEstimate) {
  for (const char* name : {"causality-not-chronology", "clock-skew-and-ntp"}) {
    const auto estimate = catalog::estimate_capacity(catalog::load_lab(name).system);
    EXPECT_FALSE(estimate.first) << name;
    for (const auto& group : estimate.groups) EXPECT_EQ(group.capacity, 0) << name;
  }
}

// Closed-loop users wait for each response, so they cannot exceed the capacity.
TEST(Capacity, OfClosedLoopUsersIsTheirAchievableRate) {
  const auto estimate = catalog::estimate_capacity(system_of(R"(
[[group]]
name = "servers"
kind = "service"
count = 1
settings = { workers = 1, time = "10ms" }
[[group]]
name = "users"
kind = "users"
to = ["servers"]
settings = { rate = 0, sessions = 60, think = "0s" }
)"));
  EXPECT_TRUE(estimate.own_pace);
  EXPECT_EQ(estimate.offered, 0);
  EXPECT_NEAR(estimate.holds, 100, 1);  // One worker, 10 ms.
}

TEST(Capacity, EveryLabAndEveryCycleHasAnEstimate) {
  for (const auto& file : catalog::lab_files()) {
    const world::System system = catalog::load_lab(std::string(file.name)).system;
    EXPECT_EQ(catalog::estimate_capacity(system).groups.size(), system.groups.size()) << file.name;
  }
  world::System circle;
  circle.groups.push_back({"a", catalog::find_kind("service"), 1, {"b"}, {}});
  circle.groups.push_back({"b", catalog::find_kind("service"), 1, {"a"}, {}});
  circle.groups.push_back({"users", catalog::find_kind("users"), 1, {"a"}, {}});
  EXPECT_TRUE(catalog::estimate_capacity(circle).first);
  EXPECT_TRUE(catalog::estimate_capacity({}).groups.empty());
}

}  // namespace
