// What the account says about real systems in trouble.
#include "labs/engine/outcome/holdup.h"
#include "labs/engine/outcome/summary.h"
#include "tests/labs/systems/system_run.h"

namespace outcome::system_tests {
namespace {

using namespace std::chrono_literals;
using systems::group, systems::SystemRun;

std::string users_of_api(const std::string& settings) {
  return group("users", "users", 1, "to = [\"api\"]\nsettings = { " + settings + " }");
}

Outcome present(SystemRun& run) { return run.stats.account().recent(run.world.now()); }

std::string said(SystemRun& run) { return present(run).headline().value_or(Headline{}).text; }

const std::string kPlainApi = group("api", "service", 1, R"(on.view = ["work 1ms"])");

TEST(Outcome, AnOutageIsSeenBeforeItsTimeoutsAndKeepsThemAfterTheRecovery) {
  SystemRun run(users_of_api("rate = 100, deadline = \"4s\"") + kPlainApi);
  run.apply("set users to.api.timeout=4s");
  run.run_for(3s);
  EXPECT_EQ(said(run), "");
  run.apply("crash api");
  run.apply("skew users +1ms");
  run.run_for(1s);
  const Outcome during = present(run);
  EXPECT_EQ(during.all.failed, 0u);
  EXPECT_GT(during.all.failed_share(), 0.3);
  EXPECT_TRUE(said(run).ends_with("% of view requests get no answer.")) << said(run);

  run.apply("restart api");
  run.run_for(6s);
  const Account& account = run.stats.account();
  EXPECT_GT(account.between(core::Time(3s), core::Time(4s)).all.failed_share(), 0.95);
  EXPECT_EQ(account.between(core::Time(4100ms), core::Time(10s)).all.failed, 0u);
  EXPECT_GT(account.recent(core::Time(4s)).all.failed, 70u) << "scrubbed back";
  EXPECT_EQ(said(run), "");

  EXPECT_EQ(account.whole_run().incidents.size(), 1u);
  EXPECT_EQ(summarize(account).verdict,
            "100 % of view requests failed for 1.0 s, from 3.0 s to 4.0 s, after `crash api; skew "
            "users +1ms`.");
  // Its stretch is longer than the outage, so its share is not the worst one.
  EXPECT_TRUE(summarize(account).details.at(0).starts_with("In the 2.0 s up to "))
      << summarize(account).details.at(0);
}

TEST(Outcome, BlamesACrashForTheSlowRequestsThatItHasCutOff) {
  SystemRun run(users_of_api("rate = 8") +
                group("api", "service", 1, R"(on.pay = ["wait 700ms"])"));
  run.apply("set api workers=64");
  run.run_for(10s);
  run.apply("crash api");
  run.run_for(4s);
  const std::string verdict = summarize(run.stats.account()).verdict;
  EXPECT_TRUE(verdict.ends_with("after `crash api`.")) << verdict;
}

TEST(Outcome, DoesNotSayThatAnOutageLastsOnceTheUsersHaveStopped) {
  SystemRun run(users_of_api("rate = 100") + kPlainApi);
  run.run_for(3s);
  run.apply("crash api");
  run.run_for(4s);
  EXPECT_TRUE(summarize(run.stats.account()).verdict.contains(" to the end"));
  run.apply("load off");
  run.run_for(10s);
  run.apply("restart api");
  const std::string verdict = summarize(run.stats.account()).verdict;
  EXPECT_TRUE(verdict.contains("for 4.0 s, from 3.0 s to the last request at 7.0 s")) << verdict;
}

TEST(Outcome, KnowsHowLongFailedCallsHaveTaken) {
  SystemRun run(users_of_api("rate = 100") + kPlainApi);
  run.apply("set users to.api.timeout=300ms");
  run.apply("set users to.api.retry.attempts=1");
  run.apply("pause api");
  run.run_for(1s);
  const Outcome outage = run.measure(2s);
  const Connection& calls = *outage.find_connection("users", "api");
  EXPECT_EQ(calls.answer_ms, 0);
  EXPECT_NEAR(calls.mean_wait_ms(), 300, 5);
}

TEST(Outcome, DoesNotBlameTheRepairOfABriefFault) {
  SystemRun run(users_of_api("rate = 100") + kPlainApi);
  run.run_for(5s);
  run.apply("partition users | api");
  run.run_for(200ms);
  run.apply("heal");
  run.run_for(4s);
  const std::string verdict = summarize(run.stats.account()).verdict;
  EXPECT_NE(verdict.find("after `partition"), verdict.npos) << verdict;
}

TEST(Outcome, DoesNotVouchForMessagesThatAreStillMissing) {
  SystemRun run(R"(group = [
    { name = "users", kind = "users", count = 1, to = ["api"], settings.rate = 100 },
    { name = "api", kind = "service", count = 1, on.pay = "events.publish paid" },
    { name = "events", kind = "topic-broker", count = 1, settings.capacity = 300 },
    { name = "mail", kind = "service", count = 1, settings.workers = 1, on."events.paid" = "wait 50ms" },
  ])");
  run.run_for(8s);
  const std::string told = testing::PrintToString(summarize(run.stats.account()).details);
  EXPECT_EQ(told.find("no message was lost"), told.npos) << told;
  EXPECT_NE(told.find("had not reached mail"), told.npos) << told;
}

TEST(Outcome, DoesNotVouchForMessagesInAnOutbox) {
  SystemRun run(R"(group = [
    { name = "users", kind = "users", count = 1, to = ["api"], settings.rate = 20 },
    { name = "api", kind = "service", count = 1, on.pay = "db.put; events.publish paid via outbox" },
    { name = "db", kind = "database", count = 1 },
    { name = "events", kind = "topic-broker", count = 1 },
    { name = "mail", kind = "service", count = 1, on."events.paid" = "work 1ms" },
  ])");
  const auto told = [&] { return testing::PrintToString(summarize(run.stats.account()).details); };
  run.run_for(3s);
  EXPECT_NE(told().find("no message was lost"), std::string::npos) << told();
  run.apply("crash events");
  run.run_for(8s);
  EXPECT_EQ(told().find("no message was lost"), std::string::npos) << told();
  EXPECT_NE(told().find("had not left an outbox"), std::string::npos) << told();
}

TEST(Outcome, TheWorstMomentLiesInTheOutageThatIsTold) {
  SystemRun run(users_of_api("rate = 100") + kPlainApi);
  run.run_for(2s);
  run.apply("crash api");
  run.run_for(1s);
  run.apply("restart api");
  run.run_for(6s);
  run.apply("set api.errors=0.3");
  run.run_for(8s);
  const Summary summary = summarize(run.stats.account());
  EXPECT_TRUE(summary.verdict.ends_with("after `set api.errors=0.3`.")) << summary.verdict;
  EXPECT_GT(summary.worst, core::Time(9s));
}

TEST(Outcome, AnIncidentIsNotOverBecauseItsLatestTimeoutsAreStillToCome) {
  SystemRun run(users_of_api("rate = 200") + kPlainApi);
  run.run_for(3s);
  run.apply("loss users <-> api 30%");
  run.run_for(4s);
  const std::vector<Incident> incidents = run.stats.account().whole_run().incidents;
  ASSERT_EQ(incidents.size(), 1u);
  EXPECT_FALSE(incidents[0].until);
}

TEST(Outcome, ARareEndpointThatAlwaysFailsIsNamedAtEveryMoment) {
  SystemRun run(users_of_api("rate = 200, request = { view = 1 }") +
                group("api", "service", 1, "on.view = [\"work 1ms\"]\non.refund = [\"bank.pay\"]") +
                group("bank", "service", 1, R"(on.pay = ["work 1ms"])"));
  run.apply("crash bank");
  for (int refunds = 0; refunds < 3; ++refunds) {
    run.apply("send users call refund");
    run.run_for(5s);
  }
  for (int i = 0; i < 8; ++i, run.run_for(500ms)) {
    EXPECT_LT(present(run).all.failed_share(), 0.01);
    EXPECT_EQ(present(run).endpoint("refund").failed_share(), 1);
    EXPECT_NE(said(run).find("refund requests"), std::string::npos) << said(run);
    EXPECT_TRUE(said(run).ends_with("View requests are unaffected.")) << said(run);
  }
}

TEST(Outcome, ANoIsNotAnError) {
  SystemRun run(users_of_api("rate = 100, keys.count = 1000") +
                group("api", "service", 2,
                      R"(on.withdraw = ["db.txn get acct:{key} require 5 add acct:{key} -5"])") +
                group("db", "database", 1));
  run.run_for(1s);
  const Outcome measured = run.measure(3s);
  EXPECT_GT(measured.all.declined, 250u);
  EXPECT_EQ(measured.all.served + measured.all.failed, 0u);
  EXPECT_TRUE(measured.all.percentile_ms(0.5));
  EXPECT_EQ(measured.find_connection("api", "db")->failed, 0u);
  EXPECT_FALSE(measured.headline());
}

TEST(Outcome, AConnectionFailsWhileItsBreakerLetsNothingThrough) {
  SystemRun run(
      users_of_api("rate = 100") +
      group("api", "service", 1, "on.view = [\"work 1ms\"]\non.buy = [\"orders.add\"]") +
      group("orders", "service", 1, R"(on.add = ["work 1ms"])") +
      "[[connection]]\nfrom = \"api\"\nto = \"orders\"\n"
      "settings = { timeout = \"100ms\", breakers = \"all\", breaker = { window_calls = 10, "
      "minimum_calls = 10, open_for = \"5s\", half_open_calls = 2 } }\n");
  EXPECT_EQ(run.measure(2s).find_connection("api", "orders")->failed, 0u);
  run.apply("crash orders");
  run.run_for(3s);
  const Outcome now = present(run);
  const Connection& connection = *now.find_connection("api", "orders");
  EXPECT_GT(connection.calls, 50u);
  EXPECT_EQ(connection.failed_share(), 1);
  EXPECT_EQ(said(run),
            "100 % of buy requests fail. The breaker from api to orders is open. View "
            "requests are unaffected.");

  // The headline never calls a breaker open that is not, even between two ticks.
  run.apply("restart orders");
  int times_closed = 0;
  for (int i = 0; i < 400; ++i) {
    run.run_for(10ms);
    const bool is_open = run.metric("api", "breaker_state") == 2;
    EXPECT_EQ(said(run).find("is open") != std::string::npos, is_open) << said(run);
    times_closed += said(run).find("from api to orders was open.") != std::string::npos;
  }
  EXPECT_GT(times_closed, 0);
}

TEST(Outcome, OneFailingNodeIsNamedAndNotItsGroup) {
  SystemRun run(users_of_api("rate = 150") +
                group("api", "service", 3, R"(on.view = ["work 20ms"])"));
  run.apply("set users to.api.retry.attempts=1");
  EXPECT_NEAR(run.measure(2s).find_connection("users", "api")->mean_answer_ms().value(), 24, 4);
  run.apply("crash api-2");
  run.run_for(4s);
  EXPECT_TRUE(said(run).ends_with("Node api-2 does not answer in time.")) << said(run);
  const Outcome now = present(run);
  const std::vector<Leg>& legs = now.find_connection("users", "api")->legs;
  ASSERT_EQ(legs.size(), 3u);
  for (const Leg& leg : legs) EXPECT_EQ(leg.failed, leg.callee == 3 ? leg.calls : 0);

  run.apply("crash api");
  run.run_for(4s);
  EXPECT_TRUE(said(run).ends_with("Api does not answer in time.")) << said(run);
}

TEST(Outcome, AnOverloadIsNamedBeforeTheBreakerThatItOpens) {
  SystemRun run(
      users_of_api("rate = 300") + group("api", "service", 1, R"(on.buy = ["stock.take"])") +
      group("stock", "service", 1, "on.take = [\"work 30ms\"]\nsettings = { workers = 1 }") +
      "[[connection]]\nfrom = \"api\"\nto = \"stock\"\n"
      "settings = { timeout = \"300ms\", breakers = \"all\", breaker = { window_calls = 50, "
      "minimum_calls = 50, open_for = \"5s\" } }\n");
  run.run_for(1500ms);
  EXPECT_TRUE(said(run).ends_with("Stock is overloaded, so the breaker is open.")) << said(run);
  run.run_for(3500ms);
  EXPECT_TRUE(said(run).ends_with("The breaker from api to stock is open.")) << "it is idle now";
}

TEST(Outcome, AFullBulkheadIsNamedAndNotTheIdleCalleeBehindIt) {
  SystemRun run(
      users_of_api("rate = 220") +
      group("api", "service", 1,
            "on.view = [\"rates.quote\"]\nsettings = { workers = 500, to.rates = { "
            "use_bulkhead = true, bulkhead = { calls = 2, wait = \"1s\" } } }") +
      group("rates", "service", 1, "on.quote = [\"wait 20ms\"]\nsettings = { workers = 200 }"));
  run.run_for(8s);
  EXPECT_TRUE(said(run).ends_with("Calls from api to rates wait for a bulkhead slot."))
      << said(run);
  EXPECT_EQ(present(run).endpoint("view").reason,
            "calls from `api` to `rates` wait for a bulkhead slot");
  run.apply("crash rates");
  run.run_for(8s);
  EXPECT_FALSE(said(run).contains("wait for")) << said(run);
}

TEST(Outcome, ALockIsNamedAndNotTheCallThatItDelays) {
  SystemRun run(
      users_of_api("rate = 40, keys = { count = 1000, skew = 0, hot = \"k1\", hot_share = 0.3 }") +
      group("api", "service", 1,
            "on.pay = [\"locks.acquire {key}\", \"bank.charge\"]\nsettings = { workers = 100 }") +
      group("bank", "service", 1, "on.charge = [\"wait 100ms\"]\nsettings = { workers = 200 }") +
      group("locks", "coordination", 3));
  run.run_for(20s);
  EXPECT_TRUE(said(run).ends_with("Calls from api to locks use up the time.")) << said(run);
  EXPECT_EQ(present(run).endpoint("pay").reason, "calls from `api` to `locks` use up the time");
}

TEST(Outcome, ALockThatIsNotGrantedIsNoSilentNode) {
  SystemRun run(users_of_api("rate = 60") +
                group("api", "service", 1,
                      "on.pay = \"locks.acquire all; wait 20ms\"\nsettings = { workers = 500 }") +
                group("locks", "coordination", 3));
  run.run_for(10s);
  EXPECT_EQ(present(run).endpoint("pay").reason, "`locks` does not grant the lock in time");
}

TEST(Outcome, TheQueueOfACallerIsNamedAndNotTheCallThatItDelays) {
  SystemRun run(users_of_api("rate = 200, request = { view = 4, report = 1 }") +
                group("api", "service", 1,
                      "on.view = [\"work 2ms\"]\non.report = [\"pdf.render\"]\n"
                      "settings = { workers = 10, hold_workers = true }") +
                group("pdf", "service", 1, "on.render = [\"wait 300ms\"]\nsettings.workers = 200"));
  run.run_for(15s);
  EXPECT_TRUE(said(run).contains("Api is overloaded, and its calls to pdf take 30")) << said(run);
  EXPECT_FALSE(said(run).contains("unaffected")) << said(run);
  EXPECT_TRUE(present(run).endpoint("report").reason.starts_with("`api` is overloaded"));
  run.apply("crash pdf");
  run.run_for(8s);
  EXPECT_TRUE(said(run).contains("Pdf") || said(run).contains("to pdf")) << said(run);
  EXPECT_FALSE(said(run).contains("overloaded")) << said(run);
}

TEST(Outcome, AnOverloadedGroupIsNamedAndNotItsBulkheadOrItsCallee) {
  for (const std::string calls : {"25", "1000"}) {
    SystemRun run(users_of_api("rate = 300") +
                  group("api", "service", 1,
                        "on.view = [\"stock.level\"]\nsettings.to.stock = { use_bulkhead = true, "
                        "bulkhead.calls = " +
                            calls + " }\nsettings.workers = 1000") +
                  group("stock", "service", 1,
                        "machine = \"small\"\non.level = [\"work 7ms\", \"db.get\"]\n"
                        "settings.workers = 50") +
                  group("db", "database", 1));
    run.run_for(15s);
    EXPECT_TRUE(said(run).ends_with("Stock is overloaded.")) << said(run);
  }
}

TEST(Outcome, TheOverloadedCalleeOfASlowSubscriberIsNamed) {
  SystemRun run(users_of_api("rate = 200") +
                group("api", "service", 1, "on.post = [\"events.publish posted\"]") +
                group("events", "broker", 3) +
                group("indexer", "service", 1, "on.\"events.posted\" = [\"search.add\"]") +
                group("search", "service", 1, "on.add = [\"work 10ms\"]\nsettings.workers = 1"));
  run.run_for(15s);
  EXPECT_TRUE(said(run).contains("Search is overloaded.")) << said(run);
}

TEST(Outcome, TheFullNetworkCardOfACallerIsNamedAndNotItsCallee) {
  SystemRun run(users_of_api("rate = 150, value_bytes = \"1MB\", keys.count = 10000") +
                group("api", "service", 1,
                      "machine.network_bandwidth = \"120MB\"\non.save = [\"blobs.put\"]") +
                group("blobs", "dynamo", 3, "machine = \"large\""));
  run.run_for(10s);
  EXPECT_TRUE(said(run).ends_with("The network card of api is overloaded.")) << said(run);
}

TEST(Outcome, AFullLinkIsNamedAndNotTheCardsAtItsEnds) {
  SystemRun run(users_of_api("rate = 100, value_bytes = 100000") +
                group("api", "service", 1, "on.save = \"archive.keep\"\nsettings.workers = 500") +
                group("archive", "service", 1, "on.keep = \"work 1ms\""));
  run.apply("bandwidth api -> archive 2500KiB");
  run.run_for(5s);
  EXPECT_TRUE(said(run).ends_with("The link between api and archive is overloaded.")) << said(run);
  const core::Time full = run.world.now();
  run.apply("bandwidth api -> archive off");
  run.run_for(40s);
  EXPECT_EQ(present(run).nodes.back().link, "");
  EXPECT_EQ(run.stats.account().between(full - 1s, full).nodes.back().fullest_label(), "link");
}

std::string buyers_of_one_item(int rate, const std::string& store) {
  return users_of_api("rate = " + std::to_string(rate)) +
         group("api", "service", 1,
               "on.buy = \"db.txn add sold 1 put order:{id} x\"\nsettings.workers = 500") +
         store;
}

TEST(Outcome, ARowLockIsNamedAndNotTheStoreThatTimesOut) {
  SystemRun run(buyers_of_one_item(
      150, group("db", "database", 1, "settings = { control = \"locking\", pause = \"10ms\" }")));
  run.run_for(10s);
  EXPECT_TRUE(said(run).ends_with("Transactions queue for a row lock in db.")) << said(run);
  EXPECT_EQ(present(run).endpoint("buy").reason, "transactions queue for a row lock in `db`");
  EXPECT_EQ(present(run).contention_in("db").conflicts, 0u) << "a timeout is no conflict";
  run.apply("crash db");
  run.run_for(8s);
  EXPECT_FALSE(said(run).contains("row lock")) << said(run);
}

TEST(Outcome, ConflictsAreNamedAndNotThePoolThatTheyFill) {
  SystemRun run(users_of_api("rate = 1200") +
                group("api", "service", 1, "on.save = \"db.put\"\nsettings.workers = 2000") +
                group("db", "database", 1, "machine.sync = \"40ms\""));
  run.run_for(6s);
  EXPECT_TRUE(said(run).ends_with("the same keys conflict in db.")) << said(run);
}

TEST(Outcome, HasTheWaitsForRowsInSpanner) {
  SystemRun run(buyers_of_one_item(100, group("db", "spanner", 3)));
  run.run_for(5s);
  EXPECT_GT(present(run).contention_in("db").waited_ms, 0);
}

TEST(Outcome, TheWaitsOfASubscriberForARowAreNamed) {
  SystemRun run(
      users_of_api("rate = 150") + group("api", "service", 1, "on.buy = \"events.publish sold\"") +
      group("events", "queue", 1) +
      group("books", "service", 3, "on.\"events.sold\" = \"db.txn add sold 1 put row:{id} x\"") +
      group("db", "database", 1, "settings = { control = \"locking\", pause = \"10ms\" }"));
  run.run_for(12s);
  EXPECT_TRUE(said(run).contains("Transactions queue for a row lock in db.")) << said(run);
}

TEST(Outcome, ASlowDiskIsNamedAlthoughItIsNotFull) {
  for (const std::string sync : {"150ms", "90ms"}) {
    SystemRun run(
        users_of_api("rate = 50") +
        group("api", "service", 1, "on.save = \"work 12ms; db.put\"\nsettings.workers = 1") +
        group("db", "database", 1, "machine.sync = \"" + sync + "\""));
    const Outcome outcome = run.measure(60s);
    EXPECT_TRUE(outcome.all.reason.starts_with("calls to `db` wait for its disk"))
        << outcome.all.reason;
  }
}

TEST(Outcome, ASlowCallIsNamedEvenIfTheNextIsNeverAnsweredInTime) {
  const auto reason_with = [](const std::string& first, const std::string& second) {
    const auto waiting = [](const std::string& name, const std::string& time) {
      return group(name, "service", 1, "on.find = \"wait " + time + "\"\nsettings.workers = 200");
    };
    SystemRun run(
        users_of_api("rate = 20") +
        group("api", "service", 1, "on.view = \"a.find; b.find\"\nsettings.workers = 100") +
        waiting("a", first) + waiting("b", second));
    run.run_for(8s);
    return present(run).all.reason;
  };
  EXPECT_EQ(reason_with("900ms", "150ms"), "calls from `api` to `a` use up the time");
  EXPECT_EQ(reason_with("600ms", "2s"), "`b` does not answer in time");
}

TEST(Outcome, AnEndpointIsNotGivenTheReasonOfAnother) {
  SystemRun run(
      users_of_api("rate = 100") +
      group("api", "service", 1,
            "on.buy = \"stock.take\"\non.view = \"index.find\"\nsettings.workers = 500") +
      group("stock", "service", 1, "on.take = \"wait 60ms\"\nsettings.workers = 2") +
      group("index", "service", 1, "on.find = \"wait 80%*5ms+20%*3s\"\nsettings.workers = 500"));
  const Outcome outcome = run.measure(20s);
  EXPECT_TRUE(blames(outcome.endpoint("buy").reason, "stock")) << outcome.endpoint("buy").reason;
  EXPECT_TRUE(blames(outcome.endpoint("view").reason, "index")) << outcome.endpoint("view").reason;
}

TEST(Outcome, AFullDiskQueueIsNamed) {
  SystemRun run(users_of_api("rate = 600, keys.count = 100000") +
                group("api", "service", 2, "on.view = [\"db.get\"]") +
                group("db", "database", 1, "data = \"600GB\"\nmachine.page_read = \"2ms\""));
  run.run_for(8s);
  EXPECT_TRUE(said(run).contains("The disk of db is overloaded")) << said(run);
}

TEST(Outcome, AFailingCalleeIsNamedAndNotASlowCallBeforeIt) {
  SystemRun run(
      users_of_api("rate = 50") +
      group("api", "service", 1,
            "on.pay = [\"fraud.check\", \"bank.charge\"]\nsettings = { workers = 100 }") +
      group("fraud", "service", 1, "on.check = [\"wait 300ms\"]\nsettings = { workers = 100 }") +
      group("bank", "service", 1, "on.charge = [\"wait 20ms\"]\nsettings = { errors = 0.3 }"));
  run.run_for(8s);
  EXPECT_TRUE(said(run).contains("ank")) << said(run);
  EXPECT_FALSE(said(run).contains("fraud")) << said(run);
}

TEST(Outcome, WaitingForTheFirstElectionIsNotAFailure) {
  SystemRun run(group("users", "users", 1, "to = [\"db\"]\nsettings = { rate = 100 }") +
                group("db", "raft", 3));
  for (int i = 0; i < 12; ++i) {
    run.run_for(250ms);
    EXPECT_EQ(said(run), "") << i;
  }
  EXPECT_GT(present(run).all.served, 100u);
}

TEST(Outcome, ASingleRequestStaysInViewForAWhile) {
  SystemRun run(users_of_api("active = false") + kPlainApi);
  run.run_for(3s);
  run.apply("send users call view");
  run.run_for(6s);
  EXPECT_EQ(present(run).all.served, 1u);
  run.run_for(20s);
  EXPECT_EQ(present(run).all.offered(), 0u);
}

TEST(Outcome, UtilizationAgreesWithArithmetic) {
  SystemRun run(
      users_of_api("rate = 50, arrive.process = \"even\"") +
      group("api", "service", 1, "on.view = [\"work 10ms\"]\nsettings = { workers = 1 }"));
  Account account(run.world.nodes());
  run.world.add_listener(&account);
  run.run_for(10s);
  const Outcome measured = account.between(core::Time(2s), core::Time(9s));
  EXPECT_FALSE(measured.nodes.at(0).utilization);
  EXPECT_NEAR(measured.nodes.at(1).utilization.value(), 0.5, 0.08);
  EXPECT_NEAR(measured.per_second(measured.nodes.at(1).calls), 50, 1);
}

class Subscribers : public testing::TestWithParam<std::string> {
 protected:
  static std::string system_with(const std::string& mail) {
    return users_of_api("rate = 50") +
           group("api", "service", 1, R"(on.buy = ["events.publish placed"])") +
           group("events", GetParam(), GetParam() == "broker" ? 3 : 1) +
           group("mail", "service", 1, mail);
  }
  static constexpr const char* kQuick = R"(on."events.placed" = ["work 1ms"])";
};

TEST_P(Subscribers, ThatKeepUpAreNotMentioned) {
  SystemRun run(system_with(kQuick));
  run.run_for(20s);
  const Outcome all = run.stats.account().whole_run();
  const Subscription& mail = all.subscriptions.at(0);
  EXPECT_EQ(mail.broker + " " + mail.topic + " " + mail.subscriber, "events placed mail");
  EXPECT_NEAR(static_cast<double>(mail.processed), static_cast<double>(all.all.served), 5);
  EXPECT_EQ(mail.lost + mail.doubled + mail.failed, 0u);
  EXPECT_EQ(said(run), "");
}

TEST_P(Subscribers, ThatAreDownFromTheStartAreSeenAndCatchUp) {
  SystemRun run(system_with(kQuick));
  run.apply("crash mail");
  run.run_for(12s);
  const Subscription mail = present(run).subscriptions.at(0);
  EXPECT_GT(mail.waiting, 450u);
  EXPECT_GT(mail.oldest_age, 10s);
  EXPECT_EQ(mail.health(), Health::failing);
  EXPECT_TRUE(said(run).starts_with("Messages for mail wait up to 1")) << said(run);

  run.apply("restart mail");
  run.run_for(20s);
  const Outcome all = run.stats.account().whole_run();
  EXPECT_LT(all.subscriptions.at(0).waiting, 10u);
  EXPECT_EQ(all.subscriptions.at(0).lost, 0u);
  EXPECT_EQ(said(run), "");
  EXPECT_EQ(std::ranges::count(all.incidents, true, &Incident::is_backlog), 1);
}

TEST_P(Subscribers, ThatAreTooSlowFallBehindAndLoseNothing) {
  SystemRun run(system_with("on.\"events.placed\" = [\"work 50ms\"]\nsettings = { workers = 1 }"));
  run.run_for(12s);
  const Subscription mail = present(run).subscriptions.at(0);
  EXPECT_GT(mail.processed, 0u);
  EXPECT_GT(mail.waiting, 250u);
  EXPECT_EQ(mail.lost, 0u);
  EXPECT_NE(said(run).find("They arrive faster than they are processed."), std::string::npos)
      << said(run);
}

TEST_P(Subscribers, ThatAlwaysFailAreSeen) {
  SystemRun run(system_with(R"(on."events.placed" = ["smtp.deliver"])") +
                group("smtp", "service", 1, R"(on.deliver = ["work 1ms"])"));
  run.apply("crash smtp");
  run.run_for(6s);
  EXPECT_EQ(present(run).all.failed, 0u);
  EXPECT_TRUE(said(run).starts_with("All messages for mail fail. Calls from mail to smtp fail."))
      << said(run);
}

INSTANTIATE_TEST_SUITE_P(, Subscribers, testing::Values("broker", "queue", "topic-broker"),
                         [](const auto& kind) { return kind.param.substr(0, 5); });

}  // namespace
}  // namespace outcome::system_tests
