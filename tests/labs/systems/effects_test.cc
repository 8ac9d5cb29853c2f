// Business rules and the hazards of handlers, in a plain run and under the fuzzer.
#include "labs/analysis/fuzz/search.h"
#include "tests/labs/systems/system_run.h"

namespace systems {
namespace {

// Users call `api`, and each account in `db` begins with 20.
std::string lab_with_rules(const std::string& steps, const std::string& rules,
                           const std::string& more = "") {
  return "# Effects\n\n```requirements\nrules = '" + rules + "'\n```\n\n```system\n" +
         group("users", "users", 1, "to = ['api']\nsettings = { rate = 100, keys.count = 3 }") +
         group("api", "service", 2, "on.buy = '" + steps + "'") +
         group("db", "database", 1, "preload = 1000\npreload_value = '20'") + more + "```\n";
}

// What a run's checks report, each as "NAME: SENTENCE".
class EffectReports : public record::Listener {
 public:
  EffectReports(const std::string& lab, const std::vector<std::string>& commands = {}) {
    SystemRun run(guide::read_lab("effects", lab, catalog::kind_resolver()).system);
    run.world.add_listener(this);
    for (const std::string& command : commands) {
      run.run_for(2s);
      run.apply(command);
    }
    run.run_for(12s);
  }
  void on_name(record::NameId id, std::string_view name) override { names_[id] = name; }
  void on_event(const record::Event& event, core::BytesView body) override {
    const auto add_to = [&](std::string& text) {
      text += names_[event.type] + ": " + std::string(body.begin(), body.end());
    };
    if (event.kind == record::EventKind::violation) add_to(violations);
    if (event.kind == record::EventKind::note && event.value == 1) add_to(alerts);
  }

  std::string violations, alerts;

 private:
  std::map<record::NameId, std::string> names_;
};

constexpr char kRacySale[] = "db.get; work 40ms; db.add {key} -1 above 0",
               kAtomicSale[] = "db.txn get {key} require 1 add {key} -1";
constexpr char kTwoHalves[] = "db.add {key} -5; wait 50ms; db.add k999 5",
               kOneTransfer[] = "db.txn add {key} -5 add k999 5";

TEST(LiveEffects, ARaceBreaksABoundAndIsNamedUnasked) {
  const EffectReports racy(lab_with_rules(kRacySale, "k* is never negative"));
  EXPECT_TRUE(racy.violations.starts_with("k* is at least 0: ")) << racy.violations;
  EXPECT_TRUE(racy.alerts.starts_with("lost update: ")) << racy.alerts;
  const EffectReports atomic(lab_with_rules(kAtomicSale, "k* is never negative"));
  EXPECT_EQ(atomic.violations + atomic.alerts, "");
}

// Each store begins with that many seats in `k0`. Users call `api`, and may sell ten in all.
std::string lab_with_seats(int seats, const std::string& groups, const std::string& cells = "") {
  const std::string stock = "preload = 1\npreload_value = '" + std::to_string(seats) + "'\n";
  return "# Seats\n\n```requirements\nrules = 'at most 10 sold'\n```\n\n```system\n" +
         group("users", "users", 1, "to = ['api']\nsettings.rate = 50") + groups +
         group("east", "database", 1, stock + cells) + group("west", "database", 1, stock) +
         "```\n";
}
std::string sale_in(const std::string& store) {
  return store + ".txn get k0 require 1 add k0 -1 add sold 1";
}
std::string two_box_offices(int seats) {
  return lab_with_seats(seats,
                        group("api", "proxy", 1, "to = ['a', 'b']\nsettings.one_pool = true") +
                            group("a", "service", 1, "on.buy = '" + sale_in("east") + "'") +
                            group("b", "service", 1, "on.buy = '" + sale_in("west") + "'"));
}

TEST(LiveEffects, ABoundIsAboutTheSumOfStoresThatCountApart) {
  EXPECT_EQ(EffectReports(two_box_offices(10)).violations,
            "sold* is at most 10: `sold` reaches 20 in `east` and `west` together, but must be at "
            "most 10.");
  EXPECT_EQ(EffectReports(two_box_offices(5)).violations, "");
  const std::string cells =
      group("api", "cell-router", 1, "to = ['a']") +
      group("a", "service", 1, "cells = 2\non.buy = '" + sale_in("east") + "'");
  EXPECT_TRUE(EffectReports(lab_with_seats(10, cells, "cells = 2"))
                  .violations.contains("reaches 20 in the cells of `east` together"));
  EXPECT_EQ(EffectReports(lab_with_seats(5, cells, "cells = 2")).violations, "");
}

TEST(LiveEffects, AMirrorOfACountIsNotAddedToIt) {
  const auto selling = [](const std::string& more) {
    return group("api", "service", 1, "on.buy = '" + sale_in("east") + more + "'");
  };
  const auto mirror = [](const std::string& handler) {
    return group("mirror", "service", 1, handler);
  };
  for (const std::string& groups :
       {selling("; west.add sold 1"), selling(" & " + sale_in("west")),
        selling("; events.publish sale via outbox") + group("events", "queue", 1) +
            mirror("on.'events.sale' = 'west.add sold 1'"),
        selling("") + mirror("on.every-1s = 'east.get sold; west.put sold {result}'"),
        selling("") + mirror("on.every-100ms = '" + sale_in("west") + "'")})
    EXPECT_EQ(EffectReports(lab_with_seats(10, groups)).violations, "") << groups;
}

TEST(LiveEffects, ARuleAboutNoKeySaysSo) {
  const EffectReports misspelled(lab_with_rules(kRacySale, "stock:* is never negative"));
  EXPECT_NE(misspelled.alerts.find("nothing to check"), std::string::npos) << misspelled.alerts;
}

TEST(LiveEffects, ANumberThatIsTooLargeIsNotTakenForAMissingEffect) {
  const EffectReports huge(
      lab_with_rules("db.add micros 100000000000", "each buy adds 100000000000 to micros"));
  EXPECT_NE(huge.alerts.find("too large to check"), std::string::npos) << huge.alerts;
}

TEST(LiveEffects, ASumIsWrongOnlyIfItStaysSo) {
  const std::string rule = "the sum of k* is constant";
  const std::vector<std::string> crash{"crash api", "restart api"};
  EXPECT_EQ(EffectReports(lab_with_rules(kTwoHalves, rule)).alerts, "");
  EXPECT_TRUE(
      EffectReports(lab_with_rules(kTwoHalves, rule), {"crash db", "restart db", "load off"})
          .alerts.starts_with(rule));
  EXPECT_EQ(EffectReports(lab_with_rules(kOneTransfer, rule), crash).alerts, "");
}

TEST(LiveEffects, ARetryDoublesAnEffectButASecondCallDoesNot) {
  const std::string lab =
      lab_with_rules("bank.charge; bank.charge; wait 30ms", "",
                     group("bank", "service", 2, "on.charge = 'db.add {key} 1'"));
  EXPECT_EQ(EffectReports(lab).alerts, "");
  const EffectReports retried(
      lab, {"set users to.api.retry.attempts=3", "set users to.api.timeout=30ms"});
  EXPECT_TRUE(retried.alerts.starts_with("doubled effect: ")) << retried.alerts;
  EXPECT_EQ(retried.violations, "");
}

TEST(LiveEffects, ARowMissesItsMessageOnlyWithoutAnOutbox) {
  const auto lab = [](const std::string& how) {
    return lab_with_rules("db.put order:{id}; events.publish placed" + how, "",
                          group("events", "queue", 1));
  };
  EXPECT_EQ(EffectReports(lab("")).alerts, "");
  EXPECT_TRUE(EffectReports(lab(""), {"crash events"}).alerts.starts_with("dual write: "));
  EXPECT_EQ(EffectReports(lab(" via outbox"), {"crash events"}).alerts, "");
}

check::Search::Finding first_broken_rule(const std::string& lab) {
  const check::Search search({.name = "effects", .lab_text = lab});
  for (std::uint64_t seed = 1; seed <= 16; ++seed)
    if (const check::FuzzResult run = search.run_seed(seed);
        run.failure != check::FuzzResult::Failure::none)
      return search.investigate(seed, run, {});
  return {};
}

TEST(FuzzedEffects, ABrokenRuleIsFoundAndShrunkToALab) {
  for (const auto& [rule, wrong, right, words] :
       {std::array<const char*, 4>{"k* is never negative", kRacySale, kAtomicSale, "reaches -1"},
        {"the sum of k* is constant", kTwoHalves, kOneTransfer, "has changed"}}) {
    const check::Search::Finding found = first_broken_rule(lab_with_rules(wrong, rule));
    EXPECT_NE(found.description.find(words), std::string::npos) << found.description;
    EXPECT_NE(found.lab_text, "") << rule;
    EXPECT_EQ(first_broken_rule(lab_with_rules(right, rule)).description, "");
  }
}

TEST(FuzzedEffects, ABoundIsAboutTheSumOfStoresThatCountApart) {
  EXPECT_TRUE(first_broken_rule(two_box_offices(10)).description.contains("together"));
  EXPECT_EQ(first_broken_rule(two_box_offices(5)).description, "");
}

TEST(FuzzedEffects, ASubscriberMustBecomeFreshAgain) {
  const auto taking = [](const std::string& time) {
    return first_broken_rule(
               lab_with_rules(
                   "db.get; jobs.publish paid", "mail is at most 2 s behind",
                   group("jobs", "queue", 1) +
                       group("mail", "service", 1, "on.'jobs.paid' = 'wait " + time + "'")))
        .description;
  };
  EXPECT_NE(taking("500ms").find("`mail`"), std::string::npos);
  EXPECT_EQ(taking("1ms"), "");
}

TEST(FuzzedEffects, AHazardIsNamedAndAnUnreadableRuleIsRefused) {
  const check::FuzzResult run =
      check::Search({.name = "effects", .lab_text = lab_with_rules(kRacySale, "")}).run_seed(1);
  EXPECT_TRUE(run.hazards.contains("lost update"));
  EXPECT_EQ(run.reason, "");
  EXPECT_THROW(
      check::Search({.name = "effects", .lab_text = lab_with_rules(kRacySale, "k* is nice")}),
      check::BadSearch);
}

}  // namespace
}  // namespace systems
