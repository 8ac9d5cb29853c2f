// The results of Demers and others (1987), each with its section or table.
#include <gtest/gtest.h>

#include <cmath>

#include "tests/mechanisms/membership/gossip/rounds.h"

namespace gossip {
namespace {

Settings anti_entropy(ExchangeMode exchange) {
  Settings settings;
  settings.spread = SpreadMethod::anti_entropy;
  settings.exchange = exchange;
  return settings;
}

double rounds_until_all_know(std::size_t size, const Settings& settings, std::uint64_t seeds) {
  double sum = 0;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    Rounds r(size, settings, seed);
    r.say(1, "hello");
    for (; r.ignorant() > 0; ++sum) r.round();
  }
  return sum / static_cast<double>(seeds);
}

// Section 1.3: log2(n) + ln(n) + O(1) rounds for push.
TEST(Epidemics, APushReachesFiveHundredNodesInTheRoundsThatTheoryGives) {
  const double expected = std::log2(500) + std::log(500);
  const double measured = rounds_until_all_know(500, anti_entropy(ExchangeMode::push), 20);
  EXPECT_NEAR(measured, expected, expected * 0.1);
}

// Section 1.3: when few nodes are still uninformed, pull reaches them much sooner than push. A pull
// will almost surely hit an informed node, but no push may happen to hit the last uninformed one.
TEST(Epidemics, APullEndsSoonerThanAPush) {
  const double push = rounds_until_all_know(500, anti_entropy(ExchangeMode::push), 10);
  const double pull = rounds_until_all_know(500, anti_entropy(ExchangeMode::pull), 10);
  const double both = rounds_until_all_know(500, anti_entropy(ExchangeMode::push_pull), 10);
  EXPECT_LT(pull, push - 1);
  EXPECT_LT(both, pull - 1);
}

struct Epidemic {
  double residue = 0;  // The fraction of nodes that never heard it.
  double traffic = 0;  // Copies sent per node.
};
Epidemic spread_rumors(const Settings& settings, int seeds) {
  Epidemic mean;
  for (int seed = 1; seed <= seeds; ++seed) {
    Rounds r(1000, settings, static_cast<std::uint64_t>(seed));
    r.say(1, "hello");
    while (!r.quiet()) r.round();
    mean.residue += static_cast<double>(r.ignorant()) / 1000 / seeds;
    mean.traffic += r.copies / 1000 / seeds;
  }
  return mean;
}

// Section 1.4: if a node stops after more redundant contacts than `stop_after` allows, a fraction s
// = e^(-(k+1)(1-s)) never hears the rumor. In every variant, s = e^-m when each node sends m
// copies.
TEST(Epidemics, ARumorMissesTheShareThatTheoryGives) {
  for (const auto& [interest, share] :
       {std::pair(1u, 0.203), std::pair(2u, 0.0595), std::pair(3u, 0.0198)}) {
    Settings settings;
    settings.stop_after = interest;
    const Epidemic measured = spread_rumors(settings, 15);
    EXPECT_NEAR(measured.residue, share, share * 0.1) << interest;
    EXPECT_NEAR(measured.traffic, -std::log(share), -std::log(share) * 0.1) << interest;
  }
}

// Table 2: blind (no feedback), with a coin.
TEST(Epidemics, ABlindRumorIsAsInThePapersTable) {
  struct Row {
    std::uint32_t interest;
    double residue, traffic;
  };
  for (const Row& row : {Row{1, 0.96, 0.04}, Row{2, 0.20, 1.6}, Row{3, 0.060, 2.8}}) {
    Settings settings;
    settings.stop_after = row.interest;
    settings.feedback = false;
    settings.stop_rule = StopRule::coin;
    const Epidemic measured = spread_rumors(settings, 15);
    EXPECT_NEAR(measured.residue, row.residue, row.residue * 0.1) << row.interest;
    EXPECT_NEAR(measured.traffic, row.traffic, row.traffic * 0.1) << row.interest;
  }
}

// The cost of all-to-all flooding, compared with rumor spreading.
TEST(Epidemics, AFloodTakesNSquaredMessagesAndARumorAFewPerNode) {
  Settings settings;
  settings.spread = SpreadMethod::flood;
  Rounds storm(200, settings);
  storm.say(1, "hello");
  EXPECT_EQ(storm.ignorant(), 0u);
  EXPECT_EQ(storm.copies, 199.0 * 199) << "each but the first knows one who has it already";
  settings.spread = SpreadMethod::rumors;
  settings.stop_after = 4;
  settings.exchange = ExchangeMode::push_pull;
  Rounds rumor(200, settings);
  rumor.say(1, "hello");
  while (!rumor.quiet()) rumor.round();
  EXPECT_EQ(rumor.ignorant(), 0u);
  EXPECT_LT(rumor.copies, 200 * 10);
}

}  // namespace
}  // namespace gossip
