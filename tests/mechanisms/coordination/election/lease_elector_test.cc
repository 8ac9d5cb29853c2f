// Leases: never two leaders under any loss, delay or crash; and the election storm in which no node
// wins. Sections refer to Trencseni, Gazso and Reinhardt, PaxosLease: Diskless Paxos for Leases
// (2012).
#include <gtest/gtest.h>

#include "tests/mechanisms/coordination/election/group.h"

namespace election {
namespace {

using Leases = Group<LeaseElector>;

// Section 6, extending leases: a holder that asks again in time keeps its lease for as long as it
// likes.
TEST(LeaseElector, OneLeadsAsLongAsItLivesAndThenAnother) {
  Leases g(5, {});
  g.run_for(5s);
  ASSERT_EQ(g.leaders().size(), 1u);
  EXPECT_EQ(g.with_role("follower"), 4u);
  const core::NodeId first = g.leaders()[0];
  const double won = g.total(kWon);
  g.run_for(20s);
  EXPECT_EQ(g.total(kWon), won) << "it renews its lease";
  g.crash(first);
  g.run_for(5s);
  ASSERT_EQ(g.leaders().size(), 1u);
  EXPECT_NE(g.leaders()[0], first);
  EXPECT_EQ(g.broken(), "");
}

TEST(LeaseElector, AMinorityHasNoLeader) {
  Leases g(5, {});
  g.run_for(5s);
  const core::NodeId first = g.leaders().at(0);
  g.cut_off(first);
  g.run_for(5s);
  ASSERT_EQ(g.leaders().size(), 1u);
  EXPECT_NE(g.leaders()[0], first);
  EXPECT_EQ(g.broken(), "");
}

// Section 5, liveness. Without randomness, all nodes retry in lockstep forever. Each remedy ends
// that by itself.
TEST(LeaseElector, RandomnessEndsTheStorm) {
  const auto started = [](const LeaseSettings& settings) {
    Leases g(5, settings);
    g.run_for(30s);
    EXPECT_EQ(g.leaders().empty(), settings.retry.jitter == resilience::Jitter::none);
    return g.total(kStarted);
  };
  LeaseSettings settings;
  settings.retry.jitter = resilience::Jitter::none;
  settings.retry.factor = 1;
  const double storm = started(settings);
  EXPECT_GT(storm, 500);
  settings.retry.factor = 2;
  EXPECT_LT(started(settings) * 4, storm) << "backing off makes it calmer, and elects nobody";
  settings.retry.jitter = resilience::Jitter::full;
  settings.retry.factor = 1;
  EXPECT_LT(started(settings), 60);
}

TEST(LeaseElector, WithoutRenewalThereIsAnElectionAfterEachLease) {
  for (const bool renew : {true, false}) {
    LeaseSettings settings;
    settings.renew = renew;
    Leases g(5, settings);
    g.run_for(60s);
    EXPECT_EQ(g.total(kWon) > 20, !renew) << g.total(kWon);
    EXPECT_EQ(g.broken(), "");
  }
}

// Seeds x cuts x crashes x delays x clocks that run at different rates.
std::string search(const LeaseSettings& settings, std::uint64_t seeds, double& won) {
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    core::Rng rng(core::derive_seed(seed, "faults"));
    const std::size_t count = 2 + rng.below(4);
    Leases g(count, settings, seed);
    for (const core::NodeId id : g.ids)
      g.set_clock(id, rng.between(0s, 100s), static_cast<std::int64_t>(rng.below(90'001)) - 45'000);
    const core::Duration slowest = rng.chance(0.5) ? 20ms : 400ms;
    g.delay = [&](core::NodeId, core::NodeId) { return rng.between(0ms, slowest); };
    for (int i = 0; i < 60; ++i) {
      g.run_for(rng.between(10ms, 800ms));
      const core::NodeId node = static_cast<core::NodeId>(1 + rng.below(count));
      if (rng.chance(0.2)) g.cut_off(node);
      else if (rng.chance(0.4)) g.heal();
      else if (!g.up(node)) g.restart(node);
      else if (rng.chance(0.3)) g.crash(node);
    }
    won += g.total(kWon);
    if (!g.broken().empty()) return g.broken();
  }
  return "";
}

// Section 4, the lease invariant: at any time, at most one node holds the lease.
TEST(LeaseElector, ThereAreNeverTwoLeaders) {
  double won = 0;
  EXPECT_EQ(search({}, 150, won), "");
  EXPECT_GT(won, 300);
}

// Section 3: a node starts its timer before it asks. The leader is cut off, and the others elect
// another as soon as they may.
TEST(LeaseElectorFlaws, CountingFromTheGrantLetsTwoLead) {
  for (const bool on : {false, true}) {
    LeaseSettings settings;
    settings.flaws.count_from_grant = on;
    settings.answer_timeout = 250ms;
    settings.max_drift = 0.01;
    settings.retry.base = 10ms;
    Leases g(5, settings);
    g.run_for(5s);
    const core::NodeId first = g.leaders().at(0);
    g.delay = [&](core::NodeId, core::NodeId to) { return to == first ? 200ms : 1ms; };
    g.run_for(5s);
    g.cut_off(first);
    g.run_for(5s);
    EXPECT_EQ(g.broken().ends_with("lead at the same time"), on);
  }
}

// Section 3: nothing is on disk, so a restarted node must wait out the longest lease.
TEST(LeaseElectorFlaws, ForgettingWhatWasGrantedLetsTwoLead) {
  for (const bool on : {false, true}) {
    LeaseSettings settings;
    settings.flaws.forget_grant = on;
    Leases g(3, settings);
    g.run_for(5s);
    const core::NodeId first = g.leaders().at(0);
    g.cut_off(first);
    for (const core::NodeId id : g.ids)
      if (id != first) {
        g.crash(id);
        g.restart(id);
      }
    g.run_for(5s);
    EXPECT_EQ(g.broken().ends_with("lead at the same time"), on);
  }
}

}  // namespace
}  // namespace election
