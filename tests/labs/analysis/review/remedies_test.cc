// The review offers the fix that an engineer would choose, or else says which step to change.
#include "tests/labs/analysis/review/designs.h"

namespace review {
namespace {

testing::AssertionResult is_fixed_at_no_cost(const std::string& change, const Design& design) {
  const Report report = quick_review(design, /*tries_fixes=*/true);
  const std::optional<Fix>& fix = report.verdicts.back().fix;
  if (fix && fix->is_enough && fix->dollars < 10 && fix->changes.size() == 1 &&
      program::has(fix->changes[0], change))
    return testing::AssertionSuccess();
  return testing::AssertionFailure() << summary_of(report);
}

TEST(ReviewedFix, GivesEachNodeOfASubscriberAPartition) {
  EXPECT_TRUE(is_fixed_at_no_cost(
      "a partition",
      small_design("",
                   api("on.order = 'log.publish placed'") +
                       "{ name = 'log', kind = 'broker', count = 3 }, { name = 'mail', kind = "
                       "'service', count = 6, on.'log.placed' = 'wait 80ms', "
                       "settings.to.log.concurrency = 1 }",
                   {{"load", "45/s"}})));
}

TEST(ReviewedFix, SaysThatMoreSubscribersGetMorePartitions) {
  const Report report = quick_review(
      small_design("",
                   api("on.order = 'log.publish placed'") +
                       "{ name = 'log', kind = 'broker', count = 3 }, { name = 'mail', kind = "
                       "'service', count = 3, on.'log.placed' = 'work 80ms', "
                       "settings.workers = 1 }",
                   {{"load", "60/s"}}),
      /*tries_fixes=*/true);
  EXPECT_TRUE(program::has(summary_of(report), ", each with a partition")) << summary_of(report);
}

TEST(ReviewedFix, MovesAChattyServiceToItsStore) {
  EXPECT_TRUE(is_fixed_at_no_cost(
      "Move the callers of `db`",
      small_design("",
                   api("place = ['eu-west-1'], on.page = 'db.get a; db.get b; db.get c'") +
                       "{ name = 'db', kind = 'database', place = ['us-east-1'] }",
                   {{"load", "20/s"}, {"latency", "p99 < 150ms"}, {"users", "Ireland"}})));
}

TEST(ReviewedFix, AddsAWorkerBesideATimer) {
  EXPECT_TRUE(is_fixed_at_no_cost(
      "2 workers",
      small_design("",
                   api("settings.workers = 1, on.view = 'work 2ms', on.every-60s = 'work 900ms'"),
                   {{"latency", "p99 < 200ms"}})));
}

TEST(NamedCause, OfADoubleChargeIsTheRetryAndNoFault) {
  const Report report = quick_review(
      small_design(
          "",
          api("on.pay = 'psp.charge', settings.to.psp = { timeout = '200ms', retry.attempts = 3 "
              "}") +
              "{ name = 'psp', kind = 'service', settings.workers = 50, on.charge = 'wait "
              "lognormal(50ms,0.5); db.add charged:{key} 1' }, { name = 'db', kind = 'database' }",
          {{"rules", "each pay adds 1 to charged:{key}"}}),
      /*tries_fixes=*/true);
  const std::string& sentence = report.verdicts.back().sentence;
  EXPECT_TRUE(program::has(sentence, "It took no fault")) << sentence;
  EXPECT_TRUE(program::has(sentence, "`{id}` in the same transaction")) << sentence;
  EXPECT_FALSE(program::has(sentence, "no fix to offer")) << sentence;
}

}  // namespace
}  // namespace review
