// Fuzzes caches in front of a store, beside it, and at all levels. Each is checked against its own
// promises.
#include <gtest/gtest.h>

#include "labs/engine/catalog/fuzz_targets.h"

namespace {

using Failure = check::FuzzResult::Failure;

const check::FuzzTarget& caches() { return *catalog::find_fuzz_target("cache"); }

TEST(CacheFuzz, ItDrawsLinearizableBoundedStaleAndLossyConfigurations) {
  std::size_t linearizable = 0, bounded = 0, neither = 0;
  for (std::uint64_t seed = 1; seed <= 120; ++seed) {
    const check::Scenario draw = check::make_plan(caches(), seed, {}).draw;
    linearizable += !draw.promises.empty();
    bounded += draw.oldest > core::Duration{};
    neither += draw.promises.empty() && draw.oldest == core::Duration{};
  }
  EXPECT_GT(linearizable, 30u);
  EXPECT_GT(bounded, 30u);
  EXPECT_GT(neither, 2u);
}

// A cache whose TTL is a hundred times what the draw says must be caught by the staleness of its
// reads.
TEST(CacheFuzz, ReadsThatAreOlderThanTheLevelsAllowAreFound) {
  std::size_t found = 0;
  for (std::uint64_t seed = 1; seed <= 60 && found == 0; ++seed) {
    check::FuzzPlan plan = check::make_plan(caches(), seed, {});
    if (plan.draw.oldest == core::Duration{} || plan.draw.system.groups.back().name != "writers")
      continue;
    for (auto& [name, value] : plan.draw.system.groups.front().settings)
      if (name == "ttl") value = "1h";
    for (auto& group : plan.draw.system.groups)
      for (auto& [name, value] : group.settings)
        if (name == "on_write") value = "keep";
    const check::FuzzResult run = check::run_plan(plan);
    found += run.failure == Failure::too_old;
    if (found != 0) {
      EXPECT_EQ(run.reason.rfind("a read is older than ", 0), 0u) << run.reason;
    }
  }
  EXPECT_EQ(found, 1u);
}

}  // namespace
