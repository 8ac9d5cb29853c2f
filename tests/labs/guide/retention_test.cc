// A run that keeps little, or is interrupted, still reports the truth.
#include <gtest/gtest.h>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/runner.h"
#include "tests/labs/guide/told.h"

namespace guide::retention_tests {
namespace {

TEST(Retention, PercentilesCoverTheWholeRunAndRecentOnesAreExact) {
  told::Told run;
  run.facts.limit_retention();
  for (int i = 1; i <= 50'000; ++i) run.metric(1, "client_latency_ms", i);
  EXPECT_NEAR(run.facts.percentile_skipping_first("client_latency_ms", 0.5, 0), 25'000, 100);
  EXPECT_EQ(run.facts.percentile("client_latency_ms", 0.5), 49'500);
}

TEST(Retention, OnlyAwaitedPhrasesAreRemembered) {
  told::Told run;
  run.facts.limit_retention({.phrases = {"elected", "deposed"}});
  run.note("was elected twice");
  EXPECT_TRUE(run.facts.log_contains("elected"));
  EXPECT_FALSE(run.facts.log_contains("deposed"));
  EXPECT_FALSE(run.facts.log_contains("twice"));
}

TEST(Interruption, EndsARunInTheMiddleOfASlice) {
  const Lab lab = catalog::load_lab("web-shop");
  world::SimulatedWorld world(lab.system, 1);
  LabState facts(world.nodes());
  world.add_listener(&facts);
  RunOptions options;
  options.until = options.slice = std::chrono::seconds(10);
  options.interrupted = [&] { return facts.events > 1000; };
  options.watch = [&](const LabState&) { return !options.interrupted(); };
  EXPECT_TRUE(run_lab(lab, world, facts, options).stopped);
  EXPECT_LT(facts.events, 2000u);
}

}  // namespace
}  // namespace guide::retention_tests
