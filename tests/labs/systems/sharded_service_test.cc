// Services that are sharded by key, and calls that scatter over their shards.
#include "tests/labs/systems/system_run.h"

namespace systems::sharded_services {
namespace {

std::string users(const std::string& callee, const std::string& settings = "active = false") {
  return group("users", "users", 1, "to = ['" + callee + "']\nsettings = { " + settings + " }");
}
// users -> front -> index
std::string search(const std::string& step, const std::string& load = "active = false",
                   const std::string& query = "memory.put n {shard}; memory.get n") {
  return users("front", load) + group("front", "service", 1, "on.find = '" + step + "'") +
         group("index", "service", 2, "shards = 3\non.query = '" + query + "'");
}

std::string result_of(SystemRun& run, const std::string& request) {
  run.stats.begin_step();
  run.apply("send users " + request);
  run.run_for(1500ms);
  return run.stats.last_value_read();
}

TEST_IN_BOTH_WORLDS(ShardedService, KeepsEachKeyInOneMemoryWhoeverCallsIt) {
  const std::string load = "rate = 200, keys.count = 12, mix.reads = 0.5";
  const std::string shards = group("memo", "service", 1, "shards = 4");
  for (const std::string& callers :
       {users("memo", load), users("front", load) + group("front", "proxy", 2, "to = ['memo']"),
        users("front", load) + group("front", "service", 2, "to = ['memo']")}) {
    SystemRun run(callers + shards);
    EXPECT_TRUE(run.is_healthy(1s)) << callers;
    EXPECT_TRUE(run.is_linearizable()) << callers;
  }
}

TEST(ShardedService, WithoutShardsItsNodesDisagree) {
  SystemRun run(users("memo", "rate = 200, keys.count = 12, mix.reads = 0.5") +
                group("memo", "service", 4));
  run.run_for(1s);
  EXPECT_FALSE(run.is_linearizable());
}

TEST(ShardedService, LosesOnlyTheKeysOfAShardThatHasNoNodeLeft) {
  SystemRun run(search("index.query", "rate = 300"));
  run.apply("crash index-1");
  run.run_for(5s);
  EXPECT_TRUE(run.serves(2s));
  run.apply("crash index-2");
  run.run_for(5s);
  EXPECT_NEAR(run.measure(3s).all.failed_share(), 1 / 3.0, 0.08);
}

TEST_IN_BOTH_WORLDS(Scatter, GathersOneResultFromEachShardInOrder) {
  SystemRun direct(search("index.query scatter"));
  EXPECT_EQ(result_of(direct, "call find"), "1 2 3");
  SystemRun meshed(search("index.query scatter") + group("out", "sidecar", 1, "to = ['front']") +
                   group("in", "sidecar", 6, "to = ['index']"));
  meshed.run_for(1s);
  EXPECT_EQ(result_of(meshed, "call find"), "1 2 3");
}

TEST(Scatter, FailsWithoutAShardUnlessItMayGoOnWithTheOthers) {
  for (const auto& [step, expected] :
       {std::pair("index.query scatter", ""), std::pair("index.query scatter or ?", "1 ? 3")}) {
    SystemRun run(search(step));
    run.apply("crash index-3 index-4");
    EXPECT_EQ(result_of(run, "call find"), expected);
  }
}

// Dean and Barroso, The Tail at Scale, 2013: 1 - 0.9^3 of the calls meet a slow shard.
TEST(Scatter, IsAsSlowAsItsSlowestShardAndUsesAllNodes) {
  SystemRun run(search("index.query scatter", "rate = 200", "wait 90%*1ms+10%*30ms"));
  run.run_for(20s);
  EXPECT_LT(run.stats.percentile("user_latency_ms", 0.70), 15);
  EXPECT_GT(run.stats.percentile("user_latency_ms", 0.76), 30);
  for (const auto& [node, requests] : *run.stats.latest_values("requests_total")) {
    if (run.world.nodes()[node - 1].group != "index") continue;
    EXPECT_NEAR(requests, 2000, 300);
  }
}

TEST(ShardedService, RefusesWhatWouldBringAKeyToAnotherShard) {
  const std::string memo = group("memo", "service", 1, "shards = 2");
  const std::pair<std::string, std::string> mistakes[] = {
      {users("front") + group("front", "proxy", 1, "to = ['memo']\nsettings.layer = 'connections'"),
       "cannot read requests"},
      {users("front") + group("front", "proxy", 1, "to = ['memo']\nsettings.one_pool = true"),
       "the key chooses the shard"},
      {users("jobs") + group("jobs", "queue", 1, "to = ['memo']"),
       "which shard a message belongs to"},
      {users("front") + group("front", "service", 1, "on.all = 'memo.get scatter'"),
       "only a call of an endpoint"},
      {users("front") + group("front", "service", 1, "on.all = 'lb.query scatter'") +
           group("lb", "proxy", 1, "to = ['index']") +
           group("index", "service", 1, "shards = 2\non.query = 'memo.get'"),
       "has no shards"}};
  for (const auto& [callers, reason] : mistakes)
    EXPECT_NE(refusal(callers + memo).find(reason), std::string::npos) << refusal(callers + memo);
}

}  // namespace
}  // namespace systems::sharded_services
