#include "mechanisms/serving/releases/canary_judge.h"

#include <gtest/gtest.h>

#include "mechanisms/core/rng.h"

namespace releases {
namespace {

TEST(CanaryJudge, AgreesWithKayenta) {
  const std::vector<double> high{10, 20, 30, 40}, low{1, 2, 3, 4};
  const Shift shift = estimate_shift(high, low);
  EXPECT_EQ(shift.estimate, 22.5);
  EXPECT_EQ(shift.low, 6);
  EXPECT_EQ(shift.high, 39);
  EXPECT_TRUE(is_worse(high, low, 0));
  EXPECT_FALSE(is_worse(low, high, 0));
  EXPECT_FALSE(is_worse(std::vector<double>{9, 20, 30, 40}, low, 0)) << "5 is below 22.5 / 4";
  EXPECT_FALSE(is_worse(high, low, 1000));
}

TEST(CanaryJudge, ItsIntervalMissesTheTrueShiftTwiceInAHundredTimes) {
  core::Rng rng(1);
  int misses = 0;
  for (int trial = 0; trial < 3000; ++trial) {
    std::vector<double> canary(20), baseline(20);
    for (double& value : canary) value = 5 + rng.uniform01();
    for (double& value : baseline) value = rng.uniform01();
    const Shift shift = estimate_shift(canary, baseline);
    misses += shift.low > 5 || shift.high < 5;
  }
  EXPECT_NEAR(misses, 60, 24);
}

}  // namespace
}  // namespace releases
