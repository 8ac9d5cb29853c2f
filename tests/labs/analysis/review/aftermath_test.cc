#include "labs/analysis/review/incidents/coincidences.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/trials/rare_harm.h"
#include "tests/labs/analysis/review/designs.h"

namespace review {
namespace {

using namespace std::chrono_literals;

// The doubt that a week of bursts raises, if that command comes between the steady state and the bursts.
std::string doubt_after(const std::string& command, const std::string& breakers) {
  const Design design = small_design(
      "request = { print = 1, view = 1 }",
      "{ name = 'api', kind = 'service', count = 1, on.print = 'pdf.render', on.view = "
      "'pages.render', settings = { to.pdf = { " +
          breakers +
          " } } }, { name = 'pdf', kind = 'service', count = 1, settings.workers = 1, on.render = "
          "'work 20ms' }, { name = 'pages', kind = 'service', count = 1, on.render = 'work 1ms' }",
      {{"load", "20/s"}});
  Runner runner{.go_on = [] { return true; }};
  Experiment experiment(runner, design, design.requirements.load);
  warm_up(experiment, design);
  const LoadResult steady = measure_window(experiment, design, 120s);
  EXPECT_TRUE(steady.point.holds);
  EXPECT_TRUE(experiment.give(command));
  return gap_after_bursts(experiment, design, steady, kWeek).sentence;
}

const char kShortOutage[] = "flap api | pages every 2s for 60s";
const char kTouchyBreaker[] =
    "breakers = 'all', breaker = { slow_call = '70ms', slow_rate = 50, window_calls = 10, "
    "minimum_calls = 10, open_for = '30m' }";

TEST(Bursts, RaiseNoDoubtIfTheSystemRecovers) { EXPECT_EQ(doubt_after("mark calm", ""), ""); }

TEST(Bursts, AreBlamedForABreakerThatStaysOpen) {
  EXPECT_TRUE(program::has(doubt_after("mark calm", kTouchyBreaker), "chance may bring"));
}

TEST(Bursts, AreNotBlamedForAnOutageThatEndsByItself) {
  EXPECT_EQ(doubt_after(kShortOutage, ""), "");
}

TEST(Bursts, AreNotHiddenByAnOutageThatEndsByItself) {
  EXPECT_TRUE(program::has(doubt_after(kShortOutage, kTouchyBreaker), "chance may bring"));
}

TEST(Bursts, CannotBeJudgedInASystemThatStaysWorseByItself) {
  EXPECT_TRUE(program::has(doubt_after("crash pages", ""), "without any burst"));
}

// An edit of the theme changes the key of every cached page, once a subscriber has waited that long.
std::string doubt_about_edits(const std::string& wait, const std::string& key) {
  const Design design = small_design(
      "request = { view = 400000, edit = 1 }, keys = { count = 5000, skew = 0 }",
      "{ name = 'api', kind = 'service', count = 1, on.edit = 'q.publish edits', on.view = "
      "['db.get theme', 'render.page {key}:{result} via redis'] }, { name = 'q', kind = 'queue', "
      "count = 1, settings.visibility_timeout = '1h' }, { name = 'approver', kind = 'service', "
      "count = 1, on.'q.edits' = ['wait " +
          wait + "', 'db.put " + key +
          " {id}'] }, { name = 'render', kind = 'service', count = 1, settings.workers = 200, "
          "on.page = ['wait 100ms', 'db.get k0'] }, { name = 'redis', kind = 'cache', count = 1, "
          "settings = { entries = 20000, ttl = '24h' } }, { name = 'db', kind = 'database', count "
          "= 1, preload = 10 }",
      {{"load", "400/s"}, {"latency", "p99 of view < 50 ms"}});
  Runner runner{.go_on = [] { return true; }};
  Experiment experiment(runner, design, design.requirements.load);
  experiment.start_users();
  experiment.run_for(80s);
  LoadResult steady = measure_window(experiment, design, 10s);
  EXPECT_TRUE(is_good(steady.point, design));
  steady.settled = std::make_shared<Experiment>(experiment);
  double dollars = 0;
  return gap_in_rare_requests(design, steady, 10s, dollars).sentence;
}

TEST(RareRequest, IsBlamedForACacheThatMustFillAgain) {
  EXPECT_TRUE(program::has(doubt_about_edits("1s", "theme"), "after each `edit` request"));
}

TEST(RareRequest, IsBlamedEvenIfItsMessagesOutlastTheFullLoad) {
  EXPECT_TRUE(program::has(doubt_about_edits("10m", "theme"), "after each `edit` request"));
  EXPECT_EQ(doubt_about_edits("10m", "draft"), "");
}

}  // namespace
}  // namespace review
