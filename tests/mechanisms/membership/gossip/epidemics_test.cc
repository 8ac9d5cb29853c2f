// The results of Demers and others (1987), each with its section or table.
#include <gtest/gtest.h>

#include <cmath>

#include "tests/mechanisms/membership/gossip/rounds.h"

namespace gossip {
namespace {

Settings anti_entropy(Exchange exchange) {
  Settings settings;
  settings.spread = Spread::anti_entropy, settings.exchange = exchange;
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
  const double measured = rounds_until_all_know(500, anti_entropy(Exchange::push), 20);
  EXPECT_NEAR(measured, expected, expected * 0.1);
}

// Section 1.3: when few nodes are still uninformed, pull reaches them much sooner than push. A pull will almost surely hit an
// informed node, but no push may happen to hit the last uninformed one.
TEST(Epidemics, APullEndsSoonerThanAPush) {
  const double push = rounds_until_all_know(500, anti_entropy(Exchange::push), 10);
  const double pull = rounds_until_all_know(500, anti_entropy(Exchange::pull), 10);
  const double both = rounds_until_all_know(500, anti_entropy(Exchange::push_pull), 10);
  EXPECT_LT(pull, push - 1);
  EXPECT_LT(both, pull - 1);
}

struct Epidemic {
  double residue = 0;  // The fraction of nodes that never heard it.
  double traffic = 0;  // Copies sent per node.
};
Epidemic spread_rumours(const Settings& settings, int seeds) {
  Epidemic mean;
  for (int seed = 1; seed <= seeds; ++seed) {
    Rounds r(1000, settings, static_cast<std::uint64_t>(seed));
    r.say(1, "hello");
    while (!r.quiet()) r.round();
    mean.residue += static_cast<double>(r.ignorant()) / 1000 / seeds, mean.traffic += r.copies / 1000 / seeds;
  }
  return mean;
}

// Section 1.4: if a node stops after more redundant contacts than `interest` allows, a fraction s = e^(-(k+1)(1-s)) never hears
// the rumour. In every variant, s = e^-m when each node sends m copies.
TEST(Epidemics, ARumourMissesTheShareThatTheoryGives) {
  for (const auto& [interest, share] : {std::pair(1u, 0.203), std::pair(2u, 0.0595), std::pair(3u, 0.0198)}) {
    Settings settings;
    settings.interest = interest;
    const Epidemic measured = spread_rumours(settings, 15);
    EXPECT_NEAR(measured.residue, share, share * 0.1) << interest;
    EXPECT_NEAR(measured.traffic, -std::log(share), -std::log(share) * 0.1) << interest;
  }
}

// Table 2: blind (no feedback), with a coin.
TEST(Epidemics, ABlindRumourIsAsInThePapersTable) {
  struct Row {
    std::uint32_t interest;
    double residue, traffic;
  };
  for (const Row& row : {Row{1, 0.96, 0.04}, Row{2, 0.20, 1.6}, Row{3, 0.060, 2.8}}) {
    Settings settings;
    settings.interest = row.interest, settings.feedback = false, settings.tiring = Tiring::coin;
    const Epidemic measured = spread_rumours(settings, 15);
    EXPECT_NEAR(measured.residue, row.residue, row.residue * 0.1) << row.interest;
    EXPECT_NEAR(measured.traffic, row.traffic, row.traffic * 0.1) << row.interest;
  }
}

// The cost of all-to-all flooding, compared with rumour spreading.
TEST(Epidemics, AFloodTakesNSquaredMessagesAndARumourAFewPerNode) {
  Settings settings;
  settings.spread = Spread::flood;
  Rounds storm(200, settings);
  storm.say(1, "hello");
  EXPECT_EQ(storm.ignorant(), 0u);
  EXPECT_EQ(storm.copies, 199.0 * 199) << "each but the first knows one who has it already";
  settings.spread = Spread::rumours, settings.interest = 4, settings.exchange = Exchange::push_pull;
  Rounds rumour(200, settings);
  rumour.say(1, "hello");
  while (!rumour.quiet()) rumour.round();
  EXPECT_EQ(rumour.ignorant(), 0u);
  EXPECT_LT(rumour.copies, 200 * 10);
}

}  // namespace
}  // namespace gossip
