// The vertices of a hundred nodes with five thousand messages, compared with a bare loop that draws
// the same shapes. `tests/bench/run window` compares the times.
#include <gtest/gtest.h>

#include "tests/bench/flood.h"

namespace window {
namespace {

TEST(TopologyCost, AHundredNodesWithFiveThousandMessagesCostLittleMoreThanABareLoop) {
  bench::Flood flood(100, 50);
  flood.play(std::chrono::milliseconds(40));
  const RunView view = flood.view();
  const bench::Cost cost = bench::topology_cost(view, bench::Sight(view), 1);
  EXPECT_GT(cost.messages, 4500u);
  EXPECT_GT(cost.whole_vertices, 3 * 4500);
  EXPECT_LT(cost.whole_vertices, 2.5 * cost.bare_vertices);
  // The same holds with a space-time diagram of 20,000 events.
  bench::Below below(view);
  EXPECT_GE(below.events(), 19'000u);
  const bench::Cost both = bench::topology_cost(view, bench::Sight(view), 1, below.also());
  EXPECT_GT(both.whole_vertices, cost.whole_vertices);
  EXPECT_LT(both.whole_vertices, 2.5 * both.bare_vertices);
}

}  // namespace
}  // namespace window
