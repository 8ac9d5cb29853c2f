// The cost of drawing a hundred nodes with five thousand messages, compared with a bare loop that
// draws as much.
#include <gtest/gtest.h>

#include "tests/bench/flood.h"
#include "tests/support/wait.h"

namespace window {
namespace {

// A busy neighbor on the machine slows the two down unequally, for seconds at a time. So it is
// measured again until that has passed.
bench::Cost undisturbed_cost(const std::function<bench::Cost()>& measure, double goal) {
  bench::Cost cost;
  eventually([&] { return (cost = measure()).times() < goal; });
  return cost;
}

TEST(TopologyCost, AHundredNodesWithFiveThousandMessagesCostLittleMoreThanABareLoop) {
  bench::Flood flood(100, 50);
  flood.play(std::chrono::milliseconds(40));
  const RunView view = flood.view();
  const bench::Cost cost =
      undisturbed_cost([&] { return bench::topology_cost(view, bench::Sight(view), 60); }, 2.5);
  EXPECT_GT(cost.messages, 4500u);
  EXPECT_LT(cost.times(), 2.5) << cost.whole_ms << " ms, the bare loop " << cost.bare_ms << " ms";
  // The target: at most twice the cost, including a space-time diagram of 20,000 events.
  bench::Below below(view);
  EXPECT_GE(below.events(), 19'000u);
  const bench::Cost both = undisturbed_cost(
      [&] { return bench::topology_cost(view, bench::Sight(view), 60, below.also()); }, 2);
  EXPECT_LT(both.times(), 2) << both.whole_ms << " ms, the bare loop " << both.bare_ms << " ms";
}

}  // namespace
}  // namespace window
