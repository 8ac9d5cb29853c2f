// Transactions over many Raft groups with skewed clocks are strictly serializable under any fault.
// The isolation checker catches each known bug.
#include <gtest/gtest.h>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/condition.h"

namespace {

using namespace std::chrono_literals;

struct Databases {
  explicit Databases(std::uint64_t seed, world::SettingValues more = {})
      : world(system(std::move(more)), seed), facts(world.nodes()) {
    world.add_listener(&facts);
    // Skews the clocks by their full declared uncertainty.
    world.apply("skew S1 +8ms");
    world.apply("skew S2 -8ms");
  }
  static world::System system(world::SettingValues more) {
    world::System all{.machine = world::ideal_machine()};
    all.link.delay = 1ms;
    world::SettingValues settings{
        {"ranges", "4"}, {"clock_error", "8ms"}, {"lease", "300ms"}, {"attempt_timeout", "200ms"}};
    settings.insert(settings.end(), more.begin(), more.end());
    all.groups.push_back({"stores", catalog::find_kind("spanner"), 3, {}, settings});
    all.groups.push_back({"clients",
                          catalog::find_kind("users"),
                          3,
                          {"stores"},
                          {{"rate", "0"},
                           {"sessions", "3"},
                           {"deadline", "5s"},
                           {"txn.lists", "0.4"},
                           {"txn.update", "change"},
                           {"think", "3ms"},
                           {"keys.count", "2"},
                           {"mix.reads", "0.6"},
                           {"txn.transfers", "0.3"},
                           {"txn.audits", "0.3"},
                           {"txn.accounts", "6"},
                           {"to.stores.attempt_timeout", "1s"}}});
    return all;
  }
  bool holds(const std::string& condition) {
    return guide::evaluate(guide::parse_condition_line(condition, 1), facts).holds;
  }

  world::SimulatedWorld world;
  guide::LabState facts;
};

TEST(Spanner, IsStrictlySerializableThroughCrashesAndPartitions) {
  for (const char* read_at : {"leader", "nearest"}) {
    Databases all(1, {{"read_at", read_at}});
    all.world.run_for(1s);
    for (const char* command : {"crash S1", "restart all", "isolate S2", "heal",
                                "partition S3 | rest", "heal", "loss all 10%", "loss all off"}) {
      all.world.apply(command);
      all.world.run_for(600ms);
    }
    all.world.run_for(1s);
    EXPECT_TRUE(all.holds("ops ok > 300")) << read_at;
    EXPECT_TRUE(all.holds("sum(spanner_snapshot_reads_total) > 100")) << read_at;
    EXPECT_TRUE(all.holds("strict-serializable")) << read_at;
    EXPECT_FALSE(all.world.has_violation()) << read_at;
  }
}

TEST(Spanner, ACommitWaitsAsLongAsClocksMayDiffer) {
  Databases all(1);
  all.world.run_for(2s);
  EXPECT_TRUE(all.holds("p50(spanner_commit_wait_ms) > 10"));
  EXPECT_TRUE(all.holds("p50(spanner_commit_wait_ms) < 17"));
}

TEST(Spanner, WithHybridClocksCommitsDoNotWaitAndReadsRestart) {
  Databases all(1, {{"clocks", "hybrid"}, {"clock_error", "16ms"}});
  all.world.run_for(3s);
  EXPECT_TRUE(all.holds("ops ok > 300"));
  EXPECT_TRUE(all.holds("sum(spanner_uncertainty_restarts_total) > 5"));
  EXPECT_TRUE(all.holds("p99(spanner_commit_wait_ms) == 0"));
  EXPECT_TRUE(all.holds("serializable"));
}

class EverySpannerFlaw : public testing::TestWithParam<const char*> {};

// Whether clients saw what was promised, while each node is cut off once.
bool keeps_promise(std::uint64_t seed, const world::SettingValues& flaw) {
  world::SettingValues settings = flaw;
  settings.emplace_back("check_quorum", "off");
  Databases all(seed, settings);
  all.world.run_for(1s);
  for (const char* command : {"partition S1 S2 | S3", "heal", "partition S1 S3 | S2", "heal",
                              "partition S2 S3 | S1", "heal"}) {
    all.world.apply(command);
    all.world.run_for(1s);
  }
  return all.holds("strict-serializable");
}

TEST_P(EverySpannerFlaw, BreaksWhatClientsWerePromised) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    if (keeps_promise(seed, {{std::string("flaw.") + GetParam(), "on"}})) continue;
    EXPECT_TRUE(keeps_promise(seed, {})) << "it is the flaw";
    return;
  }
  FAIL() << GetParam() << " was not noticed";
}
INSTANTIATE_TEST_SUITE_P(Spanner, EverySpannerFlaw,
                         testing::Values("understate_error", "no_commit_wait", "keep_lease"),
                         [](const auto& param) { return std::string(param.param); });

}  // namespace
