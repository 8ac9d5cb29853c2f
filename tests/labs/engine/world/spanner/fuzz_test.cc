// Fuzzes transactions over many Raft groups: clients see them in an order consistent with what they
// had seen before.
#include <gtest/gtest.h>

#include <algorithm>

#include "labs/engine/catalog/fuzz_targets.h"
#include "tests/support/trials.h"

namespace {

using Failure = check::FuzzResult::Failure;

const check::FuzzTarget& target() { return *catalog::find_fuzz_target("spanner"); }

// The drawn faults, plus a command to split or merge each range about six times a second.
TEST(SpannerFuzz, RangesThatSplitAndMergeAllTheTimeBreakNothing) {
  using namespace std::chrono_literals;
  const std::uint64_t seeds = trials(2, 6, 2000);
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    check::FuzzPlan plan = check::make_plan(target(), seed, {});
    core::Rng rng(seed);
    for (core::Duration at = 300ms; at < plan.draw.safety; at += 40ms)
      // New ranges get increasing numbers. A command for one that does not exist is rejected.
      for (std::int64_t range = 0; range < at / 20ms; ++range) {
        if (!rng.chance(0.25)) continue;
        std::string order = "send " + std::to_string(1 + rng.below(3));
        order += (rng.chance(0.65) ? " split " : " merge ") + std::to_string(range);
        plan.script.emplace_back(at, world::parse_command(order));
      }
    std::stable_sort(plan.script.begin(), plan.script.end(),
                     [](const auto& a, const auto& b) { return a.first < b.first; });
    const check::FuzzResult run = check::run_plan(plan);
    EXPECT_EQ(run.failure, Failure::none) << "seed " << seed << ": " << run.reason;
  }
}

}  // namespace
