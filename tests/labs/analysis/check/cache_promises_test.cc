// What each caching strategy promises to readers, checked on histories from whole simulated worlds.
// The weaker strategies do lose what they do not promise.
#include <gtest/gtest.h>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/condition.h"
#include "labs/guide/lab_state.h"
#include "labs/guide/system_toml.h"

namespace {

guide::KindResolver cache_kinds() {
  return {[](std::string_view name) { return catalog::find_kind(name); },
          [] { return std::vector<std::string>{}; }};
}

// A store, one cache in front of it, and users who constantly read and write a few keys.
std::string before_a_store(const std::string& cache) {
  return R"([link]
delay = "1ms"
jitter = "3ms"
[[group]]
name = "store"
kind = "service"
count = 1
settings = { time = "3ms" }
[[group]]
name = "cache"
kind = "cache"
count = 1
to = ["store"]
settings = { )" +
         cache +
         R"(, ttl = "500ms", entries = 3, lock_timeout = "1s" }
[[group]]
name = "users"
kind = "users"
to = ["cache"]
settings = { rate = 150, deadline = "2s", keys = { count = 5 }, mix = { reads = 0.7, appends = 0.3 } }
[[connection]]
from = "cache"
to = "store"
settings = { timeout = "60ms" }
[[connection]]
from = "users"
to = "cache"
settings = { timeout = "2s" }
)";
}

// Two services that share a cache and a store.
std::string beside_a_store(const std::string& service, const std::string& cache,
                           double reads = 0.6) {
  return R"([link]
delay = "1ms"
jitter = "20ms"
[[group]]
name = "store"
kind = "service"
count = 1
settings = { time = "1ms" }
[[group]]
name = "cache"
kind = "cache"
count = 1
settings = { lock_timeout = "200ms")" +
         cache + R"( }
[[group]]
name = "backends"
kind = "service"
count = 2
to = ["cache", "store"]
settings = { time = "1ms", )" +
         service + R"( }
[[group]]
name = "users"
kind = "users"
to = ["backends"]
settings = { rate = 100, deadline = "2s", keys = { count = 3 }, mix = { reads = )" +
         core::text(reads) + R"( } }
[[connection]]
from = "backends"
to = "cache"
settings = { timeout = "1s" }
[[connection]]
from = "users"
to = "backends"
settings = { timeout = "2s", health_checks = false }
)";
}

struct CacheRun {
  CacheRun(const std::string& system, std::uint64_t seed)
      : world(guide::parse_system_toml(system, cache_kinds()), seed), facts(world.nodes()) {
    world.add_listener(&facts);
  }
  CacheRun& passes(core::Duration time) {
    world.run_for(time);
    return *this;
  }
  CacheRun& does(const std::string& command) {
    world.apply(world::parse_command(command));
    return *this;
  }
  bool holds(const std::string& condition) {
    facts.advance_time(world.now());
    return guide::evaluate(guide::parse_condition_line(condition, 1), facts).holds;
  }
  world::SimulatedWorld world;
  guide::LabState facts;
};

TEST(CachePromises, ReadsThroughACacheAreLinearizableDespiteMessageLoss) {
  for (const char* mode : {"read_through", "write_through"})
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
      CacheRun run(before_a_store(std::string("mode = \"") + mode + "\""), seed);
      run.does("loss S1 10%").passes(std::chrono::seconds(8));
      EXPECT_TRUE(run.holds("linearizable")) << mode << ", seed " << seed;
      EXPECT_TRUE(run.holds("sum(cache_hits_total) > 100")) << mode;
      EXPECT_TRUE(run.holds("sum(cache_evictions_total) > 10")) << mode;
      EXPECT_TRUE(run.holds("sum(upstream_timeouts_total) > 10")) << mode;
    }
}

TEST(CachePromises, WriteBackIsLinearizableUntilItCrashes) {
  int lost = 0;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    CacheRun run(before_a_store("mode = \"write_back\", flush_after = \"700ms\""), seed);
    run.does("loss S1 10%").passes(std::chrono::seconds(6));
    EXPECT_TRUE(run.holds("linearizable")) << "seed " << seed;
    EXPECT_TRUE(run.holds("sum(cache_flushes_total) > 10"));
    run.does("crash C1").does("restart C1").passes(std::chrono::seconds(3));
    lost += run.holds("not linearizable");
  }
  EXPECT_GE(lost, 9);
}

TEST(CachePromises, AFlushThatForgetsARewriteLosesItWithoutAnyCrash) {
  int lost = 0;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    CacheRun run(
        before_a_store(
            "mode = \"write_back\", flush_after = \"100ms\", flaw = { forget_rewrite = true }"),
        seed);
    lost += run.passes(std::chrono::seconds(6)).holds("not linearizable");
  }
  EXPECT_GE(lost, 9);
}

TEST(CachePromises, ServingStaleValuesDuringAFetchIsNotLinearizable) {
  CacheRun run(before_a_store("mode = \"read_through\""), 1);
  run.passes(std::chrono::seconds(3));
  EXPECT_TRUE(run.holds("linearizable"));
  // A write bypasses the cache, so the cache does not know about it.
  CacheRun past(
      before_a_store("mode = \"read_through\", stale_while_revalidate = \"1h\"") + R"([[group]]
name = "others"
kind = "users"
to = ["store"]
settings = { rate = 20, keys = { count = 5 }, mix = { reads = 0 } }
)",
      1);
  past.passes(std::chrono::seconds(5));
  EXPECT_TRUE(past.holds("not linearizable"));
}

TEST(CachePromises, CacheAsideServesAStaleValueOnlyUntilItExpires) {
  CacheRun keep(beside_a_store("on_write = \"keep\"", ", ttl = \"1s\""), 1);
  keep.passes(std::chrono::seconds(5));
  EXPECT_TRUE(keep.holds("not linearizable"));
  // Once writes stop and the values expire, all clients read the same.
  keep.does("set users.mix.reads=1").passes(std::chrono::seconds(3));
  EXPECT_TRUE(keep.holds("convergent"));
}

// The cache-aside race: a write overtakes a fill. Either leases or versions reject the fill;
// without both, some seed soon brings the old value back.
TEST(CachePromises, TheRaceOfCacheAsideIsFoundByASearchAndOnlyWithoutBothGuards) {
  const auto found = [](const std::string& flaws) {
    int seeds = 0;
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
      CacheRun run(beside_a_store("on_write = \"invalidate\"", ", ttl = \"1h\"" + flaws), seed);
      run.passes(std::chrono::seconds(6))
          .does("set users.mix.reads=1")
          .passes(std::chrono::seconds(2));
      EXPECT_TRUE(run.holds("sum(service_cache_hits_total) > 30"));
      seeds += run.holds("not linearizable");
    }
    return seeds;
  };
  EXPECT_GE(found(", flaw = { fill_without_lease = true, older_overwrites = true }"), 1);
  EXPECT_EQ(found(""), 0);
  EXPECT_EQ(found(", flaw = { fill_without_lease = true }"), 0);
  EXPECT_EQ(found(", flaw = { older_overwrites = true }"), 0);
}

}  // namespace
