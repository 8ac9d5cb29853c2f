// Verdicts on small designs that differ in one thing.
#include "labs/analysis/review/incidents/background_work.h"
#include "labs/analysis/review/runs/stretch.h"
#include "labs/analysis/review/trials/load.h"
#include "tests/labs/analysis/review/designs.h"

namespace review {
namespace {

TEST(RareEndpoint, IsJudgedByItselfForErrorsLatencyAndFaults) {
  const auto with_bank = [](const std::string& bank, const Entries& required) {
    return small_design("request = { view = 1000000, pay = 1 }",
                        api("on.view = 'work 1ms', on.pay = 'bank.pay'") +
                            "{ name = 'bank', kind = 'service', " + bank + " }",
                        required);
  };
  const std::string slow = "on.pay = 'wait 200ms'";
  EXPECT_TRUE(ends_as(Status::missed, "`pay`", with_bank("settings.errors = 0.3, " + slow, {})));
  EXPECT_TRUE(
      ends_as(Status::missed, "`pay`", with_bank(slow, {{"latency", "99 % under 100 ms"}})));
  EXPECT_TRUE(
      ends_as(Status::met, "`view`", with_bank(slow, {{"latency", "99 % of view under 100 ms"}})));
  EXPECT_TRUE(ends_as(Status::missed, "`pay`", with_bank(slow, {{"survive", "one node"}})));
  EXPECT_TRUE(ends_as(Status::missed, "`pay`", with_bank(slow, {{"availability", "99.95 %"}})));
  EXPECT_TRUE(
      ends_as(Status::met, "", with_bank("settings.workers = 1, on.pay = 'wait 450ms'", {})));
  EXPECT_THROW(quick_review(with_bank(slow, {{"latency", "99 % of pai under 1 s"}})),
               BadRequirement);
}

TEST(LongTrial, OutlastsCertificatesAndCachedValues) {
  const auto with_authority = [](const std::string& more, const Entries& required) {
    return small_design("", api("on.view = 'work 1ms'") + "{ kind = 'ca', " + more + " }",
                        required);
  };
  const Entries survive{{"survive", "one node"}};
  EXPECT_TRUE(ends_as(Status::missed, "`ca` dies", with_authority("count = 1", survive)));
  EXPECT_TRUE(ends_as(Status::met, "", with_authority("count = 2", survive)));
  EXPECT_TRUE(ends_as(Status::missed, "",
                      with_authority("settings = { rotate = false, lifetime = '10m' }", {})));
  EXPECT_TRUE(ends_as(Status::missed, "",
                      with_authority("settings = { rotate = false, lifetime = '24h' }", {})));
  EXPECT_TRUE(ends_as(Status::missed, "`ca` dies",
                      with_authority("count = 1, settings.lifetime = '24h'", survive)));
  EXPECT_TRUE(ends_as(
      Status::missed, "`raft` dies, and after",
      small_design("keys.count = 5, mix.reads = 1",
                   "{ name = 'api', kind = 'cache', count = 2, to = ['raft'] }, { kind = 'raft' }",
                   survive)));
}

// A repair takes an hour, so few of the certificates that last a day expire before it.
TEST(LongTrial, CountsAShortenedLifetimeAtItsRealLength) {
  Design design = design_in("outage-meets-old-certificates");
  world::System system = design.system;
  change_settings(system.groups.back(), {{"lifetime", "24h"}});
  design = with_system(design, system);
  design.requirements.availability = 0.9995;
  EXPECT_TRUE(ends_as(Status::met, "", design));
}

TEST(LongTrial, MeetsAnHourlyJobUnderTheFullLoad) {
  const auto with_job = [](const std::string& time) {
    return small_design(
        "", api("settings.workers = 2, on.view = 'work 10ms', on.every-1h = 'work " + time + "'"),
        {{"load", "240/s"}, {"latency", "99 % under 200 ms"}});
  };
  EXPECT_TRUE(ends_as(Status::missed, "every-1h", with_job("60s")));
  EXPECT_TRUE(ends_as(Status::met, "", with_job("20ms")));
}

// The p99 of the response time in an M/M/c queue with 10 ms of service.
TEST(LongTrial, TimesAQueueWithinFifteenPercent) {
  for (const auto& [workers, rate, p99] : {std::tuple{"1", "80/s", 230.0},
                                           {"1", "95/s", 921.0},
                                           {"4", "320/s", 69.0},
                                           {"10", "900/s", 62.5}}) {
    Design design = design_in("mm1-overloaded");
    design.requirements = parse_requirements({{"load", rate}, {"latency", "99 % under 5 s"}});
    guide::apply_settings(design.system,
                          {std::string("x.workers=") + workers, "x.machine.cores=16"});
    const Report report = quick_review(design);
    EXPECT_TRUE(report.passes()) << summary_of(report);
    EXPECT_NEAR(report.load.curve[0].tail_ms, p99, 0.15 * p99) << rate;
  }
}

TEST(Survival, DoesNotDependOnWhatNoRequestOrTimerNeeds) {
  EXPECT_TRUE(ends_as(
      Status::met, "fallback",
      small_design("",
                   api("on.view = 'ads.pick or none', on.every-1m = 'work 1ms', "
                       "settings.to.ads.timeout = '50ms'") +
                       "{ name = 'ads', kind = 'service', count = 1, on.pick = 'work 1ms' }",
                   {{"load", "20/s"}, {"survive", "one node"}})));
}

TEST(MetVerdict, SaysHowItHasReadTheRequirement) {
  const std::string groups =
      api("on.view = 'db.get', on.edit = 'db.put'") + "{ name = 'db', kind = 'database' }";
  EXPECT_TRUE(ends_as(Status::met, "The `edit` requests count as writes.",
                      small_design("", groups, {{"latency", "p99 of reads < 1 s"}})));
  EXPECT_TRUE(ends_as(Status::met, "back within a second",
                      small_design("", groups, {{"survive", "a restart"}})));
}

TEST(BusiestGroup, IsNotOneThatOnlyWaitsForAnother) {
  const Design design =
      small_design("", api("on.view = 'db.get'") + "{ name = 'db', kind = 'database' }", {});
  outcome::Outcome outcome;
  for (const auto& [group, utilization] : {std::pair{"api", 1.0}, {"db", 0.99}}) {
    outcome::NodeLoad& node = outcome.nodes.emplace_back();
    std::tie(node.group, node.utilization, node.fullest) =
        std::tuple(group, utilization, core::Resource::workers);
  }
  EXPECT_EQ(busiest_of(design.system, outcome).group, "api");
  outcome::Connection& calls = outcome.connections.emplace_back();
  std::tie(calls.caller, calls.callee, calls.calls) = std::tuple("api", "db", 100);
  EXPECT_EQ(busiest_of(design.system, outcome).group, "db");
}

TEST(RealLoad, IsRunInFullAtAHundredThousandASecond) {
  const Report report = quick_review(small_design(
      "", api("settings.time = '50us', on.view = 'work 10us'"), {{"load", "100,000/s"}}));
  EXPECT_TRUE(report.passes()) << summary_of(report);
  EXPECT_FALSE(report.verdicts[0].run.is_estimate());
  EXPECT_NEAR(report.load.curve[0].utilization, 0.41, 0.05);
}

TEST(RealLoad, BeyondWhatIsRunNothingIsMet) {
  const Report report = quick_review(small_design(
      "", api("on.view = 'work 1ms'"),
      {{"load", "400/s"}, {"latency", "p99 < 1 s"}, {"survive", "one node"}, {"budget", "$9000"}},
      {{"simulated_rate", "100"}}));
  EXPECT_EQ(report.count(Status::not_measured), 4u) << summary_of(report);
}

TEST(RealLoad, HasOneLimitOnTheCanvasAndInTheReview) {
  Design design = design_in("video-site");
  design.requirements = parse_requirements({{"load", "100/s"}});
  const Report report = run_review(design, {.tries_fixes = false});
  EXPECT_TRUE(program::has(report.load.tenfold, "`transcoders`") &&
              program::has(report.load.tenfold, "grows"))
      << summary_of(report);
  for (const double factor : {0.85, 1.3}) {
    design.requirements.peak = factor * report.load.knee;
    EXPECT_EQ(run_briefly(design, [] { return true; }).problem.empty(), factor < 1)
        << summary_of(report);
  }
  design.requirements =
      parse_requirements({{"load", std::to_string(static_cast<int>(report.load.knee)) + "/s"}});
  EXPECT_EQ(quick_review(design).count(Status::missed), 0u) << "At its own knee";
}

TEST(OverlappingFaults, CountAgainstTwoNodesAndAgainstAvailability) {
  const Entries two{{"survive", "two nodes"}};
  EXPECT_TRUE(ends_as(Status::missed, "Two nodes",
                      small_design("", "{ name = 'api', kind = 'raft', count = 3 }", two)));
  EXPECT_TRUE(ends_as(Status::met, "",
                      small_design("", "{ name = 'api', kind = 'raft', count = 5 }", two)));
  const Entries only_nodes{
      {"zone_failures", "0"}, {"region_failures", "0"}, {"repair_time", "24h"}};
  EXPECT_TRUE(ends_as(Status::missed, "`api-monitor` dies, then",
                      small_design("", "{ name = 'api', kind = 'replica', count = 5 }",
                                   {{"availability", "99.99 %"}}, only_nodes)));
  EXPECT_TRUE(ends_as(
      Status::not_measured, "cannot vouch",
      small_design("", api("on.view = 'work 1ms'"), {{"availability", "99.999999 %"}},
                   {{"zone_failures", "0"}, {"region_failures", "0"}, {"node_failures", "0"}})));
}

TEST(ReviewedFix, TriesNoMoreNodesForOneValueThatIsTooLarge) {
  const Design design = design_of(edited(kOrders, "\"db.put\"", "\"db.get n; db.put n {result}x\""),
                                  {{"load", "200/s"}});
  const Report report = quick_review(design, /*tries_fixes=*/true);
  EXPECT_TRUE(program::has(summary_of(report), "can build at most")) << summary_of(report);
  EXPECT_EQ(report.runs, quick_review(design).runs);
}

TEST(FaultTable, HasTheSameOutageAsTheVerdictOnAvailability) {
  const Report report = quick_review(design_in("draws-miss-the-active-node"));
  const std::string& notice = report.faults.at(0).notice;
  EXPECT_TRUE(program::has(report.verdicts.at(1).sentence,
                           "fail for " + notice.substr(0, notice.find(" of errors"))))
      << notice << "\n"
      << summary_of(report);
}

TEST(FaultTable, ShowsASlowerMedianBesideALongTail) {
  const Report report = run_review(
      small_design("",
                   api("on.view = 'pay.charge'") +
                       "{ name = 'pay', kind = 'service', on.charge = 'wait exponential(80ms)' }",
                   {{"load", "20/s"}}),
      {.is_thorough = true, .tries_fixes = false});
  const auto slow = std::ranges::find_if(report.faults, [](const FaultResult& fault) {
    return fault.target == "pay" && fault.type == FaultType::slow;
  });
  ASSERT_NE(slow, report.faults.end());
  EXPECT_TRUE(slow->notice.starts_with("median ")) << slow->notice;
}

TEST(FaultTable, SaysThatACacheHidesMostOfAnOutageAtFirst) {
  const Report report = quick_review(
      small_design("keys.count = 500",
                   api("on.view = 'db.get via hot'") +
                       "{ name = 'hot', kind = 'cache', count = 2, settings.ttl = '5m' }, "
                       "{ name = 'db', kind = 'database', preload = 500 }",
                   {{"load", "200/s"}, {"survive", "one node"}}));
  EXPECT_EQ(std::ranges::find(report.faults, "db", &FaultResult::target)->notice,
            "later: all down");
  EXPECT_TRUE(program::has(summary_of(report), "in time 100 %")) << summary_of(report);
}

TEST(FaultTable, ShowsWhatOnlyThePeakCannotSurvive) {
  const Report report = quick_review(small_design(
      "",
      "{ name = 'api', kind = 'service', count = 2, settings.workers = 1, on.view = 'work 10ms' }",
      {{"load", "20/s, peaks of 140/s"}, {"survive", "one node"}}));
  ASSERT_EQ(report.verdicts.at(1).status, Status::missed) << summary_of(report);
  EXPECT_EQ(report.faults.at(0).harm, FaultResult::Harm::severe);
  EXPECT_TRUE(report.faults[0].notice.starts_with("peak: ")) << report.faults[0].notice;
}

TEST(Survival, SaysThatThePeakWasNotTriedAfterAMiss) {
  const auto under = [](const std::string& load) {
    return design_of(kOneServer, {{"load", load}, {"survive", "one node"}});
  };
  EXPECT_TRUE(
      ends_as(Status::missed, "Faults at the peak are tried once", under("10/s, peaks of 20/s")));
  EXPECT_FALSE(ends_as(Status::missed, "peak", under("10/s")));
}

// It gains a megabyte a second until all 200 GB of its keys are written.
TEST(Growth, TellsWhenADiskIsFullAlthoughItWouldEndLater) {
  EXPECT_TRUE(ends_as(Status::missed, "after 28 h",
                      small_design("value_bytes = '1MB', keys.count = 2000, users = 100",
                                   api("on.save = 'db.put doc:{user}:{key}'") +
                                       "{ name = 'db', kind = 'database', machine.disk = '100GB' }",
                                   {{"load", "1/s"}})));
}

TEST(ReviewedFix, SaysThatItBreaksTheBudget) {
  const Report report = quick_review(
      design_of(kOneServer, {{"load", "50/s"}, {"survive", "one node"}, {"budget", "$300"}}), true);
  const Fix& fix = report.verdicts[1].fix.value();
  EXPECT_FALSE(fix.is_enough);
  EXPECT_TRUE(program::has(fix.effect, "Budget")) << summary_of(report);
}

TEST(ReviewedFix, KeepsMessagesThroughALongOutage) {
  const Report report = quick_review(design_in("outage-outlasts-retries"), true);
  EXPECT_TRUE(report.verdicts.at(1).fix.value().is_enough) << summary_of(report);
}

TEST(ReviewedFix, BuysNoMachinesForWorkersThatOnlyWait) {
  const Report report = quick_review(small_design("", api("on.quote = 'wait 250ms'"), {}), true);
  const Fix& fix = report.verdicts.at(0).fix.value();
  EXPECT_TRUE(fix.is_enough) << summary_of(report);
  EXPECT_LT(fix.dollars, 10) << summary_of(report);
}

const std::string kAccounts =
    "{ name = 'db', kind = 'database', preload = 1000, preload_value = '20' }, ";

TEST(BusinessRule, ABoundNeedsItsCheckAndItsUpdateInOneTransaction) {
  const auto selling = [](const std::string& steps, const std::string& rule) {
    return small_design("", api("on.buy = '" + steps + "'") + kAccounts, {{"rules", rule}});
  };
  const std::string racy = "db.get; work 5ms; db.add {key} -1 above 0",
                    atomic = "db.txn get {key} require 1 add {key} -1";
  EXPECT_TRUE(ends_as(Status::missed, "reaches -1", selling(racy, "k* is never negative")));
  EXPECT_TRUE(ends_as(Status::met, "", selling(atomic, "k* is never negative")));
  EXPECT_TRUE(ends_as(Status::not_measured, "came near",
                      selling("db.add sold 1", "at most 1,000,000 sold")));
  EXPECT_TRUE(ends_as(Status::not_measured, "came near", selling(racy, "seats at least 0")));
}

TEST(BusinessRule, ASumNeedsBothHalvesOfATransfer) {
  const auto moving = [](const std::string& steps) {
    return small_design("", api("on.move = '" + steps + "'") + kAccounts,
                        {{"rules", "the sum of k* is constant"}});
  };
  const Design halves = moving("db.add {key} -5; work 5ms; db.add k999 5");
  EXPECT_TRUE(ends_as(Status::missed, "has changed", halves));
  EXPECT_TRUE(ends_as(Status::missed, "In that run, ", halves));
  EXPECT_TRUE(ends_as(Status::missed, "It took no fault.", moving("db.add {key} -5")));
  EXPECT_TRUE(ends_as(Status::met, "", moving("db.txn add {key} -5 add k999 5")));
}

TEST(BusinessRule, AnEffectIsNeitherDoubledNorDropped) {
  const auto billing = [](const std::string& steps) {
    return small_design("",
                        api("on.pay = 'jobs.publish paid'") + kAccounts +
                            "{ name = 'jobs', kind = 'queue', settings.max_attempts = 1000000 }, "
                            "{ name = 'billing', kind = 'service', on.'jobs.paid' = '" +
                            steps + "' }",
                        {{"rules", "each pay adds 1 to charged:{key}"}});
  };
  EXPECT_TRUE(ends_as(Status::missed, "for only", billing("db.add charged:{key} 1; work 5ms")));
  EXPECT_TRUE(ends_as(Status::missed, "counted only",
                      billing("db.create done:{id} 1; work 5ms; db.add charged:{key} 1")));
  EXPECT_TRUE(ends_as(Status::met, "",
                      billing("db.txn expect done:{id} \"\" put done:{id} 1 add charged:{key} 1")));
}

// Three hours of messages are 21 GB, and each of their three copies is on one of nine disks.
TEST(WideLog, DividesItsCopiesAmongItsBrokers) {
  const auto with_partitions = [](const std::string& count) {
    return small_design("value_bytes = '20kB', keys.count = 10000, keys.skew = 0",
                        api("on.up = 'log.publish t'") +
                            "{ name = 'log', kind = 'broker', count = 9, machine.disk = '15GB', "
                            "settings.retention_age = '3h' }, "
                            "{ name = 'w', kind = 'service', on.'log.t' = 'work 1ms' }, "
                            "{ kind = 'controller', to = ['log'], settings.partitions = " +
                            count + " }",
                        {});
  };
  EXPECT_TRUE(ends_as(Status::met, "", with_partitions("9")));
  EXPECT_TRUE(ends_as(Status::missed, "each disk", with_partitions("1")));
}

TEST(LatencyText, CarriesItsPercentileToTheNextTarget) {
  const Requirements read = parse_requirements(
      {{"load", "1/s"}, {"latency", "p99.9 under 50 ms for reads and 150 ms for writes"}});
  EXPECT_DOUBLE_EQ(read.further_latencies.at(0).share, 0.999);
}

TEST(RuleText, IsRefusedIfPartOfItsKeysWouldBeIgnored) {
  for (const char* rule : {"the sum of acct:*:usd is constant", "at most 3 seat:{key}:sold"})
    EXPECT_THROW(parse_requirements({{"load", "1/s"}, {"rules", rule}}), BadRequirement) << rule;
}

TEST(RuleText, DoesNotTakeTheFirstLetterOfItsKeysForAThousand) {
  for (const auto& [rule, amount] :
       {std::pair{"at most 10 k*", 10}, {"at most 10 m:{key}", 10}, {"at most 10k sold", 10'000}})
    EXPECT_EQ(parse_requirements({{"load", "1/s"}, {"rules", rule}}).rules.at(0).amount, amount)
        << rule;
}

TEST(BusinessRule, ASubscriberMustBeFresh) {
  const auto within = [](const std::string& rule) {
    return small_design("",
                        api("on.pay = 'jobs.publish paid'") +
                            "{ name = 'jobs', kind = 'queue' }, "
                            "{ name = 'mail', kind = 'service', on.'jobs.paid' = 'wait 600ms' }",
                        {{"load", "3/s"}, {"rules", rule}});
  };
  EXPECT_TRUE(ends_as(Status::missed, "behind", within("mail is at most 500 ms behind")));
  EXPECT_TRUE(ends_as(Status::met, "behind", within("mail is at most 5 s behind")));
  EXPECT_TRUE(ends_as(Status::not_measured, "subscriber", within("api is at most 5 s behind")));
}

TEST(LongTrial, WaitsOnlyForStallsThatTakeEnoughTimeToMatter) {
  const auto requests_with = [](const std::string& time) {
    return 100 * seconds(shortest_window_for(
                     small_design("", api("on.view = 'wait " + time + "'"), {}), 100));
  };
  EXPECT_EQ(requests_with("lognormal(200ms,0.7)"), 0);
  EXPECT_GT(requests_with("lognormal(200ms,1.2)"), 5'000);
  EXPECT_GT(requests_with("0.9999*5ms+0.0001*3s"), 50'000);
}

TEST(ReviewedFix, RaisesATimeoutAsFarAsTheUsersWait) {
  const Report report = quick_review(
      small_design("deadline = '4s'",
                   api("on.quote = 'carrier.rate'") +
                       "{ name = 'carrier', kind = 'service', on.rate = 'wait 1500ms' }",
                   {{"load", "1/s"}}),
      true);
  ASSERT_TRUE(report.verdicts.at(0).fix) << summary_of(report);
  const Fix& fix = *report.verdicts[0].fix;
  EXPECT_TRUE(fix.is_enough) << summary_of(report);
  EXPECT_TRUE(program::has(fix.sentence, "`to.carrier.timeout=4s`")) << fix.sentence;
}

TEST(ReviewedFix, RaisesTheUsersDeadlineOnlyIfTheDesignStatesNone) {
  const auto verdict_for = [](const std::string& users, const std::string& time) {
    return quick_review(small_design(users, api("on.pay = 'wait " + time + "'"), {{"load", "2/s"}}),
                        true)
        .verdicts.at(0);
  };
  for (const char* time : {"1500ms", "lognormal(500ms,0.5)"}) {
    const Verdict slow = verdict_for("", time);
    EXPECT_TRUE(program::has(slow.sentence, "`users.deadline`")) << slow.sentence;
    EXPECT_TRUE(slow.fix && slow.fix->is_enough) << slow.sentence;
  }
  EXPECT_FALSE(verdict_for("deadline = '1200ms'", "1500ms").fix);
}

TEST(ReviewedFix, LetsASubscriberTakeAsManyMessagesAsItHasWorkers) {
  const Report report =
      quick_review(small_design("",
                                api("on.emit = 'q.publish hook'") +
                                    "{ name = 'q', kind = 'queue' }, { name = 'w', kind = "
                                    "'service', count = 1, on.'q.hook' = 'wait 300ms' }",
                                {}),
                   true);
  const Fix& fix = report.verdicts.at(0).fix.value();
  EXPECT_TRUE(fix.is_enough && program::has(fix.sentence, "concurrency")) << summary_of(report);
  EXPECT_LT(fix.dollars, 10) << summary_of(report);
}

TEST(ReviewedFix, AddsWorkersWhenFastRequestsWaitBehindSlowOnes) {
  const Report report = quick_review(
      small_design("request = { list = 20, export = 1 }",
                   api("settings.workers = 1, on.list = 'work 2ms', on.export = 'work 200ms'"),
                   {{"load", "20/s"}, {"latency", "p99 of list < 50 ms"}}),
      true);
  const Fix& fix = report.verdicts.at(1).fix.value();
  EXPECT_TRUE(fix.is_enough && program::has(fix.changes.at(0), "workers")) << summary_of(report);
}

TEST(ReviewedFix, SpeedsUpAFailoverWithoutCuttingSlowCallsShort) {
  const Report report =
      quick_review(small_design("", api("settings.workers = 32, on.pay = 'wait 500ms'"),
                                {{"load", "20/s"}, {"survive", "one node, within 2 s"}}),
                   true);
  EXPECT_TRUE(report.verdicts.at(1).fix && report.verdicts[1].fix->is_enough) << summary_of(report);
}

TEST(ReviewedFix, CanBeSoughtForOneRequirementOnly) {
  const Report report =
      run_review(small_design("", api("on.quote = 'wait 250ms'"), {{"latency", "p99 < 1 s"}}),
                 {.is_thorough = false, .only_fix = Topic::latency});
  EXPECT_EQ(report.count(Status::missed), 2u);
  EXPECT_TRUE(!report.verdicts[0].fix && report.verdicts[1].fix) << summary_of(report);
}

TEST(Survival, SaysThatRequestsStaySlowUntilTheRepair) {
  const auto with_timeout = [](const std::string& time) {
    return small_design("",
                        api("on.view = 'ads.pick or none', on.search = 'ads.pick or none', "
                            "settings.to.ads.timeout = '" +
                            time + "'") +
                            "{ name = 'ads', kind = 'service', count = 1, on.pick = 'work 1ms' }",
                        {{"load", "10/s"}, {"latency", "p95 < 100 ms"}, {"survive", "one node"}},
                        {{"soak_events", "0.1"}});
  };
  EXPECT_TRUE(ends_as(Status::met,
                      "`search` requests and `view` requests miss the required latency",
                      with_timeout("300ms")));
  const Report fast = quick_review(with_timeout("15ms"));
  EXPECT_FALSE(program::has(summary_of(fast), "miss the required latency"));
  const auto death = std::ranges::find(fast.faults, "ads", &FaultResult::target);
  ASSERT_EQ(death->type, FaultType::node_dies);
  EXPECT_EQ(death->notice, "a fallback");
}

TEST(Weaknesses, IncludeMessagesThatComeTwiceWithoutAFault) {
  const auto warns_with = [](const std::string& time) {
    return program::has(
        summary_of(quick_review(small_design(
            "",
            api("on.emit = 'q.publish hook'") +
                "{ name = 'q', kind = 'queue', settings.visibility_timeout = '" + time +
                "' }, { name = 'w', kind = 'service', count = 3, on.'q.hook' = 'wait "
                "lognormal(250ms,0.7)' }",
            {{"load", "20/s"}}))),
        "of its messages again");
  };
  EXPECT_TRUE(warns_with("1s"));
  EXPECT_FALSE(warns_with("10s"));
}

TEST(Bottleneck, CanBeTheConcurrencyOfEachSubscription) {
  const auto at = [](const std::string& load) {
    return small_design(
        "",
        api("on.one = 'a.publish hook', on.other = 'b.publish hook'") +
            "{ name = 'a', kind = 'queue' }, { name = 'b', kind = 'queue' }, "
            "{ name = 'w', kind = 'service', count = 1, on.'a.hook' = 'wait 40ms', on.'b.hook' = "
            "'wait 40ms', "
            "settings = { workers = 100, to.a.concurrency = 4, to.b.concurrency = 4 } }",
        {{"load", load}});
  };
  EXPECT_NEAR(quick_review(at("100/s")).load.curve.at(0).utilization, 0.5, 0.06);
  EXPECT_TRUE(ends_as(Status::missed, "its `concurrency` allows", at("300/s")));
}

TEST(ReviewedFix, NamesTheSameSettingsForSeveralGroupsOnce) {
  const Report report = quick_review(
      small_design("",
                   api("on.pay = 'bank.charge'") +
                       "{ name = 'bank', kind = 'service', on.charge = 'wait 1500ms' }",
                   {{"load", "2/s"}}),
      true);
  EXPECT_EQ(report.verdicts[0].fix.value().changes,
            std::vector<std::string>{
                "Give calls to `api` and `bank` more time, and let more run at once"});
}

TEST(Relay, IsNotBlamedForTheMessagesOfRequestsThatHaveFailed) {
  const auto outcome_with = [](std::uint64_t failed, std::uint64_t published) {
    outcome::Outcome outcome;
    outcome.all.served = 2000 - failed;
    outcome.all.failed = failed;
    outcome::Requests& orders = outcome.endpoints.emplace_back().requests;
    orders.served = 200 - failed;
    orders.failed = failed;
    outcome.subscriptions.emplace_back().published = published;
    return outcome;
  };
  const Design design =
      small_design("",
                   api("on.buy = 'db.put; q.publish sold via outbox'") +
                       "{ name = 'db', kind = 'database' }, { name = 'q', kind = 'queue' }, "
                       "{ name = 'mail', kind = 'service', on.'q.sold' = 'work 1ms' }",
                   {});
  const auto starves = [&](std::uint64_t failed) {
    return starved_subscription({.outcome = outcome_with(failed, 60), .system = design.system},
                                outcome_with(0, 200))
        .has_value();
  };
  EXPECT_TRUE(starves(0));
  EXPECT_FALSE(starves(140));
}

TEST(Budget, SaysWhatThePeakAdds) {
  EXPECT_TRUE(ends_as(
      Status::met, "if it lasts 48 h",
      small_design(
          "",
          api("on.view = 'db.get'") +
              "{ name = 'db', kind = 'database', preload = 100, preload_value = 'x<100000B>' }",
          {{"load", "10/s, 2x on weekends"}, {"budget", "$5,000"}})));
}

}  // namespace
}  // namespace review
