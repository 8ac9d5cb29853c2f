// When an outcome became certain, and how a run ranks among others. Checked against known answers
// and a simple loop.
#include "labs/analysis/compare/bisect.h"

#include <atomic>

#include "labs/analysis/compare/parallel_for.h"
#include "labs/guide/condition.h"
#include "labs/guide/figures.h"
#include "tests/labs/analysis/compare/recipes.h"

namespace compare {
namespace {

guide::LabState facts_at_the_end(const replay::Recipe& recipe) {
  replay::RecipeRunner making(recipe);
  guide::LabState facts(making.world().nodes());
  making.world().add_listener(&facts);
  making.advance_to(recipe.end, [] { return false; });
  facts.advance_time(making.world().now());
  return facts;
}

// Election timeouts nearly coincide, so the number of terms is random.
replay::Recipe dice(std::uint64_t seed) {
  return recipe_for("raft-elections", seed, 2s, {},
                    {"raft.election_timeout=150ms..160ms", "raft.pre_vote=off"});
}
constexpr const char* kLate = "max(consensus_term) >= 4";

std::uint64_t a_late_seed() {
  const auto condition = guide::parse_condition_line(kLate, 0);
  for (std::uint64_t seed = 1; seed < 100; ++seed)
    if (guide::evaluate(condition, facts_at_the_end(dice(seed))).holds) return seed;
  ADD_FAILURE() << "no seed takes so long";
  return 1;
}

TEST(BisectResult, AnOutcomeIsCertainAfterItHappenedAndRandomBefore) {
  const auto recipe = dice(a_late_seed());
  const BisectResult result = bisect_run(recipe, {kLate, 20, 60, 2}, kNobody);
  ASSERT_EQ(result.fates.size(), 20u);
  ASSERT_TRUE(result.since);
  EXPECT_GT(*result.since, core::kStart);
  // Find when the term was reached in the recording. Every fork from then on has this outcome.
  core::Time reached = core::Time::max();
  const auto run = recorded(recipe);
  run->visit(0, run->size(), [&](const record::Event& e, core::BytesView) {
    if (e.kind == record::EventKind::metric && run->name(e.type) == "consensus_term" &&
        e.value >= 4)
      reached = std::min(reached, e.at);
  });
  std::size_t after = 0;
  for (const auto& fate : result.fates) {
    EXPECT_EQ(fate.seeds, 60u);
    if (fate.at < reached) continue;
    EXPECT_EQ(fate.bad, 60u) << core::text(fate.at.time_since_epoch());
    ++after;
  }
  EXPECT_GT(after, 3u);
  EXPECT_LE(*result.since, reached + 100ms);
  EXPECT_LT(result.fates.front().failure_rate(), kDecided) << "at the start it is open";
  for (const auto& fate : result.fates)
    if (fate.at >= *result.since) {
      EXPECT_GE(fate.failure_rate(), kDecided);
    }
}

TEST(BisectResult, AtTheStartItIsTheShareOfAllSeeds) {
  const auto condition = guide::parse_condition_line(kLate, 0);
  std::uint64_t late = 0;
  for (std::uint64_t seed = 1000; seed < 1300; ++seed)
    late += guide::evaluate(condition, facts_at_the_end(dice(seed))).holds ? 1 : 0;
  const BisectResult result = bisect_run(dice(a_late_seed()), {kLate, 1, 300, 2}, kNobody);
  // Two proportions of 300 runs each; the tolerance is three standard deviations of their
  // difference.
  const double p = (static_cast<double>(late) + static_cast<double>(result.fates[0].bad)) / 600;
  EXPECT_NEAR(result.fates[0].failure_rate(), static_cast<double>(late) / 300,
              3 * std::sqrt(p * (1 - p) * 2 / 300));
  EXPECT_GT(p, 0.02);
  EXPECT_LT(p, 0.98);
}

TEST(BisectResult, TheNumberOfJobsChangesNothing) {
  const auto recipe = dice(a_late_seed());
  const auto one = bisect_run(recipe, {kLate, 4, 10, 1}, kNobody),
             many = bisect_run(recipe, {kLate, 4, 10, 7}, kNobody);
  for (std::size_t i = 0; i < 4; ++i) EXPECT_EQ(one.fates[i].bad, many.fates[i].bad) << i;
}

TEST(BisectResult, AViolationByCommandsIsDecidedFromTheStart) {
  const BisectResult result = bisect_run(forgetful(), {"violation", 4, 5, 2}, kNobody);
  EXPECT_EQ(result.since, core::kStart);
  EXPECT_NE(format_bisect_result(result).find("from the start"), std::string::npos);
  EXPECT_LT(result.ended, at(4s)) << "it ends where the promise breaks";
  EXPECT_GT(result.ended, at(1200ms));
}

TEST(BisectResult, AnUnmetOrInvalidConditionIsRejected) {
  const auto why = [](const std::string& condition) {
    try {
      bisect_run(dice(1), {condition, 2, 2, 1}, kNobody);
    } catch (const BadBisectQuery& bad) {
      return std::string(bad.what());
    }
    return std::string("it was answered");
  };
  EXPECT_NE(why("violation").find("did not end"), std::string::npos);
  EXPECT_NE(why("max(consensus_term >= 4").find("not a valid lab condition"), std::string::npos);
  EXPECT_NE(why("count(leader) == 1 for 1s").find("cannot have a `for` duration"),
            std::string::npos);
}

TEST(Many, EachItemRunsOnceWithAnyNumberOfJobs) {
  for (const unsigned jobs : {1u, 3u, 16u}) {
    std::vector<std::atomic<int>> done(50);
    parallel_for(
        done.size(), jobs, [&](std::size_t which, const std::function<bool()>&) { ++done[which]; },
        kNobody);
    for (const auto& count : done) EXPECT_EQ(count, 1);
  }
  parallel_for(
      0, 2, [](std::size_t, const std::function<bool()>&) { FAIL(); }, kNobody);
}

TEST(Many, ExceptionsPropagateAndTheProgressCallbackCanStopIt) {
  EXPECT_THROW(parallel_for(
                   9, 3,
                   [](std::size_t which, const std::function<bool()>&) {
                     if (which == 4) throw std::runtime_error("four");
                   },
                   kNobody),
               std::runtime_error);
  struct Enough {};
  std::atomic<int> begun{0};
  EXPECT_THROW(parallel_for(
                   1'000'000, 2,
                   [&](std::size_t, const std::function<bool()>& stopped) {
                     ++begun;
                     while (!stopped()) std::this_thread::yield();
                   },
                   [](double) { throw Enough{}; }),
               Enough);
  EXPECT_LE(begun, 2);
}

}  // namespace
}  // namespace compare
