// The window says when the simulation cannot keep up.
#include <gtest/gtest.h>

#include "app/window/shell/speed_chips.h"
#include "labs/engine/session/top_speed_meter.h"

namespace window::lag_tests {
namespace {

TEST(Lag, IsShownAfterASecondOfBeingBehindAndUntilTheWorldCatchesUp) {
  using std::chrono::milliseconds;
  session::TopSpeedMeter meter;
  const auto text_at = [&](int wall, int simulated, bool is_behind) {
    return lag_text(2, meter.update(session::TopSpeedMeter::WallTime(milliseconds(wall)),
                                    core::kStart + milliseconds(simulated), is_behind));
  };
  EXPECT_EQ(text_at(5000, 0, true), "");
  EXPECT_EQ(text_at(5900, 300, true), "");
  EXPECT_EQ(text_at(6000, 350, true),
            "The simulation cannot keep up: 0.35\u00d7 instead of 2\u00d7");
  EXPECT_NE(text_at(6100, 400, true), "");
  EXPECT_EQ(text_at(6200, 900, false), "");
  EXPECT_EQ(text_at(9000, 900, true), "") << "a pause is no lag";
}

TEST(Lag, AtFullSpeedIsMeasuredAgainstRealTime) {
  EXPECT_EQ(lag_text(0, 3.0), "");
  EXPECT_NE(lag_text(0, 0.5), "");
}

}  // namespace
}  // namespace window::lag_tests
