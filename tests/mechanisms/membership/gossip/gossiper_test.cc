// A gossiping node's guarantees, its known bugs, and how it handles invalid messages.
#include <gtest/gtest.h>

#include "mechanisms/membership/gossip/invariants.h"
#include "tests/mechanisms/small_world.h"

namespace gossip {
namespace {

using namespace std::chrono_literals;

struct Gossip : small_world::Group<Gossiper, Invariants> {
  using Group::Group;
  std::size_t known(core::NodeId id) { return node(id).known_rumors().size(); }
};

// Guarantee 3, for each mode that offers it: seeds x cuts x crashes, and then all nodes agree.
TEST(Gossiper, AllNodesEventuallyKnowEverything) {
  std::size_t rumors = 0;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    core::Rng rng(core::derive_seed(seed, "faults"));
    Settings settings;
    settings.spread = static_cast<SpreadMethod>(seed % 3);
    settings.exchange = static_cast<ExchangeMode>(rng.below(3));
    settings.backup = 5;
    settings.update_interval = 2s;
    const std::size_t count = 2 + rng.below(5);
    Gossip g(count, settings, seed);
    g.delay = [&](core::NodeId, core::NodeId) { return rng.between(0ms, 150ms); };
    const auto any = [&] { return static_cast<core::NodeId>(1 + rng.below(count)); };
    for (int i = 0; i < 40; ++i) {
      g.run_for(rng.between(10ms, 500ms));
      const core::NodeId node = any();
      if (rng.chance(0.4)) g.cut_one_way(node, any());
      else if (rng.chance(0.3)) g.heal();
      else if (!g.up(node)) g.restart(node);
      else if (rng.chance(0.3)) g.crash(node);
    }
    g.heal();
    for (const core::NodeId id : g.ids)
      if (!g.up(id)) g.restart(id);
    settings.update_interval = 0s;
    g.set(settings);
    g.run_for(30s);
    ASSERT_EQ(g.broken(), "") << "seed " << seed;
    for (const core::NodeId id : g.ids)
      ASSERT_EQ(g.node(id).known_rumors(), g.node(1).known_rumors()) << "seed " << seed;
    rumors += g.known(1);
  }
  EXPECT_GT(rumors, 500u);
}

TEST(Gossiper, TheBackupReachesNodesThatARumorMissed) {
  for (const std::uint32_t backup : {0u, 10u}) {
    Settings settings;
    settings.stop_after = 1;
    settings.backup = backup;
    Gossip g(40, settings);
    g.tell(1, "say hello");
    g.run_for(20s);
    const auto missed = std::count_if(g.ids.begin(), g.ids.end(),
                                      [&](core::NodeId id) { return g.known(id) == 0; });
    EXPECT_EQ(missed == 0, backup != 0) << missed;
    EXPECT_EQ(g.node(1).role_info().role, "quiet");
  }
}

TEST(Gossiper, AFloodEndsWhenTheModeChanges) {
  Settings settings;
  settings.spread = SpreadMethod::flood;
  Gossip g(5, settings);
  g.tell(1, "say hello");
  g.run_for(1ms + 500us);  // No receipt has come yet.
  settings.spread = SpreadMethod::rumors;
  g.set(settings);
  g.run_for(1s);
  const double copies = g.sampled(1, kCopies);
  g.run_for(10s);
  EXPECT_EQ(g.sampled(1, kCopies), copies);
}

struct Flaw {
  std::string name;
  bool Flaws::*bug;
  std::string broken;
};
class GossipFlaws : public testing::TestWithParam<Flaw> {};

TEST_P(GossipFlaws, IsCaughtAndIsTheOnlyCause) {
  for (const bool on : {false, true}) {
    Settings settings;
    settings.flaws.*GetParam().bug = on;
    Gossip g(4, settings);
    for (const char* words : {"say before", "say after"}) {
      g.tell(2, words);
      g.run_for(5s);
      g.crash(2);
      g.restart(2);
    }
    EXPECT_TRUE(g.broken().starts_with(on ? GetParam().broken : "")) << g.broken();
    EXPECT_EQ(g.broken().empty(), !on);
  }
}
INSTANTIATE_TEST_SUITE_P(
    Each, GossipFlaws,
    testing::Values(
        Flaw{"spread_forever", &Flaws::spread_forever, "Still spreads rumor 1 of node 2"},
        Flaw{"forget_old_rumors", &Flaws::forget_old_rumors, "A node has forgotten a rumor"},
        Flaw{"forget_sequence", &Flaws::forget_sequence,
             "Two different rumors have the same id: rumor 1 of node 2"}),
    [](const auto& item) { return item.param.name; });

TEST(Gossiper, RumorsWithoutAnOriginAndAbsurdOnesAreIgnored) {
  for (const SpreadMethod spread :
       {SpreadMethod::rumors, SpreadMethod::anti_entropy, SpreadMethod::flood}) {
    Settings settings;
    settings.spread = spread;
    Gossip g(3, settings);
    const std::vector<Rumor> lies{{{core::NodeId(99), 1}, {}, "who"},
                                  {{core::NodeId(2), 0}, {}, "none"},
                                  {{core::NodeId(2), 1}, {}, std::string(100'000, 'x')}};
    const auto tell = [&](const auto& message) { g.post(g.packet(2, 1, message), 0ms); };
    tell(News{lies});
    tell(AlreadyKnown{{{core::NodeId(99), 1}}});
    tell(Digest{{{{core::NodeId(99), ~std::uint64_t{0}}, {core::NodeId(2), ~std::uint64_t{0}}}},
                true,
                true});
    tell(FloodAck{7});
    std::vector<std::string> values;
    for (const Rumor& lie : lies) {
      const core::Bytes bytes = core::encode(lie);
      values.emplace_back(bytes.begin(), bytes.end());
    }
    tell(FloodBatch{1, values});
    g.run_for(1s);
    EXPECT_EQ(g.known(1), 0u);
  }
}

}  // namespace
}  // namespace gossip
