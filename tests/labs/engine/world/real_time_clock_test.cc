// Which wall time counts in a loopback world.
#include "labs/engine/world/loopback/real_time_clock.h"

#include <gtest/gtest.h>

namespace {

using namespace std::chrono_literals;

struct RealTime : testing::Test {
  world::RealTimeClock clock{20ms};
  world::RealTimeClock::WallTime wall{1h};

  RealTime() { clock.resume(core::kStart, wall); }
  // Lets this much wall time pass, and returns the world's time.
  core::Duration after(core::Duration elapsed, core::Time latest = core::Time::max()) {
    wall += elapsed;
    clock.advance(wall, latest);
    return clock.now() - core::kStart;
  }
};

TEST_F(RealTime, WorkInSmallPiecesCountsInFull) {
  for (int i = 1; i <= 100; ++i) EXPECT_EQ(after(15ms), i * 15ms);
  EXPECT_EQ(clock.stalled(), 0s);
}

TEST_F(RealTime, AStallCountsUpToTheLimitAndIsNotMadeUpFor) {
  EXPECT_EQ(after(1s), 20ms);
  EXPECT_EQ(after(1ms), 21ms);
  EXPECT_EQ(clock.stalled(), 980ms);
}

TEST_F(RealTime, APlannedSleepCountsButOversleepingDoesNot) {
  EXPECT_EQ(clock.plan_sleep(core::kStart + 2s), wall + 2s);
  EXPECT_EQ(after(5s), 2020ms);
}

TEST_F(RealTime, ASleepThatEndsEarlyExcusesNoLaterStall) {
  clock.plan_sleep(core::kStart + 2s);
  EXPECT_EQ(after(100ms), 100ms);
  EXPECT_EQ(after(1s), 120ms);
}

TEST_F(RealTime, ItWaitsAtTheLatestTimeAndNeverGoesBack) {
  EXPECT_EQ(after(10ms, core::kStart + 4ms), 4ms);
  EXPECT_EQ(after(10ms, core::kStart + 1ms), 4ms);
  EXPECT_EQ(after(10ms), 14ms);
  EXPECT_EQ(clock.stalled(), 16ms);
}

TEST_F(RealTime, APauseIsNoStall) {
  wall += 1min;
  clock.resume(clock.now(), wall);
  EXPECT_EQ(after(1ms), 1ms);
  EXPECT_EQ(clock.stalled(), 0s);
}

}  // namespace
