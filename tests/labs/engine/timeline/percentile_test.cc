// The definition of a percentile.
#include "labs/engine/timeline/percentile.h"

#include <gtest/gtest.h>

#include <cmath>

namespace {

TEST(PercentileDefinition, TheResultIsASample) {
  std::vector<double> samples{4, 1, 3, 2};
  EXPECT_EQ(timeline::percentile(samples, 0), 1);
  EXPECT_EQ(timeline::percentile(samples, 0.5), 2);
  EXPECT_EQ(timeline::percentile(samples, 0.99), 3);
  EXPECT_EQ(timeline::percentile(samples, 1), 4);
  samples = {7};
  EXPECT_EQ(timeline::percentile(samples, 0.9), 7);
  samples.clear();
  EXPECT_EQ(timeline::percentile(samples, 0.9), 0);
}

TEST(PercentileDefinition, TheRankIsTheNearestOrTheOneBelow) {
  for (std::size_t count = 1; count <= 2000; ++count)
    for (const std::size_t percent : {10, 50, 90, 99}) {
      const std::size_t nearest_rank = (percent * count + 99) / 100;
      const std::size_t rank =
          timeline::percentile_index(static_cast<double>(percent) / 100, count) + 1;
      ASSERT_LE(nearest_rank - rank, percent == 50 ? 0u : 1u) << "p" << percent << " of " << count;
    }
}

TEST(PercentileDefinition, APartOutOfRangeIsClamped) {
  EXPECT_EQ(timeline::percentile_index(-1, 10), 0u);
  EXPECT_EQ(timeline::percentile_index(2, 10), 9u);
  EXPECT_EQ(timeline::percentile_index(std::nan(""), 10), 0u);
}

}  // namespace
