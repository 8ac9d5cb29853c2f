// What it costs to check a cluster. The flaws' tests show what the checks find.
#include <gtest/gtest.h>

#include "tests/mechanisms/replication/leaderless/cluster.h"

namespace leaderless {
namespace {

TEST(LeaderlessInvariants, TheCostOfAWriteDoesNotGrowWithTheNumberOfKeys) {
  constexpr std::uint64_t kWrites = 500, kCopies = 3;
  Cluster cluster(3, Settings{});
  for (std::uint64_t i = 0; i < kWrites; ++i)
    ASSERT_EQ(cluster.put(1, "k" + std::to_string(i), "v").status, Status::ok);
  EXPECT_GT(cluster.comparison_count(), kWrites * kCopies);
  EXPECT_LT(cluster.comparison_count(), 4 * kWrites * kCopies);
}

}  // namespace
}  // namespace leaderless
