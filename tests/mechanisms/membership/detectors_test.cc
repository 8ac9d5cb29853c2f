// The two failure detectors as plain objects.
#include <gtest/gtest.h>

#include <cmath>

#include "mechanisms/core/rng.h"
#include "mechanisms/membership/phi_detector.h"
#include "mechanisms/membership/timeout_detector.h"

namespace membership {
namespace {

using namespace std::chrono_literals;

TEST(TimeoutDetector, SuspectsAfterExactlyTheTimeout) {
  TimeoutDetector detector(1s, core::kStart);
  detector.on_heartbeat(core::kStart + 5s);
  EXPECT_FALSE(detector.suspects(core::kStart + 6s - 1ns));
  EXPECT_TRUE(detector.suspects(core::kStart + 6s));
}

// Compared with the C library, which mechanisms may not call.
TEST(PhiDetector, PhiIsTheTailOfTheNormalDistribution) {
  for (double y = -4.5; y < 12; y += 0.1) {
    const double exact = -std::log10(std::erfc(y / std::sqrt(2.0)) / 2);
    EXPECT_NEAR(phi_of(y), exact, 1e-9 + exact * 1e-9) << y;
  }
  EXPECT_GE(phi_of(-100), 0);
  EXPECT_LT(phi_of(-100), 1e-6);
}

// Hayashibara and others, section 4.2: with phi = 1 one silence in ten is a false alarm, with phi =
// 2 one in a hundred.
TEST(PhiDetector, TheThresholdSetsTheFalseAlarmRate) {
  for (const auto& [threshold, expected] : {std::pair(1.0, 0.1), std::pair(2.0, 0.01)}) {
    core::Rng rng(7);
    PhiDetector::Settings settings;
    settings.threshold = threshold;
    settings.window = 1000;
    settings.min_deviation = 1ms;
    core::Time now = core::kStart;
    PhiDetector detector(settings, 100ms, now);
    int accused = 0;
    const int heartbeats = 50'000;
    for (int i = 0; i < heartbeats; ++i) {
      double sum = 0;
      // Nearly normal, with a standard deviation of 1.
      for (int k = 0; k < 12; ++k) sum += rng.uniform01();
      now += 100ms + core::Duration(static_cast<core::Duration::rep>((sum - 6) * 10e6));
      accused += i > 100 && detector.suspects(now);
      detector.on_heartbeat(now);
    }
    EXPECT_NEAR(accused / double{heartbeats}, expected, expected * 0.15) << "phi " << threshold;
    EXPECT_NEAR(core::to_ms(detector.mean()), 100, 2);
    EXPECT_NEAR(core::to_ms(detector.deviation()), 10, 1);
  }
}

TEST(PhiDetector, ItsTimeoutAdaptsToTheNetwork) {
  const auto patience = [](core::Duration jitter) {
    core::Rng rng(3);
    core::Time now = core::kStart;
    PhiDetector detector({}, 100ms, now);
    for (int i = 0; i < 200; ++i) {
      now += 100ms + rng.between(-jitter, jitter);
      detector.on_heartbeat(now);
    }
    return detector.deadline() - now;
  };
  EXPECT_NEAR(core::to_ms(patience(0ms)), 100 + 5.6 * 10, 2)
      << "min_deviation, and phi 8 is 5.6 deviations";
  EXPECT_GT(patience(80ms), 300ms);
}

TEST(PhiDetector, ItForgetsSamplesOlderThanItsWindow) {
  PhiDetector::Settings settings;
  settings.window = 10;
  core::Time now = core::kStart;
  PhiDetector detector(settings, 100ms, now);
  for (int i = 0; i < 50; ++i) detector.on_heartbeat(now += 200ms);
  for (int i = 0; i < 9; ++i) detector.on_heartbeat(now += 100ms);
  EXPECT_GT(detector.mean(), 100ms);
  detector.on_heartbeat(now += 100ms);
  EXPECT_NEAR(core::to_ms(detector.mean()), 100, 0.001);
}

TEST(PhiDetector, ALongAbsenceDoesNotInflateItsTimeoutForLong) {
  core::Time now = core::kStart;
  PhiDetector detector({}, 100ms, now);
  for (int i = 0; i < 100; ++i) detector.on_heartbeat(now += 100ms);
  const core::Duration before = detector.deadline() - now;
  detector.on_heartbeat(now += 1h);
  EXPECT_LT(detector.deadline() - now, before * 2);
}

TEST(PhiDetector, PhiReachesTheThresholdAtTheDeadline) {
  core::Time now = core::kStart;
  core::Rng rng(1);
  PhiDetector detector({}, 100ms, now);
  for (int i = 0; i < 100; ++i) detector.on_heartbeat(now += rng.between(50ms, 200ms));
  EXPECT_NEAR(detector.phi(detector.deadline()), 8, 0.001);
  EXPECT_LT(detector.phi(now), 0.1);
}

}  // namespace
}  // namespace membership
