// Timers at a moment, when thousands are set at once, as by services that wait for responses.
#include <gtest/gtest.h>

#include <chrono>

#include "labs/engine/timeline/timeline.h"
#include "tests/labs/engine/timeline/many_timers.h"

namespace timeline {
namespace {

TEST(TimelineRings, AMomentHasThePendingTimersAndNoneOfTheCancelledOnes) {
  const auto recording = run_with_many_timers(5000, 280'000);
  Timeline line(*recording);
  while (!line.catch_up(std::chrono::seconds(1))) {}
  EXPECT_EQ(line.snapshot_at(line.end()).nodes.at(0).rings.size(), 5000u);
}

}  // namespace
}  // namespace timeline
