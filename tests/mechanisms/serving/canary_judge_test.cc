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

TEST(CanaryJudge, SeesErrorsThatMostSamplesLackAndExcusesThoseThatBothSidesHave) {
  const auto rejections = [](double canary_rate, double baseline_rate) {
    core::Rng rng(1);
    int count = 0;
    for (int trial = 0; trial < 1000; ++trial) {
      CanaryJudge judge;
      judge.ignore_latency();
      for (int sample = 0; sample < 200; ++sample) {
        judge.add(true, {.requests = 1, .errors = rng.chance(canary_rate)});
        judge.add(false, {.requests = 1, .errors = rng.chance(baseline_rate)});
      }
      count += judge.judge(10)[1].passes == false;
    }
    return count;
  };
  EXPECT_GE(rejections(0.1, 0), 995);
  EXPECT_LE(rejections(0.1, 0.1), 15);
  EXPECT_EQ(rejections(0, 0), 0);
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
