// The claims of RFC 5905 (and of Cristian 1989 and Marzullo 1984, from which they come), each with
// its section.
#include <gtest/gtest.h>

#include "tests/mechanisms/time/ntp/network.h"

namespace ntp {
namespace {

// Section 8: "the offset is exact if the paths are symmetric".
TEST(NtpPaper, Section8OverASymmetricLinkTheClockIsExactHoweverLongTheLink) {
  for (const core::Duration way : {100us, 5000us, 200'000us}) {
    Network n(1, quick());
    n.link(1, way, way);
    n.skew(kClient, -30ms);
    n.run_for(20s);
    EXPECT_LE(std::chrono::abs(n.error()), 10ns) << core::text(way);
    EXPECT_NEAR(n.metric(kDelay), 2 * core::to_ms(way), 1e-6);
  }
}

// Section 8, and Cristian, section 3: an asymmetric path causes an error of exactly half the
// difference.
TEST(NtpPaper, Section8AnAsymmetricLinkCausesAnErrorOfHalfTheDifference) {
  const std::vector<std::pair<core::Duration, core::Duration>> links = {
      {10ms, 50ms}, {50ms, 10ms}, {0ms, 80ms}, {1ms, 4ms}};
  for (const auto& [there, back] : links) {
    Network n(1, quick());
    n.link(1, there, back);
    n.run_for(30s);
    EXPECT_LE(std::chrono::abs(n.error() - (there - back) / 2), 10ns)
        << core::text(there) << " there, " << core::text(back) << " back";
    EXPECT_LE(std::chrono::abs(n.error()), n.bound()) << "but it says so";
    EXPECT_LT(n.bound(), (there + back) / 2 + 2ms)
        << "and no more than half the round trip, and a little";
  }
}

// Section 8: the reply to one request does not answer another.
TEST(NtpPaper, Section8ADuplicateAndAnOldReplyAreNotMeasured) {
  Network n(1);
  n.run_for(1500ms);
  const Reply late{n.world.clock(kClient) - 400ms, n.world.now() + 5s, n.world.now() + 5s, 0ns};
  const core::Duration before = n.error();
  n.world.step(kClient, [&](Client& node, Client::Step& step) { node.on_message(step, 1, late); });
  EXPECT_EQ(n.error(), before);
  EXPECT_EQ(n.metric(kBogus), 1);
  n.world.step(kClient, [&](Client& node, Client::Step& step) { node.on_message(step, 9, late); });
  EXPECT_EQ(n.metric(kBogus), 1) << "whom it did not ask it does not even listen to";
}

// Section 10: the sample with the lowest delay has the smallest error.
TEST(NtpPaper, Section10TheClockFilterKeepsTheErrorOfAQueueOut) {
  Network n(1, quick());
  n.run_for(10s);
  ASSERT_LE(std::chrono::abs(n.error()), 10ns);
  n.link(1, 90ms, 1ms);  // Queueing on the outbound path, for five polls.
  n.run_for(5s);
  EXPECT_LT(std::chrono::abs(n.error()), 1us) << "its last good sample is still among the eight";
  n.run_for(10s);
  EXPECT_NEAR(core::to_ms(n.error()), 44.5, 0.5)
      << "what lasts longer than the filter remembers gets through";
}

// Section 11.2.1: falsetickers are outvoted.
TEST(NtpPaper, Section11_2_1AServerWhoseClockLiesIsOutvoted) {
  for (const core::Duration lie : {-10000ms, -50ms, 50ms, 10000ms}) {
    Network n(3, quick());
    n.skew(2, lie);
    n.run_for(20s);
    EXPECT_LE(std::chrono::abs(n.error()), 10ns) << core::text(lie);
    EXPECT_EQ(n.metric(kSelected), 2);
    EXPECT_EQ(n.metric(kFalsetickers), 1);
  }
}

TEST(NtpPaper, Section11_2_1TwoLiarsThatDisagreeAreOutvotedByThreeAndTwoOfThreeThatAgreeWin) {
  Network five(5, quick());
  five.skew(1, 3s);
  five.skew(5, -2s);
  five.run_for(10s);
  EXPECT_LE(std::chrono::abs(five.error()), 10ns);
  Network three(3, quick());
  three.skew(1, 3s);
  three.skew(2, 3s);
  three.run_for(10s);
  EXPECT_NEAR(core::to_ms(three.error()), 3000, 0.01)
      << "a majority that lies alike is believed: nothing can be done";
}

TEST(NtpPaper, Section11_2_1WithoutAMajorityTheClockRunsFree) {
  Network n(2, quick());
  n.run_for(10s);
  n.skew(2, 1s);
  n.run_for(20s);
  EXPECT_EQ(n.client().role_info().role, "adrift");
  EXPECT_LE(std::chrono::abs(n.error()), 10ns);
  EXPECT_TRUE(n.world.noted(kClient, "no majority"));
  const core::Duration bound = n.bound();
  n.run_for(10s);
  EXPECT_NEAR(core::to_ms(n.bound() - bound), 5, 0.1) << "10 s at 500 ppm";
  n.skew(2, 0s);
  n.run_for(20s);
  EXPECT_EQ(n.client().role_info().role, "synchronised");
}

// Section 11.2.3: more accurate servers have more weight.
TEST(NtpPaper, Section11_2_3TheNearServerCountsForMoreThanTheFarOne) {
  Network n(2, quick());
  n.link(1, 1ms, 1ms);
  n.link(2, 59ms, 1ms);  // By itself it would cause an error of 29 ms.
  n.run_for(20s);
  EXPECT_LT(std::chrono::abs(n.error()), 2ms);
  EXPECT_GT(std::chrono::abs(n.error()), 500us) << "it does count";
}

// Section 11.3, and section 12 on the step threshold.
TEST(NtpPaper, Section12ALargeOffsetIsSteppedAndASmallOneIsSlewed) {
  Network far(1), near(1);
  far.skew(kClient, -10s);
  near.skew(kClient, -100ms);
  far.run_for(1500ms);
  near.run_for(1500ms);
  EXPECT_LE(std::chrono::abs(far.error()), 10ns);
  EXPECT_EQ(far.metric(kSteps), 1);
  EXPECT_NEAR(core::to_ms(near.error()), -99.25, 0.02) << "500 ppm of 1.5 s";
  EXPECT_EQ(near.metric(kSteps), 0);
  near.run_for(200s);
  EXPECT_LE(std::chrono::abs(near.error()), 10ns);
}

// Section 11.3: the frequency is learned, too.
TEST(NtpPaper, Section11_3TheDriftIsLearnedAndCompensatedBetweenSamples) {
  const auto worst = [](bool compensate) {
    ClientSettings settings = quick();
    settings.poll = 4s;
    settings.compensate_drift = compensate;
    Network n(1, settings);
    n.skew(kClient, 0s, 200);
    n.run_for(120s);
    core::Duration most{};
    for (int i = 0; i < 400; ++i) {
      n.run_for(50ms);
      most = std::max(most, std::chrono::abs(n.error()));
    }
    EXPECT_EQ(n.world.broken(), "");
    EXPECT_NEAR(n.metric(kDrift), compensate ? 200 : 0, 2);
    return most;
  };
  EXPECT_GT(worst(false), 700us) << "4 s at 200 ppm";
  EXPECT_LT(worst(true), 10us);
}

TEST(NtpPaper, Section11_3TheDriftIsKnownAfterARestart) {
  Network n(1, quick());
  n.skew(kClient, 0s, 300);
  n.run_for(100s);
  ASSERT_NEAR(n.metric(kDrift), 300, 2);
  n.world.crash(kClient);
  n.run_for(10s);
  n.world.restart(kClient);
  EXPECT_NEAR(static_cast<double>(n.client().discipline().drift_ppb()), -300'000, 2000);
  EXPECT_EQ(n.client().role_info().role, "unsynchronised") << "but not the time";
  EXPECT_FALSE(n.client().error_bound(n.world.clock(kClient)));
  n.run_for(1s);
  EXPECT_EQ(n.client().role_info().role, "synchronised");
}

// Section 8: dispersion grows with the time since the last sample.
TEST(NtpPaper, Section8TheErrorBoundGrowsWithoutRepliesAndStillHolds) {
  Network n(1, quick());
  n.skew(kClient, 0s, 450);
  n.run_for(5s);
  n.stop(1);
  n.run_for(1s);
  core::Duration last = n.bound();
  for (int i = 0; i < 30; ++i) {
    n.run_for(10s);
    EXPECT_GE(n.bound(), last + 4900us) << "10 s at 500 ppm";
    EXPECT_LE(std::chrono::abs(n.error()), n.bound());
    last = n.bound();
  }
  EXPECT_GT(std::chrono::abs(n.error()), 5ms) << "it was needed";
}

// Section 13: after eight unanswered polls, a server no longer counts.
TEST(NtpPaper, Section13AServerThatIsSilentForEightPollsNoLongerCounts) {
  Network n(3, quick());
  n.run_for(5s);
  n.stop(3);
  n.run_for(6s);
  EXPECT_EQ(n.metric(kSelected), 3) << "not yet";
  n.run_for(4s);
  EXPECT_EQ(n.metric(kSelected), 2);
  EXPECT_EQ(n.client().insides().servers[2].state, "silent");
}

// A clock that is slow by the declared drift loses slightly more relative to its own reading,
// because that reading is smaller.
TEST(NtpPaper, Section8TheBoundHoldsAtTheMaximumDeclaredDrift) {
  for (const std::int64_t ppm : {-100'000, -500, 500, 100'000}) {
    ClientSettings settings = quick();
    settings.max_drift_ppm = static_cast<std::uint32_t>(std::abs(ppm));
    settings.compensate_drift = false;
    Network n(1, settings);
    n.link(1, 1us, 1us);
    n.skew(kClient, 0s, ppm);
    n.run_for(5s);
    n.stop(1);
    for (int i = 0; i < 20; ++i) {
      n.run_for(1s);
      EXPECT_LE(std::chrono::abs(n.error()), n.bound())
          << ppm << " ppm, at " << core::text(n.world.now());
    }
    EXPECT_GT(core::to_ms(n.error()) / core::to_ms(n.bound()) * (ppm > 0 ? 1 : -1), 0.8)
        << "no more than it must be";
  }
}

// Guarantee 1, checked against the true time: seeds x links x drifts x a lying minority.
TEST(NtpPaper, Section8TheTrueErrorLiesWithinTheBoundAtEveryMoment) {
  double narrowest = 1;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    core::Rng rng(core::derive_seed(seed, "bound"));
    ClientSettings settings;
    settings.poll = rng.between(200ms, 4s);
    settings.slew_ppm = static_cast<std::uint32_t>(100 + rng.below(50'000));
    settings.compensate_drift = rng.chance(0.7);
    settings.drift_interval = rng.between(4s, 20s);
    const std::size_t servers = 1 + rng.below(5);
    Network n(servers, settings, seed);
    const std::size_t liars = rng.below((servers + 1) / 2);
    for (core::NodeId id = 1; id <= servers; ++id)
      n.skew(id, id <= liars ? rng.between(-200ms, 200ms) : rng.between(-100us, 100us));
    n.skew(kClient, rng.between(-2s, 2s), static_cast<std::int64_t>(rng.below(981)) - 490);
    n.world.delay = [&](core::NodeId, core::NodeId) {
      return rng.chance(0.2) ? rng.between(0ms, 300ms) : rng.between(1ms, 20ms);
    };
    for (int i = 0; i < 3000; ++i) {
      n.run_for(20ms);
      // A liar that answers first is a majority of the servers heard so far.
      if (n.client().candidates().size() < servers) continue;
      ASSERT_LE(std::chrono::abs(n.error()), n.bound())
          << "seed " << seed << " at " << core::text(n.world.now());
      narrowest = std::min(narrowest,
                           1 - core::to_ms(std::chrono::abs(n.error())) / core::to_ms(n.bound()));
    }
    ASSERT_EQ(n.world.broken(), "") << "seed " << seed;
  }
  EXPECT_LT(narrowest, 0.25) << "a bound that is never nearly reached would show nothing";
}

}  // namespace
}  // namespace ntp
