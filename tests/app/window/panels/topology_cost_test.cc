// The cost of drawing a hundred nodes with five thousand messages, compared with a bare loop that
// draws as much.
#include <gtest/gtest.h>

#include "tests/bench/flood.h"

namespace window {
namespace {

TEST(TopologyCost, AHundredNodesWithFiveThousandMessagesCostLittleMoreThanABareLoop) {
  // The fastest round counts. There must be enough of them to outlast a disturbance of the machine.
  constexpr int kRounds = 1000;
  bench::Flood flood(100, 50);
  flood.play(std::chrono::milliseconds(40));
  const RunView view = flood.view();
  const bench::Cost cost = bench::topology_cost(view, bench::Sight(view), kRounds);
  EXPECT_GT(cost.messages, 4500u);
  EXPECT_LT(cost.times(), 2.5) << cost.whole_ms << " ms, the bare loop " << cost.bare_ms << " ms";
  // The target, under any machine load: at most twice the cost, including a space-time diagram of
  // 20,000 events.
  bench::Below below(view);
  EXPECT_GE(below.events(), 19'000u);
  const bench::Cost both =
      bench::topology_cost(view, bench::Sight(view), kRounds / 4, below.also());
  EXPECT_LT(both.times(), 2) << both.whole_ms << " ms, the bare loop " << both.bare_ms << " ms";
}

}  // namespace
}  // namespace window
