// What an overview tells a reader who knows nothing of the runs.
#include "labs/output/overview/overview.h"

#include "labs/output/exports/overview_html.h"
#include "labs/output/overview/parts.h"
#include "labs/text/strings.h"
#include "tests/labs/analysis/compare/recipes.h"
#include "tests/support/program.h"

namespace overview::tests {
namespace {

using namespace std::chrono_literals;
using compare::recipe_for, compare::run_for, program::has;

const compare::Commands kSlowPayment{{2s, "delay payment 400ms"}, {4s, "delay payment off"}};

const FigureRow& row_named(const Overview& overview, std::string_view name) {
  for (const FigureRow& row : overview.user_figures)
    if (row.figure.name == name) return row;
  throw std::out_of_range(std::string(name));
}

TEST(Overview, OfOneRunTellsWhoSufferedForHowLongAndAfterWhat) {
  const Overview one = make_overview(
      {run_for(recipe_for("shop", 1, 7s, kSlowPayment, {"orders.to.payment.breakers=off"}))});
  EXPECT_TRUE(has(one.headline, "% of checkout requests failed for ") &&
              has(one.headline, "after `delay payment 400ms`"))
      << one.headline;
  EXPECT_TRUE(has(strings::join(one.lead, " "), "Payment does not answer in time. Browse"));
  EXPECT_TRUE(has(strings::join(one.lead, " "), "no message was lost"));
  const diagram::Sketch& worst = one.runs[0].sketches.at(one.worst_moment);
  for (const diagram::Frame& frame : worst.frames)
    EXPECT_EQ(frame.health == outcome::Health::failing, frame.name == "payment") << frame.name;
  for (const diagram::Frame& frame : one.runs[0].sketches.back().frames)
    EXPECT_EQ(frame.health, outcome::Health::normal) << frame.name;
  EXPECT_EQ(one.moments.front().text, "Before anything happened");
  EXPECT_EQ(one.moments.at(1).text, "Added 400 ms of delay at payment");
  EXPECT_EQ(one.plots.front().title, "Checkout: success");
}

TEST(Overview, BlamesThePartOfAPoolThatFails) {
  const Overview one = make_overview(
      {run_for(recipe_for("balancers-and-a-slow-server", 1, 8s, {{2s, "set old.time=200ms"}}))});
  EXPECT_TRUE(one.lead.at(0).ends_with(". Old is overloaded.")) << one.lead.at(0);
}

TEST(Overview, OfAHealthyRunRaisesNoAlarm) {
  const Overview one = make_overview({run_for(recipe_for("shop", 1, 3s))});
  EXPECT_TRUE(one.headline.starts_with("None of the ")) << one.headline;
  EXPECT_EQ(one.runs[0].summary.health, outcome::Health::normal);
  EXPECT_EQ(one.groups_left_out, 0u);
}

TEST(Overview, CountsAcknowledgedWritesThatAFailoverLoses) {
  const Overview one = make_overview({run_for(recipe_for(
      "everything-at-once", 1, 9s,
      {{1s, "partition catalog-1 | catalog-2 catalog-3 catalog-monitor"}, {6s, "heal"}}))});
  EXPECT_GT(row_named(one, "Acknowledged writes lost").values[0], 0);
  EXPECT_TRUE(has(one.headline + strings::join(one.lead, " "), "Nodes discarded "));
}

TEST(Overview, OfTwoRunsNamesTheChangeTheWinnerAndItsPrice) {
  const Runs runs{run_for(recipe_for("shop", 1, 5s, kSlowPayment, {"users.rate=100"})),
                  run_for(recipe_for("shop", 1, 5s, kSlowPayment,
                                     {"users.rate=100", "orders.to.payment.timeout=2s"}))};
  const Overview two = make_overview(runs);
  EXPECT_TRUE(two.headline.starts_with(
      "With timeout from orders to payment = 2s, 0 % of requests failed instead of "))
      << two.headline;
  EXPECT_TRUE(two.lead.at(1).starts_with("It has a price: in B, the p99 latency"))
      << two.lead.at(1);
  ASSERT_EQ(two.differences.size(), 1u);
  EXPECT_EQ(two.differences[0].values, (std::vector<std::string>{"300ms", "2s"}));
  EXPECT_EQ(two.caveats, std::vector<std::string>{});
  std::set<std::string> names;
  for (const auto* rows : {&two.user_figures, &two.inner_figures})
    for (const FigureRow& row : *rows)
      EXPECT_TRUE(names.insert(row.figure.name).second && !row.figure.unit.empty())
          << row.figure.name;
  EXPECT_TRUE(has(overview_csv(two), "\r\nusers,Checkout: failed,percent,"));
}

TEST(Overview, EachRunHasItsOwnFaultsAndAnUnfairComparisonSaysSo) {
  const Overview two =
      make_overview({run_for(recipe_for("raft-elections", 1, 4s, {{1s, "crash S1"}})),
                     run_for(recipe_for("raft-elections", 2, 3s, {{2s, "slow S2 50ms"}}))});
  EXPECT_EQ(two.runs[0].lane.faults.at(0).text, "S1 is down");
  EXPECT_EQ(two.runs[0].lane.actions.at(0).label(), "Crashed S1");
  EXPECT_EQ(two.runs[1].lane.faults.at(0).text, "slow S2 50ms");
  EXPECT_TRUE(has(exports::comparison_html(two), "The runs differ in 2 things"));
  EXPECT_TRUE(has(two.caveats.at(0), "only the first 3.0 s"));
}

TEST(Overview, APromiseOfTheLabOutweighsSpeed) {
  const auto run = [](const std::string& isolation) {
    return run_for(recipe_for("lost-update", 1, 3s, {},
                              {"clients.txn.update=change", "database.isolation=" + isolation}));
  };
  const Overview two = make_overview({run("read-committed"), run("serializable")});
  EXPECT_TRUE(has(two.headline, "= serializable, the guarantee ") &&
              two.headline.ends_with(" was kept instead of broken"))
      << two.headline;
  const Overview one = make_overview({run("read-committed")});
  EXPECT_TRUE(one.headline.ends_with(" was broken")) << one.headline;
  EXPECT_FALSE(has(strings::join(one.lead, " "), "No node noticed"));
}

TEST(Overview, AShortSpikeIsADifferenceAndTheHeadlinesFigureHasAPlot) {
  const auto run = [](const compare::Commands& commands) {
    return run_for(recipe_for("shop", 1, 20s, commands, {"users.rate=100"}));
  };
  const Overview two =
      make_overview({run({}), run({{9s, "pause gateway"}, {9s + 150ms, "resume gateway"}})});
  EXPECT_TRUE(row_named(two, "Slowest second after start-up, p99").differs);
  EXPECT_TRUE(has(two.headline, "latency")) << two.headline;
  EXPECT_EQ(two.plots.at(0).title, "Latency of answers, p99");
}

TEST(Overview, FailingFastIsBetterThanWaitingInVain) {
  const auto run = [](const std::vector<std::string>& settings) {
    return run_for(recipe_for("shop", 1, 7s, {{1s, "delay payment 400ms"}}, settings));
  };
  const Overview two = make_overview({run({}), run({"orders.to.payment.breakers=off"})});
  EXPECT_EQ(row_named(two, "Failed without any answer").best, 0u);
  EXPECT_TRUE(two.lead.back().starts_with("In each run, about ")) << two.lead.back();
}

TEST(Overview, ARunThatStopsAnsweringEarnsNoMeritForItsLatency) {
  const Overview two = make_overview(
      {run_for(recipe_for("shop", 1, 4s, {{2s, "delay gateway 30ms"}})),
       run_for(recipe_for("shop", 1, 4s, {{1s, "crash gateway"}}, {"users.deadline=300ms"}))});
  const FigureRow& latency = row_named(two, "Latency of answers, median");
  EXPECT_LT(latency.values[1], latency.values[0]);
  EXPECT_FALSE(latency.best);
  EXPECT_FALSE(has(strings::join(two.lead, " "), "price"));
}

TEST(Overview, TheFiguresOfAVeryLongRunTakeLittleMemory) {
  replay::Recipe recipe = recipe_for("raft-elections", 1, 1s);
  replay::RecipeRunner runner(recipe);
  outcome::Account account(runner.world().nodes(), {});
  runner.world().add_listener(&account);
  runner.advance_to(recipe.end, [] { return false; });
  account.advance_time(core::kStart + 24h * 365 * 30);
  EXPECT_FALSE(compare::user_figures(account, core::kStart, core::Time::max()).empty());
}

TEST(Overview, ARunIsNotTypicalIfItHasASpikeOrOtherSeedsLoseWrites) {
  const Overview plain = make_overview({run_for(recipe_for("raft-elections", 1, 1s))});
  const auto verdict = [](Overview one, const std::string& figure, std::vector<double> others) {
    add_luck(one, {.figures = {{figure, {{std::move(others)}}}}});
    return one.lead.back();
  };
  EXPECT_EQ(verdict(plain, "Acknowledged writes lost", {0, 7, 0}),
            "Other seeds disagree: \u201cAcknowledged writes lost\u201d ranges from 0 to 7.");
  EXPECT_TRUE(
      verdict(plain, "Acknowledged writes lost", {0, 0}).starts_with("This run is typical"));
  Overview spiked = plain;
  spiked.user_figures = {{{.name = "Spike",
                           .unit = "ms",
                           .clause = "it was @",
                           .noise = 2000,
                           .topic = compare::UserFigure::Topic::latency},
                          {2000}}};
  EXPECT_TRUE(verdict(spiked, "Spike", {9, 10}).starts_with("This run is unusual"));
}

TEST(Overview, TheRivalsInARowHaveValues) {
  const FigureRow row{{.name = "", .unit = "", .clause = ""}, {1, 9, std::nan("")}};
  EXPECT_EQ(rivals_in(row), (std::pair<std::size_t, std::size_t>(1, 0)));
}

TEST(Overview, AGuaranteeThatCouldNotBeCheckedIsNotPassedOver) {
  const Overview idle =
      make_overview({run_for(recipe_for("lost-update", 1, 1s, {}, {"clients.active=off"}))});
  ASSERT_FALSE(idle.caveats.empty());
  EXPECT_TRUE(idle.caveats[0].ends_with(" could not be checked.")) << idle.caveats[0];
}

TEST(Overview, AUnitAgreesWithItsNumber) {
  EXPECT_EQ(compare::text_with_unit(1, "entries"), "1 entry");
  EXPECT_EQ(compare::text_with_unit(1, "batches"), "1 batch");
  EXPECT_EQ(compare::text_with_unit(1, "calls/s"), "1 calls/s");
  EXPECT_EQ(compare::text_with_unit(2, "batches"), "2 batches");
}

TEST(Overview, OtherSeedsConfirmARealDifferenceAndNotAChanceOne) {
  const auto verdict = [](const replay::Recipe& a, const replay::Recipe& b) {
    const Runs runs{run_for(a), run_for(b)};
    Overview two = make_overview(runs);
    add_luck(two, try_other_seeds(runs, two, 2, compare::kNobody));
    return strings::join(two.lead, " ");
  };
  const auto raft = [](std::uint64_t seed, const compare::Commands& commands) {
    return recipe_for("raft-elections", seed, 3s, commands);
  };
  const std::string real = verdict(raft(1, {}), raft(1, {{1s, "delay all 20ms"}}));
  EXPECT_TRUE(has(real, "than B. That is not luck: A was better with 10 of 10")) << real;
  int flukes = 0;
  for (std::uint64_t seed = 2; seed < 6; ++seed) {
    const std::string chance =
        verdict(raft(1, {{1s, "loss all 15%"}}), raft(seed, {{1s, "loss all 15%"}}));
    EXPECT_FALSE(has(chance, "not luck")) << chance;
    flukes += has(chance, "may be luck");
  }
  EXPECT_GT(flukes, 0);
}

TEST(Overview, OtherSeedsGiveTheRangeThatAPlainLoopGives) {
  const auto recipe = [](std::uint64_t seed) {
    return recipe_for("raft-elections", seed, 2s, {{230ms, "crash leader"}, {1s, "loss all 10%"}});
  };
  const std::string name = "Requests answered";
  std::vector<double> others;
  for (std::uint64_t seed = 4; seed < 4 + compare::kLuckSeeds; ++seed)
    others.push_back(row_named(make_overview({run_for(recipe(seed))}), name).values[0]);
  const Runs runs{run_for(recipe(3))};
  Overview one = make_overview(runs);
  const compare::Luck luck = try_other_seeds(runs, one, 2, compare::kNobody);
  const auto range = luck.figures.at(name).range(0);
  EXPECT_NEAR(range.lowest, std::ranges::min(others), 1);
  EXPECT_NEAR(range.highest, std::ranges::max(others), 1);
  // Whether there is a leader to crash at that time is chance.
  EXPECT_GT(luck.with_refusals, 0u);
  EXPECT_LT(luck.with_refusals, compare::kLuckSeeds);

  Overview odd = one;
  odd.user_figures = {row_named(one, name)};
  odd.inner_figures.clear();
  Overview usual = odd;
  odd.user_figures[0].values[0] = 2 * range.highest;
  usual.user_figures[0].values[0] = range.highest;
  add_luck(odd, luck);
  add_luck(usual, luck);
  EXPECT_TRUE(odd.lead.back().starts_with("This run is unusual: requests were")) << odd.lead.back();
  EXPECT_TRUE(usual.lead.back().starts_with("This run is typical")) << usual.lead.back();
  EXPECT_TRUE(has(usual.caveats.at(0), "a command was refused"));
}

TEST(Overview, OtherSeedsAlsoJudgeWhatDiffersInside) {
  const Runs runs{run_for(recipe_for("shop", 1, 2s)),
                  run_for(recipe_for("shop", 1, 2s, {}, {"cache.ttl=20ms"}))};
  Overview two = make_overview(runs);
  add_luck(two, try_other_seeds(runs, two, 2, compare::kNobody));
  EXPECT_TRUE(std::ranges::any_of(two.inner_figures, [](const FigureRow& row) {
    return row.luck == "holds: 10 of 10";
  })) << overview_csv(two);
}

}  // namespace
}  // namespace overview::tests
