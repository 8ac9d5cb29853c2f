// Every fuzz target: without a flaw no fault breaks it, and the fuzzer finds each of its flaws.
#include <gtest/gtest.h>

#include <algorithm>

#include "labs/engine/catalog/fuzz_targets.h"
#include "tests/labs/analysis/fuzz/known_flaws.h"
#include "tests/support/trials.h"

namespace fuzzing {
namespace {

using Failure = check::FuzzResult::Failure;

std::string as_test_name(std::string name) {
  std::ranges::replace(name, '-', '_');
  return name;
}

struct Expectation {
  std::uint64_t seeds = 40;  // In the system tier. The quick tier tries a tenth of them.
  // Answered operations per seed, on average. A system that serves nobody keeps every promise.
  std::uint64_t min_operations = 0;
  bool always_decided = false;               // The checkers can judge every history.
  std::vector<std::uint64_t> once_failed{};  // Seeds that have found a bug.
};

Expectation expectation_for(const std::string& target) {
  const std::map<std::string, Expectation> all{
      {"raft", {.seeds = 200, .min_operations = 20}},
      {"paxos", {.seeds = 200, .min_operations = 20}},
      // 922: the replicas were split between two views, and did not find each other.
      {"pbft", {.seeds = 20, .min_operations = 20, .once_failed = {922}}},
      // fuzz_test.cc tries more seeds, and checks each mode.
      {"single-leader",
       {.seeds = 20,
        .once_failed = {29, 48, 143, 198, 461, 495, 577, 729, 1098, 1253, 2600, 3185}}},
      {"shards", {.seeds = 150}},
      {"path", {.seeds = 100, .min_operations = 20}},
      {"cache", {.seeds = 150}},
      // 203: busy boards did not catch up after a long outage.
      {"board", {.seeds = 60, .min_operations = 10, .once_failed = {203}}},
      // 11, 35: a torn write kept only a part of what one step had changed.
      {"editor", {.seeds = 40, .min_operations = 10, .once_failed = {11, 35}}},
      {"ntp", {.seeds = 150}},
      {"membership", {.seeds = 100}},
      {"gossip", {.seeds = 60}},
      // 315: a holder without a lease trusted one, because its clock was far behind.
      {"coordination", {.once_failed = {315}}},
      {"election", {.seeds = 100}},
      {"tokens", {.seeds = 20}},
      {"encryption", {.seeds = 20}},
      {"local-reads", {.seeds = 30}},
      {"lease-election", {.seeds = 100}},
      // A leader that restarted within its epoch treated a lagging replica as in sync. 581: a
      // watermark stayed beyond the end of a damaged log. 774: an unclean election was forgotten
      // when its winner died before taking over.
      {"log", {.min_operations = 100, .once_failed = {160, 303, 336, 581, 774, 943}}},
      {"queue", {.seeds = 60, .min_operations = 100}},
      {"spanner", {.seeds = 20}},
      {"transactions", {.seeds = 60, .min_operations = 20, .always_decided = true}},
      // 720: a step that survived a torn write did not count as done.
      {"sagas", {.min_operations = 15, .once_failed = {720}}},
      {"replicated-transactions", {.seeds = 5, .min_operations = 10}},
      {"replicated-sagas", {.seeds = 5, .min_operations = 10}},
      {"replicated-indexes", {.seeds = 5, .min_operations = 10}}};
  return all.contains(target) ? all.at(target) : Expectation{};
}

struct FuzzTargets : testing::TestWithParam<std::size_t> {
  check::FuzzResult run_seed(std::uint64_t seed, bool twice) const {
    const check::FuzzPlan plan = check::make_plan(target, seed, {});
    const check::FuzzResult run = check::run_plan(plan);
    return twice ? check::check_determinism(plan, run) : run;
  }

  const check::FuzzTarget& target = catalog::fuzz_targets()[GetParam()];
  const Expectation expected = expectation_for(target.name);
};

TEST_P(FuzzTargets, WithoutFlawsEverySeedIsCleanAndOneInTenRunsTheSameTwice) {
  const std::uint64_t seeds =
      trials(std::max<std::uint64_t>(2, expected.seeds / 10), expected.seeds, 5000);
  std::uint64_t events = 0;
  std::uint64_t operations = 0;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const check::FuzzResult run = run_seed(seed, /*twice=*/seed % 10 == 1);
    ASSERT_EQ(run.failure, Failure::none) << "seed " << seed << ": " << run.reason;
    if (expected.always_decided) {
      EXPECT_EQ(run.undecided, "") << "seed " << seed;
    }
    events += run.events;
    operations += run.operations;
  }
  EXPECT_GT(events, seeds * 200);
  EXPECT_GE(operations, seeds * expected.min_operations) << "clients must have been served";
  for (const std::uint64_t seed : expected.once_failed) {
    const check::FuzzResult run = run_seed(seed, /*twice=*/tier() != Tier::quick);
    EXPECT_EQ(run.failure, Failure::none) << "seed " << seed << ": " << run.reason;
  }
}

TEST_P(FuzzTargets, EveryFlawIsFoundAtASeedThatIsCleanWithoutIt) {
  EXPECT_FALSE(target.flaws.empty());
  for (const std::string& flaw : target.flaws) {
    const KnownFlaw known = known_flaw(target.name, flaw);
    if (known.seed == 0) continue;
    const auto seed = revealing_seed(known);
    ASSERT_TRUE(seed) << "no seed finds " << flaw;
    EXPECT_EQ(run_seed(*seed, /*twice=*/false).failure, Failure::none)
        << "seed " << *seed << " also fails without " << flaw;
  }
}

INSTANTIATE_TEST_SUITE_P(, FuzzTargets,
                         testing::Range(std::size_t{0}, catalog::fuzz_targets().size()),
                         [](const auto& index) {
                           return as_test_name(catalog::fuzz_targets()[index.param].name);
                         });

}  // namespace
}  // namespace fuzzing
