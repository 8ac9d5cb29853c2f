// "Not measured" is no way out, and neither is a flaw that shows only later or elsewhere.
#include "labs/engine/catalog/templates.h"
#include "tests/labs/analysis/review/designs.h"

namespace review {
namespace {

const Entries kEveryRequirement{{"load", "100/s"},          {"latency", "99 % under 500 ms"},
                                {"availability", "99.9 %"}, {"consistency", "read your own writes"},
                                {"survive", "one node"},    {"budget", "$9000"}};

class EveryTemplate : public testing::TestWithParam<std::size_t> {};

TEST_P(EveryTemplate, GetsAVerdictOnEveryRequirement) {
  const world::System system = catalog::system_from_template(catalog::templates()[GetParam()]);
  const Report report = quick_review(
      with_system(design_of(kOneServer, kEveryRequirement, {{"search_runs", "6"}}), system));
  EXPECT_EQ(report.count(Status::met) + report.count(Status::missed), kEveryRequirement.size())
      << summary_of(report);
}

TEST_P(EveryTemplate, GetsAVerdictOnEveryConsistencyModel) {
  const world::System system = catalog::system_from_template(catalog::templates()[GetParam()]);
  for (const char* const model :
       {"eventual", "monotonic reads", "causal", "linearizable", "serializable"}) {
    const Report report = quick_review(
        with_system(design_of(kOneServer, {{"load", "20/s"}, {"consistency", model}}), system));
    EXPECT_NE(report.verdicts.back().status, Status::not_measured) << model << "\n"
                                                                   << summary_of(report);
  }
}
INSTANTIATE_TEST_SUITE_P(, EveryTemplate,
                         testing::Range(std::size_t{0}, catalog::templates().size()));

constexpr char kTransfer[] = "db.txn add {key} -5 add k999 5",
               kStatement[] = "db.txn get {key} get k999";

Design bank_on(const std::string& store, const Entries& required,
               const std::string& transfer = kTransfer, const std::string& statement = kStatement) {
  return small_design("",
                      api("on.transfer = '" + transfer + "', on.statement = '" + statement + "'") +
                          "{ name = 'db', preload = 1000, preload_value = '100', " + store + " }",
                      required);
}

TEST(ReviewedTransactions, ABankOnSpannerMeetsEveryRequirement) {
  Entries required = kEveryRequirement;
  required["load"] = "10/s";
  required["consistency"] = "serializable";
  required["rules"] = "the sum of k* is constant";
  const Report report = quick_review(bank_on("kind = 'spanner', count = 3", required));
  EXPECT_TRUE(report.passes()) << summary_of(report);
}

TEST(ReviewedTransactions, ARequestMustBeOneOfThemToBeSerializable) {
  const Entries required{{"load", "10/s"}, {"consistency", "serializable"}};
  const std::string store = "kind = 'database'";
  EXPECT_TRUE(ends_as(Status::met, "", bank_on(store, required)));
  EXPECT_TRUE(ends_as(Status::missed, "No order",
                      bank_on(store, required, "db.add {key} -5; db.add k999 5")));
  EXPECT_TRUE(ends_as(Status::missed, "No order",
                      bank_on(store, required, kTransfer, "db.get; db.get k999")));
  EXPECT_TRUE(
      ends_as(Status::missed, "",
              bank_on(store + ", count = 3, settings.isolation = 'read-committed'", required,
                      "db.txn get {key} get k999 change {key} -5 change k999 5")));
}

TEST(ReviewedTransactions, KnowTheAccountsThatADatabaseOpensItself) {
  const Entries required{{"load", "10/s"},
                         {"consistency", "serializable"},
                         {"survive", "a restart"},
                         {"rules", "the sum of a* is constant"}};
  const Report report = quick_review(
      bank_on("kind = 'database'", required, "db.txn add a1 -5 add a2 5", "db.get a1"));
  EXPECT_TRUE(report.passes()) << summary_of(report);
}

TEST(ReviewedTransactions, DoNotHideAStaleGetBesideThem) {
  const Design cached =
      small_design("",
                   api("to = ['hot', 'db']") +
                       "{ name = 'hot', kind = 'cache' }, { name = 'db', kind = 'raft' }",
                   {{"consistency", "serializable"}});
  EXPECT_TRUE(ends_as(Status::missed, "read an old", cached));
}

TEST(ReviewedTransactions, AreReadBackAfterAFailover) {
  const auto on = [](const std::string& kind) {
    return bank_on("count = 3, kind = '" + kind + "'", {{"survive", "one node"}},
                   "db.txn put {key} {id} put log:{id} 1");
  };
  EXPECT_TRUE(ends_as(Status::missed, "lost", on("replica")));
  EXPECT_TRUE(ends_as(Status::met, "No acknowledged write is lost", on("raft")));
}

TEST(HiddenFlaw, ACounterOrASetOnALaggingReplicaIsStale) {
  for (const std::string write : {"db.add {key} 1", "db.insert {key} {id}"}) {
    const auto on = [&](const std::string& kind) {
      return small_design("",
                          api("on.view = 'db.get', on.like = '" + write + "'") +
                              "{ name = 'db', count = 3, kind = '" + kind + "' }",
                          {{"consistency", "read your own writes"}});
    };
    EXPECT_TRUE(ends_as(Status::missed, "same user", on("replica"))) << write;
    EXPECT_TRUE(ends_as(Status::met, "", on("raft"))) << write;
  }
}

TEST(HiddenFlaw, DataGrowsUntilSomethingIsFull) {
  const auto storing = [](const std::string& size, const std::string& steps) {
    return small_design(
        "keys.count = 10, value_bytes = '" + size + "'",
        api("on.post = '" + steps + "', on.view = 'db.get'") + "{ name = 'db', kind = 'database' }",
        {{"load", "20/s"}});
  };
  EXPECT_TRUE(ends_as(Status::missed, "each disk of `db`", storing("1MB", "db.put v:{id}")));
  EXPECT_TRUE(ends_as(Status::missed, "`memory`", storing("1kB", "memory.put v:{id}")));
  EXPECT_TRUE(
      ends_as(Status::missed, "extends", storing("20", "db.get; db.put {key} {result}+{value}")));
  EXPECT_TRUE(ends_as(Status::met, "", storing("1MB", "db.put")));
  EXPECT_TRUE(ends_as(Status::met, "", storing("1kB", "db.put v:{id}")));
}

TEST(HiddenFlaw, ATimerMustGoOnAndCostsItsTraffic) {
  const auto with_job = [](const std::string& job, const Entries& required) {
    return small_design("",
                        api("on.view = 'work 1ms'") +
                            "{ name = 'cron', kind = 'service', place = ['us-east-1'], " + job +
                            " }, { name = 'db', kind = 'raft', count = 3, place = ['eu-west-1'] }",
                        required);
  };
  const Entries survive{{"load", "20/s"}, {"survive", "one node"}}, budget{{"budget", "$1000"}};
  EXPECT_TRUE(ends_as(Status::missed, "timer of `cron`",
                      with_job("count = 1, on.every-20s = 'db.put'", survive)));
  EXPECT_TRUE(ends_as(Status::met, "", with_job("count = 2, on.every-20s = 'db.put'", survive)));
  EXPECT_TRUE(ends_as(Status::missed, "",
                      with_job("count = 1, on.every-60s = 'db.put dump x<400000000B>'", budget)));
  EXPECT_TRUE(
      ends_as(Status::met, "", with_job("count = 1, on.every-60s = 'db.put dump x'", budget)));
}

TEST(HiddenFlaw, ASubscriberResumesTooLate) {
  const auto with_sessions_of = [](const std::string& time) {
    return small_design(
        "",
        "{ name = 'api', kind = 'broker', count = 3, to = ['mail'], settings.session_timeout = '" +
            time + "' }, { name = 'mail', kind = 'service', count = 2 }",
        {{"survive", "one node within 4 s, may lose writes"}});
  };
  EXPECT_TRUE(ends_as(Status::missed, "for `mail`", with_sessions_of("7s")));
  EXPECT_TRUE(ends_as(Status::met, "", with_sessions_of("1s")));
}

TEST(HiddenFlaw, DataIsWhereNoUserFindsIt) {
  const std::string stores = "{ name = 'db', kind = 'raft' }, { name = 'copy', kind = 'raft' }";
  const Entries own_writes{{"consistency", "read your own writes"}};
  EXPECT_TRUE(
      ends_as(Status::missed, "nothing fills",
              small_design("", api("on.save = 'db.get; db.put', on.view = 'copy.get'") + stores,
                           own_writes)));
  for (const Entries& required : {own_writes, Entries{{"survive", "one node"}}})
    EXPECT_TRUE(
        ends_as(Status::missed, "memory",
                small_design("", api("on.save = 'memory.put', on.view = 'memory.get'"), required)));
}

TEST(HiddenFlaw, AnyKindCanLiveOnItsBurst) {
  for (const std::string kind : {"shard", "ranges"})
    EXPECT_TRUE(ends_as(
        Status::missed, "rate limit",
        small_design(
            "",
            "{ name = 'api', count = 1, kind = '" + kind +
                "', settings = { rate_limit = true, limit = { limit = 20, burst = 1000000 } } }",
            {})));
}

const std::string kDatabase = "{ name = 'db', kind = 'database' }";

TEST(HiddenFlaw, ABranchBecomesCommonAsTheDataAges) {
  const auto running = [](const std::string& steps) {
    return small_design("keys.count = 1000000, keys.skew = 0",
                        api("on.hit = '" + steps + "'") + kDatabase,
                        {{"latency", "99 % under 50 ms"}});
  };
  for (const char* steps : {"db.add n:{key}; wait 90ms above 1", "wait 90ms when {second}=9999*",
                            "db.get; wait 90ms unless {result}=; db.put"})
    EXPECT_TRUE(ends_as(Status::not_measured, "always runs", running(steps))) << steps;
  EXPECT_TRUE(ends_as(Status::met, "", running("db.add n:{key}; wait 9ms above 5000")));
}

TEST(HiddenFlaw, AFallbackHidesThatACallAlwaysFails) {
  const auto with_tips = [](const std::string& errors, const Entries& required) {
    return small_design("",
                        api("on.view = 'tips.list or none'") +
                            "{ name = 'tips', kind = 'service', count = 1, on.list = 'work 1ms', "
                            "settings.errors = " +
                            errors + " }",
                        required);
  };
  EXPECT_TRUE(ends_as(Status::not_measured, "needs its fallback", with_tips("1", {})));
  EXPECT_TRUE(ends_as(Status::met, "", with_tips("0", {})));
}

TEST(HiddenFlaw, AJobTakesLongerThanItsPeriod) {
  const auto taking = [](const std::string& time) {
    return small_design("", api("on.view = 'work 1ms', on.every-10s = 'wait " + time + "'"), {});
  };
  EXPECT_TRUE(ends_as(Status::not_measured, "longer than its period", taking("14s")));
  EXPECT_TRUE(ends_as(Status::met, "", taking("8s")));
}

TEST(HiddenFlaw, ExpiredValuesMissTooOften) {
  const auto cached_for = [](const std::string& time) {
    return small_design(
        "keys.count = 200, keys.skew = 0",
        api("on.view = 'db.get via hot'") +
            "{ name = 'db', preload = 200, kind = 'database', settings.time = '60ms' }, { name = "
            "'hot', kind = 'cache', count = 1, settings.ttl = '" +
            time + "' }",
        {{"latency", "99 % under 30 ms"}});
  };
  EXPECT_TRUE(ends_as(Status::missed, "expire", cached_for("120s")));
  EXPECT_TRUE(ends_as(Status::met, "", cached_for("600s")));
}

TEST(HiddenFlaw, MessagesPileUpBeforeTheyArePublished) {
  const auto with_broker_in = [](const std::string& region) {
    return small_design(
        "keys.skew = 0, keys.count = 10000",
        api("place = ['us-east-1'], on.save = 'db.put; events.publish saved via outbox'") +
            "{ name = 'db', kind = 'raft', count = 1 }, { name = 'events', kind = 'broker', count "
            "= 1, place = ['" +
            region + "'] }",
        {{"load", "6500/s"}});
  };
  EXPECT_TRUE(ends_as(Status::missed, "more slowly than they are committed",
                      with_broker_in("ap-southeast-1")));
  EXPECT_TRUE(ends_as(Status::met, "", with_broker_in("us-east-1")));
}

TEST(HiddenFlaw, GrowthIsWhatRunsLessWhatIsCleared) {
  EXPECT_TRUE(ends_as(Status::missed, "each disk",
                      small_design("value_bytes = '1MB'",
                                   api("on.save = 'db.put v:{id} unless {key}=k1'") + kDatabase,
                                   {{"load", "20/s"}})));
  EXPECT_TRUE(ends_as(
      Status::missed, "used up",
      small_design(
          "request = { enter = 2, leave = 1 }",
          api("on.enter = 'db.add seats 1 limit 100000', on.leave = 'db.add seats -1'") + kDatabase,
          {})));
}

TEST(HiddenFlaw, LiesBeyondThePathsThatAreFollowed) {
  std::string groups = api("on.go = 's0.go when {key}=none'");
  for (int i = 0; i < 11; ++i)
    groups += "{ name = 's" + std::to_string(i) + "', kind = 'service', on.go = '" +
              edited("s#.go; s#.go", "#", std::to_string(i + 1)) + "' }, ";
  groups += "{ name = 's11', kind = 'service', on.go = 'work 1us' }";
  EXPECT_TRUE(ends_as(Status::not_measured, "too many paths", small_design("", groups, {})));
}

TEST(HiddenFlaw, IsNotSeenWhereThereIsNone) {
  for (const std::string handlers :
       {"on.enter = 'db.add seats 1 limit 100000', on.leave = 'db.add seats -1'",
        "on.submit = 'db.put doc:{key}; db.put todo:{key}', on.ack = 'db.delete todo:{key}', "
        "on.peek = 'db.get todo:{key}'",
        "on.save = 'db.put a:{key}', on.render = 'db.get b:{key}; db.get a:{key}; db.put b:{key} "
        "x{result}'"}) {
    const Report report =
        quick_review(small_design("", api(handlers) + "{ name = 'db', kind = 'database' }",
                                  {{"consistency", "linearizable"}}, {{"search_runs", "4"}}));
    EXPECT_TRUE(report.passes()) << summary_of(report);
  }
}

TEST(NamedCause, IsTheResourceWhereTheTimeWent) {
  const Entries fast{{"load", "10/s"}, {"latency", "99 % under 15 ms"}};
  const std::string saving = api("on.save = 'db.put'");
  EXPECT_TRUE(
      ends_as(Status::missed, "of their time at the disk of `db`",
              small_design("", saving + "{ name = 'db', kind = 'database', machine.sync = '20ms' }",
                           fast)));
  EXPECT_TRUE(ends_as(Status::missed, "of their time on the CPU of `api`",
                      small_design("", api("on.view = 'work 30ms'"), fast)));
  Design narrow = small_design("value_bytes = '20kB'", api("on.save = 'work 1ms'"), {});
  narrow.system.link.bandwidth = 500'000;
  EXPECT_TRUE(ends_as(Status::missed, "the link between `users` and `api`", narrow));
}

TEST(NamedCause, IsNoQueueIfTheTimeIsTheCalleesOwn) {
  EXPECT_TRUE(ends_as(
      Status::missed, "wait for `fraud`",
      small_design("",
                   api("on.pay = 'fraud.check'") + "{ name = 'fraud', kind = 'service', count = 2, "
                                                   "on.check = 'wait lognormal(80ms,0.7)' }",
                   {{"latency", "99 % under 250 ms"}})));
}

TEST(NamedCause, SaysWhyASlowSubscriberFailsRequests) {
  EXPECT_TRUE(ends_as(
      Status::missed, "`q` is full",
      small_design(
          "",
          api("on.upload = 'q.publish job'") +
              "{ name = 'q', kind = 'queue', settings.capacity = 50 }, { name = 'worker', kind = "
              "'service', count = 1, settings.workers = 2, on.'q.job' = 'work 25ms' }",
          {})));
}

TEST(NamedCause, IsAPoolInPanicIfItsSurvivorIsIdle) {
  const Report report =
      quick_review(small_design("",
                                "{ name = 'api', kind = 'service', count = 3, on.view = 'work 1ms' "
                                "}, { name = 'db', kind = 'raft', count = 5 }",
                                {{"load", "30/s"}, {"survive", "two nodes"}}),
                   /*tries_fixes=*/true);
  EXPECT_TRUE(
      program::has(summary_of(report), "to dead nodes. Fix: Call only healthy nodes of `api`"))
      << summary_of(report);
  EXPECT_EQ(std::ranges::count(report.faults, "api and db", &FaultResult::target), 1);
}

TEST(ReviewedScan, MustListWhatItsUserHasJustAdded) {
  const auto comments_in = [](const std::string& store) {
    return small_design("",
                        api("on.comment = 'db.put c:{key}:{id}', on.list = 'db.scan c:{key}:'") +
                            "{ name = 'db', " + store + " }",
                        {{"load", "2/s"}, {"consistency", "read your own writes"}});
  };
  EXPECT_TRUE(ends_as(Status::met, "No anomaly", comments_in("kind = 'database', count = 1")));
  EXPECT_TRUE(
      ends_as(Status::met, "No anomaly", comments_in("kind = 'raft', count = 1, shards = 2")));
  EXPECT_TRUE(ends_as(Status::missed, "an old c:", comments_in("kind = 'replica', count = 3")));
}

TEST(ReviewedTransactions, AnUnmetConditionIsNoFailureOfSpanner) {
  for (const std::string check : {"get {key} require 500", "expect {key} 7"})
    EXPECT_TRUE(ends_as(Status::met, "Holds",
                        bank_on("kind = 'spanner', count = 3", {{"load", "10/s"}},
                                "db.txn " + check + " add {key} -5")))
        << check;
}

TEST(HiddenFlaw, ASaleIsJudgedWhileItsStockLasts) {
  const auto sale = [](const std::string& steps, const std::string& load) {
    return small_design(
        "",
        api("on.buy = 'db.txn get k0 require 1 add k0 -1 add sold 1" + steps + "'") +
            "{ name = 'db', kind = 'database', replicated = true, preload = 1, preload_value = "
            "'10' }",
        {{"load", load}});
  };
  EXPECT_TRUE(ends_as(Status::met, "declines 100 %", sale("", "10/s")));
  EXPECT_TRUE(ends_as(Status::not_measured, "While they all pass", sale("", "600/s")));
  EXPECT_TRUE(ends_as(Status::not_measured, "While they all pass", sale("; wait 900ms", "30/s")));
}

TEST(HiddenFlaw, ASaleOfNumberedSeatsIsJudgedWhileSomeAreFree) {
  for (const std::string claim :
       {"db.create seat:{key} {user}", "db.txn expect {key} \"\" put {key} 1"}) {
    const auto sale = [&](const std::string& payment) {
      return small_design("keys.count = 300, keys.skew = 0",
                          api("on.book = '" + claim + "; wait " + payment + "'") + kDatabase,
                          {{"load", "30/s"}});
    };
    EXPECT_TRUE(ends_as(Status::not_measured, "While they all pass", sale("900ms"))) << claim;
    EXPECT_TRUE(ends_as(Status::met, "", sale("20ms"))) << claim;
  }
}

TEST(HiddenFlaw, ASessionNeedsAFailoverThatKeepsItsWrites) {
  const auto with = [](const std::string& mode, const std::string& monitor) {
    return small_design("to.api.session = 'token'",
                        "{ name = 'api', kind = 'replica', count = 3, settings.mode = '" + mode +
                            "' }, { kind = 'monitor', to = ['api'], settings = { " + monitor +
                            " } }",
                        {{"consistency", "read your own writes"}});
  };
  EXPECT_TRUE(ends_as(Status::met, "", with("semi_sync", "quorum = 2")));
  EXPECT_TRUE(ends_as(Status::met, "", with("async", "active = false")));
  EXPECT_TRUE(ends_as(Status::missed, "mode=semi_sync", with("async", "quorum = 2")));
  EXPECT_TRUE(program::has(summary_of(quick_review(with("semi_sync", ""))), "`quorum` is below 2"));
}

TEST(HiddenFlaw, AnErrorByChanceIsNoPartOfAnOutage) {
  EXPECT_TRUE(ends_as(
      Status::met, "resumes after 5.",
      small_design("request = { browse = 50, checkout = 1 }",
                   api("on.browse = 'db.get', on.checkout = 'psp.charge; db.put order:{id}'") +
                       "{ name = 'db', kind = 'database', count = 3, replicated = true }, "
                       "{ name = 'psp', kind = 'service', count = 2, settings.errors = 0.005, "
                       "on.charge = 'wait 50ms' }",
                   {{"load", "50/s"}, {"survive", "one node within 8 s"}})));
}

TEST(HiddenFlaw, AKeyThatServesAsALockIsNoStock) {
  EXPECT_TRUE(ends_as(
      Status::met, "",
      small_design(
          "keys.count = 1",
          api("on.edit = 'db.create lock:{key}; wait 900ms; db.delete lock:{key}'") + kDatabase,
          {{"load", "30/s"}})));
}

TEST(HiddenFlaw, ATtlAsLongAsTheLongestRunIsOutlasted) {
  EXPECT_TRUE(ends_as(Status::met, "",
                      small_design("",
                                   api("on.view = 'db.get via hot'") + kDatabase +
                                       ", { name = 'hot', kind = 'cache', settings.ttl = '2h', "
                                       "settings.stale_if_error = '1m' }",
                                   {{"load", "5/s"}})));
}

TEST(ReviewedTransactions, ABankWithLargeBalancesGetsAVerdictOnItsBound) {
  const auto bank = [](const std::string& transfer) {
    return small_design(
        "",
        api("on.transfer = '" + transfer + "'") +
            "{ name = 'db', kind = 'database', preload = 1000, preload_value = '100000000' }",
        {{"load", "10/s"}, {"rules", "k* is never negative"}});
  };
  EXPECT_TRUE(ends_as(Status::met, "", bank("db.txn get {key} require 5 add {key} -5")));
  EXPECT_TRUE(ends_as(Status::not_measured, "", bank("db.get; db.add {key} -5 above 4")));
}

TEST(BusinessRule, AnEffectHappensOnceOnReplicasThatAreAllAwaited) {
  const auto charging = [](const std::string& settings) {
    return small_design("",
                        api("on.pay = 'db.add charged 1'") +
                            "{ name = 'db', kind = 'replica', count = 2, settings = { " + settings +
                            " } }",
                        {{"load", "10/s"}, {"rules", "each pay adds 1 to charged"}});
  };
  EXPECT_TRUE(ends_as(Status::met, "", charging("mode = 'sync'")));
  EXPECT_FALSE(quick_review(charging("mode = 'sync', on_timeout = 'async'")).passes());
}

TEST(HiddenFlaw, AFeedNeverGetsThePostWhoseMessageWasLost) {
  EXPECT_TRUE(ends_as(
      Status::missed, "may not follow its row",
      small_design(
          "",
          api("on.post = 'db.put latest:{key} {id}; posts.publish posted', on.feed = 'db.get "
              "inbox:{key}'") +
              "{ name = 'posts', kind = 'queue' }, { name = 'db', kind = 'database', count = 1 }, "
              "{ name = 'workers', kind = 'service', on.'posts.posted' = 'db.insert inbox:{key} "
              "{user}' }",
          {{"load", "10/s"}, {"consistency", "eventual"}})));
}

}  // namespace
}  // namespace review
