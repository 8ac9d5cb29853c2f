// A missed requirement names the place where the time has gone, and not the caller that waits for it.
#include <regex>

#include "labs/analysis/review/diagnosis.h"
#include "labs/analysis/review/incidents/faults.h"
#include "labs/analysis/review/trials/knee.h"
#include "labs/analysis/review/wording.h"
#include "labs/output/review/tables.h"
#include "tests/labs/analysis/review/designs.h"

namespace review {
namespace {

std::string service(const std::string& name, const std::string& more) {
  return "{ name = '" + name + "', kind = 'service', " + more + " }, ";
}

TEST(NamedCause, IsTheCalleeOfARareEndpoint) {
  EXPECT_TRUE(ends_as(Status::missed, "wait for `pdf`",
                      small_design("request = { view = 1000, export = 1 }",
                                   api("on.view = 'work 5ms', on.export = 'pdf.make'") +
                                       service("pdf", "on.make = 'wait 600ms'"),
                                   {{"latency", "p99 < 200ms"}})));
}

TEST(NamedCause, LiesBehindTheUsersWhoAreHarmed) {
  const std::string shop =
      "{ kind = 'users', to = ['shop'], settings.rate = 196 }, "
      "{ name = 'staff', kind = 'users', to = ['admin'], settings = { rate = 4, request.search = 1 "
      "} }, " +
      service("shop", "on.search = 'work 2ms'");
  EXPECT_TRUE(
      ends_as(Status::missed, "wait for `admin`",
              design_of("group = [" + shop + service("admin", "on.search = 'wait 150ms'") + "]",
                        {{"load", "200/s"}, {"latency", "p99 of search < 100 ms"}})));
}

TEST(NamedCause, IsTheLinkBetweenTwoRegions) {
  EXPECT_TRUE(
      ends_as(Status::missed, "between `api` in Ireland and `db` in Virginia",
              small_design("",
                           api("place = ['eu-west-1'], settings.workers = 50, on.page = 'db.get a; "
                               "db.get b; db.get c'") +
                               "{ name = 'db', kind = 'raft', count = 3, place = ['us-east-1'] }",
                           {{"load", "20/s"}, {"latency", "p99 < 150ms"}, {"users", "Ireland"}})));
}

TEST(NamedCause, IsWhatBusyWorkersWaitFor) {
  const std::string bank = service("bank", "settings.workers = 200, on.charge = 'wait 300ms'");
  EXPECT_TRUE(ends_as(Status::missed, "workers wait for `bank`",
                      small_design("", api("on.pay = 'bank.charge; work 1ms'") + bank, {})));
  EXPECT_TRUE(ends_as(Status::missed, "workers wait for a lock at `locks`",
                      small_design("",
                                   api("on.pay = 'locks.acquire all; wait 30ms; db.put'") +
                                       "{ name = 'db', kind = 'database' }, " +
                                       "{ name = 'locks', kind = 'coordination' }",
                                   {{"load", "50/s"}})));
  const Report busy =
      quick_review(small_design("", api("on.pay = 'wait 200ms; bank.charge'") + bank, {}));
  EXPECT_TRUE(program::has(summary_of(busy), "all workers of `api`")) << summary_of(busy);
  EXPECT_FALSE(program::has(summary_of(busy), "wait for")) << summary_of(busy);
}

TEST(NamedCause, DecidesWhetherHeldWorkersGetCompanyOrTheirCalleeGetsRoom) {
  const std::string bank = service("bank", "settings.workers = 200, on.charge = 'wait 300ms'");
  const std::string idle = summary_of(quick_review(
      small_design("", api("on.pay = 'bank.charge; work 1ms'") + bank, {}), /*tries_fixes=*/true));
  EXPECT_TRUE(idle.contains("Fix: Give each node of `api`")) << idle;
  const std::string slow_disk =
      "{ name = 'api', kind = 'service', settings.workers = 1, on.view = 'db.get; work 1ms' }, "
      "{ name = 'db', kind = 'database', data = '800GB', machine.page_read = '10ms' }";
  EXPECT_TRUE(ends_as(Status::missed, "wait for `db`, which keeps its disk",
                      small_design("keys.count = 100000", slow_disk, {})));
}

TEST(NamedCause, IsAFullPoolAndNotTheIdleCalleeBehindIt) {
  const std::string groups =
      api("settings.workers = 200, on.view = 'rates.quote', settings.to.rates = { use_bulkhead = "
          "true, "
          "bulkhead = { calls = 2, wait = '1s' } }") +
      service("rates", "settings.workers = 200, on.quote = 'wait exponential(20ms)'");
  EXPECT_TRUE(ends_as(Status::missed, "waiting for a bulkhead slot at `api`",
                      small_design("", groups, {{"load", "160/s"}, {"latency", "p99 < 120ms"}})));
  EXPECT_TRUE(ends_as(Status::missed, "from `api` to `rates` wait for a bulkhead slot",
                      small_design("", groups, {{"load", "220/s"}})));
  EXPECT_TRUE(ends_as(Status::met, "wait for a bulkhead slot",
                      small_design("", groups, {{"load", "160/s"}})));
  // A bulkhead is there for a reason, so the fix keeps it.
  const std::string fixed =
      summary_of(quick_review(small_design("", groups, {{"load", "220/s"}}), /*tries_fixes=*/true));
  EXPECT_TRUE(program::has(fixed, "the fix sets `to.rates.bulkhead.calls=4`.")) << fixed;
}

TEST(NamedCause, IsAShortWaitForASessionIfTheRestWouldBeFastEnough) {
  const Report report =
      quick_review(small_design("",
                                api("place = ['eu-west-1'], on.page = 'db.get a; db.get b; db.get "
                                    "c', settings.to.db.max_sessions = 12") +
                                    "{ name = 'db', kind = 'database', place = ['us-east-1'] }",
                                {{"latency", "p99 < 280ms"}, {"users", "Ireland"}}),
                   /*tries_fixes=*/true);
  EXPECT_TRUE(program::has(summary_of(report), "waiting for a free session at `api`"))
      << summary_of(report);
  EXPECT_TRUE(program::has(summary_of(report), "Fix: Let more calls to `db` run at a time"))
      << summary_of(report);
}

TEST(NamedCause, IsOneHotShardAndNotItsGroup) {
  EXPECT_TRUE(ends_as(Status::missed, "of one node of `index`",
                      small_design("keys = { count = 1000, skew = 1.4 }",
                                   api("settings.workers = 100, on.view = 'index.find-one {key}'") +
                                       service("index",
                                               "shards = 4, count = 1, settings.workers = 1, "
                                               "on.find-one = 'work exponential(5ms)'"),
                                   {{"load", "220/s"}, {"latency", "p99 < 60ms"}})));
}

TEST(NamedCause, IsAHotRowAndNotTheDiskOfItsCommits) {
  const auto design = [](const std::string& key, const std::string& users) {
    return small_design(users,
                        api("on.buy = 'db.txn get " + key + " add " + key + " -1'") +
                            "{ name = 'db', kind = 'database', count = 1, machine.sync = '5ms' }",
                        {{"load", "60/s"}, {"latency", "p99 < 25 ms"}});
  };
  EXPECT_TRUE(ends_as(Status::missed, "the same key `stock` in each", design("stock", "")));
  EXPECT_TRUE(ends_as(Status::missed, "the same key `stock:k0` in",
                      design("stock:{key}", "keys = { count = 10, skew = 3 }")));
}

TEST(NamedCause, IsThePoolEvenIfEveryCallTimesOutInIt) {
  const auto summary = [](const std::string& sync) {
    return summary_of(quick_review(small_design(
        "",
        "{ name = 'api', kind = 'service', count = 1, on.save = 'db.put', settings = { workers = "
        "200, to.db.max_sessions = 2 } }, { name = 'db', kind = 'raft', count = 3, machine.sync = "
        "'" +
            sync + "' }",
        {{"load", "1,500/s"}})));
  };
  EXPECT_TRUE(program::has(summary("4ms"), "wait for a free session"));
  EXPECT_FALSE(summary("900ms").contains("wait for a free session"));
}

// The third party times out too, but only because the wait for the lock has left it no time.
TEST(NamedCause, IsTheLockOfAHotKeyAndNotTheCallThatItDelays) {
  const auto design = [](const Entries& requirements) {
    return small_design("keys = { count = 1000, skew = 0, hot = 'k1', hot_share = 0.3 }",
                        api("settings.workers = 100, on.pay = 'locks.acquire {key}; bank.charge'") +
                            service("bank", "settings.workers = 200, on.charge = 'wait 100ms'") +
                            "{ name = 'locks', kind = 'coordination', count = 3 }",
                        requirements);
  };
  for (const Entries& requirements :
       {Entries{{"load", "40/s"}}, Entries{{"load", "20/s"}, {"latency", "p99 < 300ms"}}}) {
    const std::string summary = summary_of(quick_review(design(requirements)));
    EXPECT_TRUE(program::has(summary, "wait for a lock at `locks`"));
    EXPECT_TRUE(program::has(summary, "for the key `k001`"));
  }
}

TEST(NamedCause, IsTheWorkersIfQuickRequestsWaitBehindSlowOnes) {
  const std::string groups =
      "{ name = 'api', kind = 'service', count = 1, settings.workers = 4, on.view = 'work 2ms', "
      "on.report = 'wait 500ms' }";
  EXPECT_TRUE(
      ends_as(Status::missed, "all workers of `api` are busy",
              small_design("request = { view = 19, report = 1 }", groups, {{"load", "110/s"}})));
}

TEST(NamedCause, OfABacklogDoesNotHideASaturatedGroup) {
  LoadResult load;
  load.system = small_design("",
                             api("on.order = 'log.publish placed'") +
                                 service("mail", "on.'log.placed' = 'work 1ms'") +
                                 "{ name = 'log', kind = 'broker' }",
                             {})
                    .system;
  load.outcome.until = core::kStart + std::chrono::seconds(1);
  load.queue = {.direction = QueueTrend::Direction::growing,
                .subscription = outcome::Subscription{.broker = "log",
                                                      .topic = "placed",
                                                      .subscriber = "mail",
                                                      .published = 9,
                                                      .processed = 5}};
  load.busiest = {.group = "api", .resource = core::Resource::cpu, .utilization = 1};
  EXPECT_TRUE(program::has(diagnose_overload(load).weakness.sentence, "CPU of `api` is saturated"));
}

TEST(NamedCause, IsNoQueueIfTheWorkItselfIsTooSlow) {
  const std::string groups =
      api("on.pay = 'bank.charge'") +
      service("bank", "settings.workers = 9, on.charge = 'wait exponential(180ms)'");
  EXPECT_TRUE(ends_as(Status::missed, "The slowest requests wait for `bank`",
                      small_design("", groups, {{"load", "40/s"}, {"latency", "p99 < 500ms"}})));
}

TEST(LoadTable, GivesTheShareOfAPoolThatIsInUse) {
  const auto pool_at = [](double rate) {
    const Design design = small_design(
        "",
        "{ name = 'api', kind = 'service', count = 1, on.view = 'rates.quote', settings.to.rates = "
        "{ use_bulkhead = true, bulkhead = { by = 'pool', workers = 4, queue = 20 } } }, " +
            service("rates", "settings.workers = 200, on.quote = 'wait 80ms'"),
        {});
    Runner runner{.go_on = [] { return true; }};
    return measure_briefly(runner, design, rate).pool;
  };
  EXPECT_NEAR(pool_at(40).utilization, 40 * 0.081 / 4, 0.04);
  // Most of these calls are turned away at once.
  EXPECT_GT(pool_at(400).held_share, 0.95);
}

// The few requests that get the lock have no time left for the store.
TEST(NamedCause, IsTheLockAndNotTheStoreBehindItIfNeitherAnswers) {
  const Design design = small_design(
      "",
      api("settings.workers = 100, on.book = 'locks.acquire all; wait 10ms; db.put'") +
          "{ name = 'locks', kind = 'coordination', count = 3 }, { name = 'db', kind = "
          "'database' }",
      {{"load", "45/s"}});
  Runner runner{.go_on = [] { return true; }};
  const Baseline baseline(runner, design, measure_required_load(runner, design, 45));
  const std::string cause = diagnose_overload(try_spike(baseline).during).weakness.sentence;
  EXPECT_TRUE(cause.contains("a lock at `locks`")) << cause;
}

TEST(NamedCause, GivesWorkersThatOnlyWaitNoMoreCores) {
  const Report report = quick_review(
      small_design("",
                   "{ name = 'api', kind = 'service', count = 1, on.pay = 'work 1ms; bank.charge', "
                   "settings = { workers = 10, hold_workers = true } }, " +
                       service("bank", "settings.workers = 500, on.charge = 'wait 50ms'"),
                   {{"load", "175/s"}, {"latency", "p99 < 90 ms"}}),
      /*tries_fixes=*/true);
  ASSERT_TRUE(report.verdicts.back().fix) << summary_of(report);
  EXPECT_TRUE(report.verdicts.back().fix->is_enough) << summary_of(report);
  EXPECT_LT(report.verdicts.back().fix->dollars, 1) << summary_of(report);
}

TEST(NamedCause, IsAHotKeyOnlyIfThatExplainsTheHotNode) {
  const auto design = [](const std::string& key, const std::string& users, Entries requirements) {
    return small_design(users,
                        api("settings.workers = 100, on.view = 'index.find-one " + key + "'") +
                            service("index",
                                    "shards = 4, count = 1, settings.workers = 1, "
                                    "on.find-one = 'work exponential(5ms)'"),
                        requirements);
  };
  const std::string skewed = "keys = { count = 1000, skew = 1.4 }";
  for (const Entries& requirements :
       {Entries{{"load", "500/s"}}, Entries{{"load", "220/s"}, {"latency", "p99 < 60ms"}}})
    EXPECT_TRUE(ends_as(Status::missed, "% of the requests are for the key `k000`",
                        design("{key}", skewed, requirements)));
  const std::string summary = summary_of(
      quick_review(design("all", "keys = { count = 1000, skew = 0 }", {{"load", "500/s"}})));
  EXPECT_TRUE(summary.contains("one node of `index`") && summary.contains("for the key `all`") &&
              !summary.contains("of the requests are for the key"))
      << summary;
}

// In M/M/10 at 90 %, the requests at the 99th percentile have spent 52 % of their time in the queue.
TEST(NamedCause, IsTheMeanOfManySlowRequests) {
  for (const char* seed : {"1", "2"}) {
    const std::string summary = summary_of(quick_review(small_design(
        "", service("api", "settings.workers = 10, on.pay = 'wait exponential(100ms)'"),
        {{"load", "90/s"}, {"latency", "p99 < 450ms"}}, {{"seed", seed}})));
    std::smatch share;
    ASSERT_TRUE(std::regex_search(summary, share,
                                  std::regex(R"((\d+) % (of their time )?in the queue of `api`)")))
        << summary;
    EXPECT_NEAR(std::stod(share[1]), 52, 25) << summary;
    EXPECT_TRUE(program::has(summary, "queue for the workers of `api`")) << summary;
  }
}

TEST(BusiestGroup, IsAStoreWhoseDiskIsAlmostIdle) {
  EXPECT_TRUE(ends_as(Status::met, "with `db`",
                      small_design("",
                                   api("settings.workers = 100, on.view = 'work 1ms; db.get'") +
                                       "{ name = 'db', kind = 'database', count = 1, data = "
                                       "'800GB', machine.page_read = '10ms' }",
                                   {{"load", "7/s"}})));
}

TEST(NamedCause, IsASlowDiskEvenBehindABusyCaller) {
  for (const char* const load : {"100/s", "230/s"})
    EXPECT_TRUE(ends_as(Status::missed, "queue for the disk of `db`",
                        small_design("keys.count = 1000",
                                     "{ name = 'api', kind = 'service', count = 1, "
                                     "settings.workers = 1, on.save = 'work 3ms; db.put' }, "
                                     "{ name = 'db', kind = 'database', machine.sync = '25ms' }",
                                     {{"load", load}, {"latency", "p99 < 20 ms"}})))
        << load;
}

TEST(NamedCause, IsALockThatIsNearlyAlwaysTaken) {
  EXPECT_TRUE(ends_as(
      Status::missed, "wait for a lock at `locks`. Hold that lock for fewer steps",
      small_design("to.api.timeout = '300ms'",
                   "{ name = 'api', kind = 'service', count = 3, settings.workers = 50, on.book = "
                   "'locks.acquire all; wait 15ms; db.put' }, "
                   "{ name = 'db', kind = 'database' }, { name = 'locks', kind = 'coordination' }",
                   {{"load", "53/s"}})));
}

TEST(NamedCause, IsTheTimeoutOfAnOptionalCall) {
  const Report report = quick_review(
      small_design(
          "", api("on.view = 'ads.top or none'") + service("ads", "count = 1, on.top = 'work 2ms'"),
          {{"survive", "one node"}}),
      true);
  const Verdict& survival = report.verdicts.back();
  EXPECT_TRUE(program::has(survival.sentence, "`timeout`")) << summary_of(report);
  EXPECT_TRUE(survival.fix.value().is_enough) << summary_of(report);
  EXPECT_LT(survival.fix->dollars, 1);
}

TEST(NamedCause, IsTheDistanceToAStore) {
  EXPECT_TRUE(ends_as(Status::missed, "a round trip from Frankfurt to Virginia",
                      small_design("",
                                   api("place = ['eu-central-1'], settings.workers = 4, on.view = "
                                       "'db.get a; db.get b; db.get c; work 1ms'") +
                                       "{ name = 'db', kind = 'database', place = ['us-east-1'] }",
                                   {})));
}

TEST(NamedCause, IsTheDistanceOfAFewUsers) {
  EXPECT_TRUE(ends_as(
      Status::missed, "Sydney",
      design_of(
          "group = [{ name = 'us', kind = 'users', to = ['api'], place = ['us-east-1'], "
          "settings.rate = 199.5 }, "
          "{ name = 'au', kind = 'users', to = ['api'], place = ['ap-southeast-2'], settings.rate "
          "= 0.5 }, " +
              api("place = ['us-east-1'], on.view = 'work 1ms'") + "]",
          {{"load", "200/s"}, {"latency", "p99 < 100ms"}, {"users", "Virginia and Sydney"}})));
}

TEST(NamedCause, IsATimerThatHoldsTheWorkersAndNotATimeout) {
  const Report report = quick_review(small_design(
      "", api("settings.workers = 1, on.view = 'work 2ms', on.every-60s = 'work 3s'"), {}));
  EXPECT_TRUE(program::has(summary_of(report), "`api.on.every-60s`")) << summary_of(report);
  EXPECT_FALSE(program::has(summary_of(report), "`timeout`")) << summary_of(report);
}

TEST(NamedCause, SaysWhatShareOfAllRequestsARareJobFails) {
  EXPECT_TRUE(ends_as(
      Status::missed, "In the long run, it is at least",
      small_design("", api("settings.workers = 1, on.view = 'work 2ms', on.every-1h = 'work 60s'"),
                   {})));
}

TEST(NamedCause, IsAlsoTheOverloadIfTheDataDoesNotFit) {
  const Report report = quick_review(
      small_design("", api("on.view = 'work 200ms; db.get'") + "{ name = 'db', kind = 'database' }",
                   {{"data", "900 TB"}}));
  EXPECT_EQ(report.verdicts.back().figure, "the data does not fit");
  EXPECT_TRUE(program::has(summary_of(report), "of `api`")) << summary_of(report);
}

TEST(BusiestGroup, IsNamedBesideALockThatIsMostlyTaken) {
  EXPECT_TRUE(ends_as(Status::met, "for a lock at `locks`",
                      small_design("",
                                   api("on.pay = 'locks.acquire all; wait 10ms; db.put'") +
                                       "{ name = 'db', kind = 'database' }, " +
                                       "{ name = 'locks', kind = 'coordination' }",
                                   {{"load", "40/s"}})));
}

TEST(LoadTable, NamesTheLockOrThePoolThatGivesWayWhileEveryNodeHasRoom) {
  const auto full_queue = [](const std::string& groups) {
    const LoadTest test = run_load_test(small_design("", groups, {{"load", "20/s"}}));
    EXPECT_EQ(std::ranges::find(test.curve, test.knee, &LoadPoint::rate)->queue, test.full_queue);
    return test.full_queue;
  };
  EXPECT_EQ(full_queue(api("settings.workers = 500, on.pay = 'locks.acquire all; wait 20ms'") +
                       "{ name = 'locks', kind = 'coordination' }"),
            "lock at `locks`");
  EXPECT_EQ(full_queue(api("settings.workers = 500, on.view = 'rates.quote', settings.to.rates = { "
                           "use_bulkhead = true, bulkhead = { calls = 1, wait = '1s' } }") +
                       service("rates", "settings.workers = 200, on.quote = 'wait 40ms'")),
            "pool for `rates`");
}

// Its disk would be 75 % busy. But the library repeats each call that has waited for 200 ms.
TEST(NamedCause, IsAStormOfRetriesIfTheyAreWhatFillsADisk) {
  const std::string summary = summary_of(quick_review(
      small_design("",
                   api("settings.workers = 200, on.view = 'db.get'") +
                       "{ name = 'db', kind = 'replica', count = 1, machine.page_read = '10ms' }",
                   {{"load", "85/s"}, {"data", "500 GB"}}),
      /*tries_fixes=*/true));
  EXPECT_TRUE(program::has(summary, "The client library of `db` repeats slow calls")) << summary;
  EXPECT_TRUE(program::has(summary, "Fix: Wait longer for `db` before a call is repeated. Holds"))
      << summary;
}

TEST(NamedCause, IsNoRetryIfNothingRetries) {
  EXPECT_TRUE(ends_as(Status::not_measured, "whose callers have given up",
                      small_design("",
                                   "{ name = 'api', kind = 'service', machine.size = 'small', "
                                   "settings.workers = 200, on.render = 'work exponential(19ms)' }",
                                   {{"load", "93/s"}}, {{"soak_events", "0.2"}})));
}

TEST(NamedCause, IsTheQueueInWhichRequestsTimeOut) {
  EXPECT_TRUE(ends_as(Status::missed, "all workers of `api` are busy",
                      small_design("request = { browse = 9, report = 1 }",
                                   "{ name = 'api', kind = 'service', settings.workers = 4, "
                                   "on.browse = 'work 2ms', on.report = 'work 300ms' }",
                                   {{"load", "106/s"}})));
}

TEST(NamedCause, IsABusyNetworkCardAndNotTheDistance) {
  EXPECT_TRUE(ends_as(Status::missed, "queue for the network card of `api`",
                      small_design("value_bytes = '250kB', to.api.attempt_timeout = '1s'",
                                   "{ name = 'api', kind = 'replica', count = 1, "
                                   "machine.network_bandwidth = '12.5MB' }",
                                   {{"load", "40/s, 0 % writes"}, {"latency", "p99 < 100 ms"}})));
}

// It can serve at most a sixth of them, and the others wait ten seconds before they fail.
TEST(TenfoldLoad, LastsUntilTheUsersGiveUp) {
  const Report report = run_review(
      small_design(
          "deadline = '10s', to.api.timeout = '10s'",
          "{ name = 'api', kind = 'service', settings.workers = 10, on.pay = 'wait 100ms' }",
          {{"load", "60/s"}}),
      {});
  EXPECT_TRUE(std::regex_search(report.load.tenfold, std::regex("and (8[1-9]|9.|100) % of")))
      << report.load.tenfold;
}

TEST(Budget, IsNotMissedForTheRetriesOfAnOverloadedSystem) {
  EXPECT_TRUE(ends_as(Status::not_measured, "Make it hold the load first",
                      small_design("value_bytes = '250kB'",
                                   "{ name = 'api', kind = 'replica', count = 1, "
                                   "machine.network_bandwidth = '12.5MB' }",
                                   {{"load", "55/s, 0 % writes"}, {"budget", "$5000"}})));
}

TEST(LoadTable, GivesTheMarginOfATailThatHasNotSettled) {
  const Design design = small_design(
      "deadline = '20s', to.api.timeout = '20s'",
      "{ name = 'api', kind = 'service', count = 1, on.view = 'work exponential(10ms)', "
      "settings = { workers = 1, time = '0ms' } }",
      {});
  Runner runner{.go_on = [] { return true; }};
  for (const LoadPoint& point : measure_curve(runner, design, {93, 95})) {
    const double expected_ms = 1000 * std::log(100) / (100 - point.rate);
    EXPECT_NEAR(point.tail_ms, expected_ms, point.tail_error * point.tail_ms) << point.rate;
    EXPECT_LT(point.tail_error, 1) << point.rate;
  }
}

TEST(LongRun, MustGetThroughTheUsersListOfKeys) {
  std::string keys;
  for (int i = 0; i < 10'000; ++i) keys += "a ";
  EXPECT_TRUE(ends_as(
      Status::not_measured, "the end of `users.keys.trace`",
      small_design("keys.trace = '" + keys + "'", api("on.view = 'work 1ms'"), {{"load", "1/s"}})));
}

TEST(Heading, SaysWhatRunsOut) {
  const auto heading = [](const std::string& name) {
    return quick_review(design_in(name)).verdicts.front().figure;
  };
  EXPECT_EQ(heading("counter-starts-high"), "a limit is used up");
  EXPECT_EQ(heading("cursor-falls-behind"), "a timer falls behind");
}

TEST(Heading, OfLatencySaysThatRequestsFail) {
  const Report report = quick_review(small_design(
      "", api("on.view = 'work 1ms', settings.errors = 0.2"), {{"latency", "p99 < 1s"}}));
  EXPECT_EQ(report.verdicts.back().figure, "requests fail") << summary_of(report);
}

TEST(Fix, SaysThatMoreNodesSplitTheMemoryOfAService) {
  const std::string summary = summary_of(quick_review(
      small_design("",
                   "{ name = 'api', kind = 'service', settings = { workers = 1, time = '10ms' } }",
                   {{"load", "120/s"}}),
      /*tries_fixes=*/true));
  EXPECT_TRUE(program::has(summary, "Each node of `api` then has a memory of its own")) << summary;
}

// A burst seldom begins and ends with the second in which most requests fail.
TEST(NamedCause, IsWhatWasFullForMostOfTheWorstSecond) {
  Runner runner{.go_on = [] { return true; }};
  const Design design = small_design(
      "deadline = '600ms'",
      service("api", "count = 1, settings.workers = 1, on.view = 'work exponential(100ms)'"), {});
  LoadResult load = measure_briefly(runner, design, 6);
  load.busiest_in_outage.utilization = 0.93;
  EXPECT_EQ(diagnose_overload(load).weakness.group, "api");
}

TEST(NamedCause, IncludesAChanceThatTheSearchHasRaised) {
  EXPECT_TRUE(
      ends_as(Status::missed, "a higher `ledger.poison`", design_in("poison-blocks-a-ledger")));
}

TEST(NamedCause, IsNotWorkThatAStorePutsOffOnPurpose) {
  const Report report = quick_review(small_design(
      "",
      api("on.save = 'db.put'") +
          "{ name = 'db', kind = 'multi-leader', count = 3, settings.sync_every = '2m' }",
      {}));
  EXPECT_EQ(report.verdicts.back().status, Status::met) << summary_of(report);
}

TEST(NamedCause, IsTheNetworkCardThatLargeValuesPass) {
  const auto uploads_at = [](const std::string& load) {
    return small_design(
        "value_bytes = '1MB'",
        service("api", "count = 1, machine.network_bandwidth = '25MB', on.save = 'db.put'") +
            "{ name = 'db', kind = 'database', count = 1 }",
        {{"load", load}, {"latency", "p99 < 60 ms"}});
  };
  EXPECT_TRUE(ends_as(Status::missed, "pass the network card of `api`.", uploads_at("4/s")));
  EXPECT_TRUE(ends_as(Status::missed, "library of `db` repeats slow calls", uploads_at("12/s")));
}

TEST(NamedCause, IsNotABusyGroupThatThoseRequestsNeverReach) {
  const std::string groups =
      api("settings.workers = 100, on.view = 'index.find', on.pay = 'bank.charge'") +
      service("index", "count = 1, settings.workers = 1, on.find = 'work 8500us'") +
      service("bank", "on.charge = 'wait 1500ms'");
  EXPECT_TRUE(ends_as(Status::missed, "One step takes 1.5 s",
                      small_design("request = { view = 49, pay = 1 }", groups, {})));
  const Report report = quick_review(
      small_design("",
                   api("settings.workers = 100, on.view = 'wait 400ms'") +
                       service("batch", "count = 1, machine.cores = 1, on.every-1s = 'work 990ms'"),
                   {{"load", "20/s"}, {"latency", "p99 < 100 ms"}}));
  EXPECT_TRUE(program::has(report.verdicts.back().sentence, "of their time at `api`"))
      << summary_of(report);
}

TEST(NamedCause, IsAKeyThatAHandlerSpellsOut) {
  EXPECT_TRUE(
      ends_as(Status::missed, "100 % of its calls are for the key `top`",
              small_design(
                  "",
                  api("on.view = 'index.find top'") +
                      service("index",
                              "shards = 4, count = 1, settings.workers = 1, on.find = 'work 15ms'"),
                  {})));
}

TEST(FaultTable, HasOneRowForAllPairsOfGroups) {
  const Report report = quick_review(
      small_design("",
                   api("on.view = 'a.call; b.call'") +
                       "{ name = 'a', kind = 'service', count = 2, on.call = 'work 1ms' }, "
                       "{ name = 'b', kind = 'service', count = 2, on.call = 'work 1ms' }",
                   {{"load", "10/s"}, {"survive", "two nodes"}}));
  const auto is_pair = [](const FaultResult& cell) { return program::has(cell.target, " and "); };
  EXPECT_EQ(std::ranges::count_if(report.faults, is_pair), 1) << summary_of(report);
}

// In an M/M/1 queue, the time in the system is exponential with the mean 1 / (100/s - rate).
TEST(LoadTable, HasTheRightTailNearTheKnee) {
  const Design design = small_design(
      "deadline = '20s', to.api.timeout = '20s'",
      "{ name = 'api', kind = 'service', count = 1, on.view = 'work exponential(10ms)', "
      "settings = { workers = 1, time = '0ms' } }",
      {});
  Runner runner{.go_on = [] { return true; }};
  for (const LoadPoint& point : measure_curve(runner, design, {75, 82, 89})) {
    const double expected_ms = 1000 * std::log(100) / (100 - point.rate);
    EXPECT_NEAR(point.tail_ms, expected_ms, 0.15 * expected_ms) << point.rate;
  }
}

// One save in sixty is slow, and a short run may well have fewer than one in a hundred.
TEST(LoadTable, HasTheRightTailForAnEndpointWithFewRequests) {
  const Design design = small_design("request = { view = 19, save = 1 }",
                                     api("settings.workers = 100, on.view = 'work 100us', on.save "
                                         "= 'wait 98.3%*50ms+1.7%*150ms'"),
                                     {{"latency", "p99 < 1 s"}});
  Runner runner{.go_on = [] { return true; }};
  for (const LoadPoint& point : measure_curve(runner, design, {500, 600, 700, 800, 900, 1000}))
    EXPECT_NEAR(point.tail_ms, 150, 15) << point.rate;
}

TEST(LoadTable, MarksARunAsRoughThatIsLessBusyThanALighterOne) {
  const auto point = [](double rate, double utilization) {
    return LoadPoint{.rate = rate, .holds = true, .busiest = "db", .utilization = utilization};
  };
  std::vector curve{point(1000, 0.3), point(2300, 0.81), point(2600, 0.49), point(2700, 0.78)};
  mark_lucky_points({}, curve);
  EXPECT_EQ(std::ranges::count(curve, true, &LoadPoint::is_rough), 1);
  EXPECT_TRUE(curve[2].is_rough);
  EXPECT_GT(curve[2].tail_error, 0.5);
}

TEST(CostOfOutages, CountsARareEndpointAtItsRealRate) {
  const Report report = quick_review(small_design(
      "request = { view = 99, pay = 1 }",
      api("on.view = 'work 1ms', on.pay = 'bank.charge'") +
          "{ name = 'bank', kind = 'service', count = 1, on.charge = 'work 1ms' }",
      {{"availability", "99.99 %"}}, {{"zone_failures", "0"}, {"region_failures", "0"}}));
  // `bank` is down for half an hour a month, in which a hundredth of the requests fail.
  EXPECT_LT(report.cost->outages.value(), report.cost->outage_hour / 20);
  EXPECT_GT(report.cost->outages.value(), report.cost->outage_hour / 200);
}

// Every request of the first second is served. A few seconds later, most of them time out.
TEST(LoadTable, HasNoFiguresForAQueueThatStillGrows) {
  const Design design = small_design("", api("on.view = 'work 7ms'"), {{"load", "2,400/s"}});
  const reports::Row row =
      reports::detail_tables({.design = design, .report = quick_review(design)}).back().rows.at(0);
  EXPECT_EQ(row.at(1).text, "not all");
  EXPECT_EQ(row.at(3).text, "rising");
}

// Once the queue is full, it refuses what the users publish.
TEST(LoadTable, DoesNotPromiseTheRateOfASystemWhoseSubscriberFallsBehind) {
  const Design design = small_design(
      "",
      api("on.order = 'q.publish placed'") +
          service("mail", "count = 1, on.'q.placed' = 'wait 20ms', settings.workers = 1") +
          "{ name = 'q', kind = 'queue' }",
      {});
  const reports::Row row =
      reports::detail_tables({.design = design, .report = quick_review(design)}).back().rows.at(0);
  EXPECT_TRUE(row.at(1).text.starts_with("at most ")) << row.at(1).text;
}

// About 204 calls a second take 21 ms each, in six slots.
TEST(LoadTable, GivesTheUseOfABulkheadThatRejectsCalls) {
  const Report report = quick_review(small_design(
      "",
      service("api",
              "count = 1, on.view = 'index.find', settings.to.index = { use_bulkhead = true, "
              "bulkhead.calls = 6 }") +
          service("index", "on.find = 'wait exponential(20ms)', settings.workers = 100"),
      {{"load", "300/s"}}));
  const LoadPoint& point = report.load.curve.at(0);
  EXPECT_NEAR(point.queue_utilization, point.served * 0.021 / 6, 0.05);
}

TEST(LoadTable, NamesABulkheadThatRejectsOnlyAFewCalls) {
  const Report report = quick_review(
      small_design("",
                   service("api",
                           "count = 1, on.view = 'index.find', settings.to.index = { use_bulkhead "
                           "= true, bulkhead.calls = 2 }") +
                       service("index", "on.find = 'wait 50ms', settings.workers = 100"),
                   {{"load", "8/s"}}));
  EXPECT_EQ(report.load.curve.at(0).queue, "pool for `index`");
  EXPECT_NEAR(report.load.curve.at(0).queue_utilization, 8 * 0.05 / 2, 0.04);
}

TEST(LoadTable, NamesASaturatedStoreAndNotThePoolBeforeIt) {
  const Report report = quick_review(
      small_design("keys.count = 10000",
                   service("api", "count = 3, on.view = 'db.get a:{key}; db.put b:{key}'") +
                       "{ name = 'db', kind = 'replica', count = 1, machine = { size = 'tiny', "
                       "sync = '0.5ms' } }",
                   {{"load", "1,200/s"}}));
  EXPECT_FALSE(report.load.curve.at(0).holds);
  EXPECT_EQ(report.load.curve.at(0).busiest + report.load.curve.at(0).queue, "db");
}

TEST(LoadTable, NamesTheRowThatTransactionsFightOver) {
  const Report report = quick_review(
      small_design("",
                   api("on.buy = 'db.txn get sold add sold 1'") +
                       "{ name = 'db', kind = 'database', count = 1, machine.sync = '3ms' }",
                   {{"load", "300/s"}}));
  EXPECT_EQ(report.load.curve.at(0).contention.value().store, "db");
  EXPECT_FALSE(program::has(summary_of(report), "row lock")) << "this store takes no locks";
}

// Each holds the row for the pause between its steps, and 60 x 10 ms is 60 %.
TEST(LoadTable, GivesTheUseOfARowThatIsNotFullYet) {
  const Report report =
      quick_review(small_design("",
                                api("on.buy = 'db.txn add sold 1 put order:{id} x'") +
                                    "{ name = 'db', kind = 'database', count = 1, settings = { "
                                    "control = 'locking', pause = '10ms' } }",
                                {{"load", "60/s"}}));
  const outcome::Contention rows = report.load.curve.at(0).contention.value();
  EXPECT_NEAR(rows.share(), 0.6, 0.08);
  EXPECT_TRUE(program::has(summary_of(report), "waiting for a row lock")) << summary_of(report);
}

TEST(LoadTable, TakesNoDeclinedTransactionForAConflict) {
  const Report report =
      quick_review(small_design("keys = { count = 10000, skew = 0 }",
                                api("on.buy = 'db.txn get {key} require 1 add {key} -1'") +
                                    "{ name = 'db', kind = 'database', count = 1 }",
                                {}));
  EXPECT_FALSE(report.load.curve.at(0).contention) << summary_of(report);
}

TEST(LoadTable, NamesWhatTheVerdictOnTheLoadNames) {
  EXPECT_TRUE(ends_as(Status::met, "with the lock at `locks` about",
                      small_design("",
                                   api("on.pay = 'locks.acquire all; wait 20ms'") +
                                       "{ name = 'locks', kind = 'coordination', count = 3 }",
                                   {{"load", "20/s"}})));
}

TEST(NamedCause, IsConflictsOnPopularKeysAndNotThePoolThatTheyFill) {
  EXPECT_TRUE(
      ends_as(Status::missed, "conflict in `db`, which aborts",
              small_design("",
                           service("api", "count = 1, settings.workers = 200, on.save = 'db.put'") +
                               "{ name = 'db', kind = 'database', machine.sync = '40ms' }",
                           {{"load", "900/s"}})));
}

TEST(NamedCause, IsANarrowLinkAndNotTheNodesAtItsEnds) {
  const std::string groups =
      "{ kind = 'users', to = ['api'], place = ['us-east-1'], settings.value_bytes = 100000 }, " +
      service("api", "count = 1, place = ['us-east-1'], on.save = 'far.keep'") +
      service("far", "count = 1, place = ['us-west-2'], on.keep = 'work 1ms'");
  EXPECT_TRUE(ends_as(
      Status::missed, "the link between `api` and `far` is saturated",
      design_of("regions.bandwidth = '2500KiB'\ngroup = [" + groups + "]", {{"load", "35/s"}})));
}

// Four requests a second hold it for 20 ms each, and about 5 ms of round trips pass it on.
TEST(LoadTable, GivesTheUseOfALockThatIsSeldomTaken) {
  const Report report =
      quick_review(small_design("",
                                api("on.pay = 'locks.acquire all; wait 20ms'") +
                                    "{ name = 'locks', kind = 'coordination', count = 3 }",
                                {{"load", "4/s"}}));
  EXPECT_NEAR(report.load.curve.at(0).queue_utilization, 4 * 0.025, 0.025);
}

// After ten seconds, its transactions fall into a slower rhythm of syncs for good.
Design store_that_settles_late(const std::string& load) {
  return small_design("",
                      service("api", "count = 1, settings.workers = 500, on.save = 'db.put {id}'") +
                          "{ name = 'db', kind = 'database', count = 1, machine.sync = '40ms' }",
                      {{"load", load}, {"latency", "p99 < 30 ms"}}, {{"soak_events", "0.3"}});
}

TEST(LoadTable, HasTheFiguresOfASystemThatSettlesLate) {
  const Design design = store_that_settles_late("400/s");
  const Report report = quick_review(design);
  Runner runner{.go_on = [] { return true; }};
  Experiment plain(runner, design, 400);
  plain.start_users();
  plain.run_for(std::chrono::seconds(20));
  const double later_ms = measure_window(plain, design, std::chrono::seconds(10)).tail.ms;
  EXPECT_NEAR(report.load.curve.at(0).tail_ms, later_ms, 0.05 * later_ms);
  EXPECT_EQ(report.verdicts.back().figure, wording::milliseconds(report.load.curve.at(0).tail_ms));
}

TEST(LoadTable, HasAKneeThatHoldsInALongRun) {
  const Design design = store_that_settles_late("100/s");
  const double knee = run_load_test(design).knee;
  Runner runner{.go_on = [] { return true; }};
  Experiment plain(runner, design, knee);
  plain.start_users();
  plain.run_for(std::chrono::seconds(20));
  EXPECT_GT(knee, 500);
  EXPECT_TRUE(measure_window(plain, design, std::chrono::seconds(10)).point.holds) << knee;
}

// Short runs hold up to 57/s, but from about 35/s a burst brings it down for good.
TEST(LoadTable, HasAKneeThatIsNearTheFirstRateThatFails) {
  const LoadTest test = run_load_test(small_design(
      "",
      service("api", "count = 1, settings.workers = 200, on.view = 'db.get'") +
          "{ name = 'db', kind = 'database', data = '800GB', machine.page_read = '10ms' }",
      {{"load", "80/s"}}, {{"soak_events", "0.1"}}));
  EXPECT_LE(std::ranges::find(test.curve, false, &LoadPoint::holds)->rate, 1.2 * test.knee);
}

TEST(LoadTable, TellsARateLimitFromAQueueThatGrows) {
  const Design design = small_design("",
                                     api("on.view = 'work 1ms', settings = { rate_limit = true, "
                                         "limit = { limit = 20, burst = 1000000 } }"),
                                     {});
  const reports::Row row =
      reports::detail_tables({.design = design, .report = quick_review(design)}).back().rows.at(0);
  EXPECT_EQ(row.back().text, "above a rate limit");
  EXPECT_TRUE(row.at(2).text.starts_with("at least ")) << row.at(2).text;
}

TEST(LoadTable, SaysThatTheTimesOfARunThatFailsMayBeLonger) {
  const Design design =
      small_design("", api("on.view = 'work 1ms', settings.errors = 0.05"), {{"load", "200/s"}});
  const reports::Row row =
      reports::detail_tables({.design = design, .report = quick_review(design)}).back().rows.at(0);
  EXPECT_TRUE(row.at(2).text.starts_with("at least ")) << row.at(2).text;
}

TEST(LoadTable, CountsARareEndpointAtItsRealRate) {
  const Report report =
      quick_review(small_design("request = { view = 5000, export = 1 }",
                                api("on.view = 'work 1ms', on.export = 'wait 3s'"), {}));
  EXPECT_FALSE(report.load.curve.at(0).holds);
  EXPECT_GT(report.load.curve.at(0).served, 99.9);
}

}  // namespace
}  // namespace review
