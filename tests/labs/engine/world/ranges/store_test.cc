// A store whose ranges are split, merged, moved and handed over under load: nothing is lost, and
// nothing is applied twice.
#include <gtest/gtest.h>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/condition.h"

namespace {

using namespace std::chrono_literals;

struct RangedStore {
  explicit RangedStore(std::uint64_t seed, world::SettingValues more = {}, std::size_t nodes = 4)
      : world(system(std::move(more), nodes), seed), facts(world.nodes()) {
    world.add_listener(&facts);
  }
  static world::System system(world::SettingValues more, std::size_t nodes) {
    world::System all{.machine = world::ideal_machine()};
    all.link.delay = 1ms;
    world::SettingValues settings{{"ranges", "4"},
                                  {"copies", "3"},
                                  {"rebalance", "100ms"},
                                  {"rebalance_leaders", "500ms"},
                                  {"workers", "8"},
                                  {"time", "500us"},
                                  {"raft.heartbeat", "50ms"},
                                  {"raft.election_timeout", "150ms..300ms"}};
    settings.insert(settings.end(), more.begin(), more.end());
    all.groups.push_back({"stores", catalog::find_kind("ranges"), nodes, {}, settings});
    all.groups.push_back({"users",
                          catalog::find_kind("users"),
                          2,
                          {"stores"},
                          {{"rate", "0"},
                           {"sessions", "3"},
                           {"think", "10ms"},
                           {"deadline", "3s"},
                           {"keys.count", "12"},
                           {"mix.reads", "0.4"},
                           {"mix.appends", "0.6"},
                           {"to.stores.timeout", "100ms"},
                           {"to.stores.retry.attempts", "30"},
                           {"to.stores.retry.base", "10ms"},
                           {"to.stores.retry.cap", "100ms"}}});
    return all;
  }
  bool holds(const std::string& condition) {
    return guide::evaluate(guide::parse_condition_line(condition, 1), facts).holds;
  }
  void play(std::initializer_list<const char*> commands, core::Duration pause = 300ms) {
    for (const char* command : commands) {
      world.apply(command);
      world.run_for(pause);
    }
  }

  world::SimulatedWorld world;
  guide::LabState facts;
};

TEST(RangedStore, SplitsMergesAndMovesWhileItServes) {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    RangedStore store(seed);
    store.world.run_for(1050ms);  // A leader that the rebalancer is replacing takes no orders.
    store.facts.begin_step();
    store.play({"send S1 split 1", "send S2 split 2", "send S3 move 3 S3 S2", "send S1 merge 3",
                "send S4 split 4", "send S1 move 1 S1 S4", "send S1 merge 2", "send S1 merge 4"});
    store.world.run_for(1s);
    EXPECT_TRUE(store.holds("gained(store_splits_total) >= 3")) << seed;
    EXPECT_TRUE(store.holds("gained(store_merges_total) >= 2")) << seed;
    EXPECT_TRUE(store.holds("gained(store_moves_total) >= 1")) << seed;
    EXPECT_TRUE(store.holds("ops ok > 500")) << seed;
    EXPECT_TRUE(store.holds("ops unknown == 0")) << seed;
    EXPECT_TRUE(store.holds("linearizable")) << seed;
    EXPECT_FALSE(store.world.has_violation()) << seed;
  }
}

// Covers the operations that begin while it listens, including unfinished ones.
struct LongestOperation : record::Listener {
  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& e, core::BytesView) override {
    if (e.kind == record::EventKind::invoke) open[e.ref] = e.at;
    if (e.kind != record::EventKind::complete) return;
    if (const auto begun = open.extract(e.ref)) ended = std::max(ended, e.at - begun.mapped());
  }
  core::Duration longest(core::Time now) const {
    core::Duration most = ended;
    for (const auto& [operation, begun] : open) most = std::max(most, now - begun);
    return most;
  }
  std::map<std::uint64_t, core::Time> open;
  core::Duration ended{};
};

// The ranges that it led elect other leaders, and the others do not notice.
TEST(RangedStore, ALostNodeLosesNoWriteAndNoMoreTimeThanAnElection) {
  for (const char* node : {"crash S1", "crash S2", "crash S3", "crash S4"}) {
    RangedStore store(5);
    store.world.run_for(2s);
    LongestOperation watch;
    store.world.add_listener(&watch);
    store.world.apply(node);
    store.facts.begin_step();
    store.world.run_for(1s);
    EXPECT_TRUE(store.holds("ops failed == 0") && store.holds("ops unknown == 0")) << node;
    // The longest election timeout, and then one call that times out and its backoff.
    EXPECT_LT(core::to_ms(watch.longest(store.world.now())), 300 + 100 + 100) << node;
    store.facts.begin_step();
    store.world.run_for(1s);
    EXPECT_TRUE(store.holds("p99(user_latency_ms) < 100")) << node;
    EXPECT_TRUE(store.holds("ops ok > 200")) << node;
    EXPECT_TRUE(store.holds("linearizable")) << node;
    EXPECT_FALSE(store.world.has_violation()) << node;
  }
}

TEST(RangedStore, ALostNodesReplicasAreRebuiltAndItGetsItsShareWhenItIsBack) {
  RangedStore store(1, {{"ranges", "8"}, {"replace_after", "1s"}});
  store.world.run_for(1s);
  store.play({"crash S2"}, 5s);
  EXPECT_TRUE(store.holds("store_range_copies of S1 == 8"));
  EXPECT_TRUE(store.holds("store_range_copies of S3 == 8"));
  store.play({"restart S2"}, 6s);
  for (const char* node : {"S1", "S2", "S3", "S4"}) {
    EXPECT_TRUE(store.holds(std::string("store_range_copies of ") + node + " >= 5")) << node;
    EXPECT_TRUE(store.holds(std::string("store_range_copies of ") + node + " <= 7")) << node;
  }
  EXPECT_TRUE(store.holds("linearizable"));
  EXPECT_FALSE(store.world.has_violation());
}

TEST(RangedStore, SplitsByItselfWhereTheRequestsAre) {
  RangedStore store(1, {{"ranges", "1"}, {"split_load", "100"}}, 3);
  store.world.run_for(5s);
  EXPECT_TRUE(store.holds("gained(store_splits_total) >= 2"));
  EXPECT_TRUE(store.holds("min(store_ranges_led) >= 1"));
  EXPECT_TRUE(store.holds("linearizable"));
}

}  // namespace
