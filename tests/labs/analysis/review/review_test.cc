#include <atomic>
#include <regex>

#include "labs/analysis/review/remedies.h"
#include "labs/analysis/review/runs/experiment.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/replay/recipe.h"
#include "labs/guide/runner.h"
#include "tests/labs/analysis/review/designs.h"

namespace review {
namespace {

using namespace std::chrono_literals;

TEST(Review, TheKneeIsWhereTheWorkersAreFull) {
  const LoadTest test = run_load_test(design_of(kOneServer, {{"load", "100/s"}}));
  EXPECT_GT(test.knee, 680);
  EXPECT_LT(test.knee, 820);
  EXPECT_EQ(test.saturates, "app");
}

// Short runs hold at 84/s. But once its queue is longer than the timeout, retries keep it so.
TEST(Review, TheKneeIsARateThatAReviewOfItsOwnWouldPass) {
  const auto at = [](double rate) {
    return small_design("deadline = '3s', to.api = { timeout = '500ms', retry.attempts = 3 }",
                        "{ name = 'api', kind = 'service', count = 1, on.view = 'work "
                        "exponential(10ms)', settings = { workers = 1, time = '0ms' } }",
                        {{"load", core::text(rate) + "/s"}}, {{"soak_events", "1"}});
  };
  const LoadTest test = run_load_test(at(20));
  EXPECT_GT(test.knee, 65);
  EXPECT_EQ(test.saturates, "api");
  const Report report = quick_review(at(test.knee));
  EXPECT_TRUE(report.passes()) << summary_of(report);
}

TEST(Review, AStoreWithoutWorkersHasAKneeToo) {
  Design design = design_of(kOneServer, {{"load", "100/s"}});
  guide::apply_settings(design.system, {"db.machine.cores=1", "db.machine.overhead=40"});
  const LoadTest test = run_load_test(design);
  EXPECT_EQ(test.saturates, "db");
  EXPECT_LT(test.knee, 520);
}

// Each of two nodes is down for 6 hours a year, the zone for one, and the region for a quarter.
TEST(Review, AvailabilityAgreesWithTheRatesOfFaults) {
  const Report report =
      quick_review(design_of(kOneServer, {{"load", "150/s"}, {"availability", "99.9 %"}}));
  const Availability& found = report.availability.value();
  EXPECT_NEAR((1 - found.estimate) * 8766, 13.25, 0.1);
  EXPECT_TRUE(found.low <= found.estimate && found.estimate <= found.high);
  EXPECT_EQ(report.verdicts[1].status, Status::missed);
  EXPECT_NEAR(*report.cost->outages, 13.25 / 12 * 3600 * 150 * 0.002, 15);
}

// Three probes, 20 s apart, notice a dead node after 50 s on average. It dies 100 times a year.
TEST(Review, AvailabilityCoversEveryPhaseOfAHealthCheck) {
  const Availability found =
      quick_review(design_in("draws-miss-the-active-node")).availability.value();
  const double expected = 1 - 100 * 50 / (8766.0 * 3600);
  EXPECT_LE(found.low, expected);
  EXPECT_GE(found.high, expected);
}

TEST(Review, AnAnomalyHappensWithinItsRun) {
  for (const char* name : {"dynamo-cluster", "primary-with-failover", "cached-service"})
    for (const char* consistency : {"linearizable", "causal"}) {
      const std::string text = with_entries(catalog::load_lab(name).text, kRequirementsBlock,
                                            {{"load", "50/s"}, {"consistency", consistency}});
      const Report report = quick_review(
          read_design(name, with_entries(text, kAssumptionsBlock, {{"soak_events", "0"}})));
      for (const Verdict& verdict : report.verdicts) {
        SCOPED_TRACE(name);
        EXPECT_FALSE(std::regex_search(verdict.sentence, std::regex("[0-9.]{7} s")))
            << verdict.sentence;
      }
    }
}

TEST(Review, CostsFollowTheAssumptions) {
  const Entries required{{"load", "200/s"}, {"data", "100 GB"}};
  const Cost cost = *quick_review(design_of(kCachedStore, required, {{"node_price", "10"}})).cost;
  EXPECT_DOUBLE_EQ(cost.nodes, 90);
  EXPECT_DOUBLE_EQ(cost.storage, 3 * 100 * 0.1);
  EXPECT_GT(
      cost.traffic,
      quick_review(design_of(kCachedStore, required, {{"zone_traffic_price", "0"}})).cost->traffic);
}

TEST(Review, AFigureComesBackWhenItsRunIsShown) {
  const Report report =
      quick_review(design_of(kCachedStore, {{"load", "150/s"}, {"survive", "one node"}}));
  const FaultResult& fault = report.faults.front();
  ASSERT_GT(fault.recovery, 1s);
  EXPECT_LT(std::chrono::abs(fault.detection.value() - *fault.recovery), 1s);

  const replay::Recipe recipe = recipe_of(fault.run, "test");
  replay::RecipeRunner again(recipe);
  outcome::Account replayed = make_account(again.world());
  again.world().add_listener(&replayed);
  again.advance_to(recipe.end, [] { return false; });

  const guide::Lab lab = guide::read_lab("shown", lab_file_of(fault.run), catalog::kind_resolver());
  world::SimulatedWorld world(lab.system, lab.seed);
  guide::LabState stats(world.nodes());
  outcome::Account played = make_account(world);
  world.add_listener(&stats);
  world.add_listener(&played);
  EXPECT_TRUE(guide::run_lab(lab, world, stats, {}).passed());

  const auto crash = std::ranges::find_if(
      fault.run.commands, [](const auto& given) { return given.second.starts_with("crash"); });
  for (const outcome::Account* account : {&replayed, &played})
    EXPECT_EQ(account->requests(core::kStart, recipe.end).last_failure.value() - crash->first,
              fault.recovery);
}

TEST(Review, ItsResultDoesNotDependOnTheThreads) {
  const Design design =
      design_of(edited(kOneServer, "count = 1", "count = 3"),
                {{"load", "150/s"}, {"availability", "99.9 %"}, {"consistency", "linearizable"}},
                {{"search_runs", "4"}});
  const Report one = run_review(design, {.threads = 1, .is_thorough = false});
  const Report many = run_review(design, {.threads = 5, .is_thorough = false});
  EXPECT_TRUE(one.passes()) << summary_of(one);
  EXPECT_EQ(summary_of(one), summary_of(many));
  EXPECT_EQ(one.availability->low, many.availability->low);
  EXPECT_LT(one.availability->low, one.availability->high);
}

TEST(Review, WhatACancelledOneHasNotMeasuredIsNotMet) {
  std::atomic<bool> goes_on = true;
  const Report report = run_review(
      design_of(kCachedStore, {{"load", "150/s"}, {"survive", "one node"}}),
      {.go_on = [&] { return goes_on.load(); },
       .on_progress = [&](const Report& so_far) { goes_on = so_far.count(Status::met) == 0; }});
  EXPECT_EQ(report.verdicts[0].status, Status::met);
  EXPECT_EQ(report.verdicts[1].status, Status::not_measured);
  EXPECT_FALSE(report.is_complete || report.passes());
}

TEST(Review, WritesThatItCannotSeeAreNotCalledSafe) {
  const Report report = quick_review(design_of(
      R"(group = [{ kind = "users", to = ["service"] }, { kind = "service", count = 2, on.save = ["memory.put"], on.view = ["memory.get"] }])",
      {{"load", "150/s"}, {"consistency", "causal"}, {"survive", "one node"}}));
  EXPECT_EQ(report.count(Status::missed), 2u) << summary_of(report);
}

TEST(Review, AFailoverCountsEvenIfUsersWaitItOut) {
  const Report report = quick_review(design_of(
      R"(group = [{ kind = "users", to = ["raft"], settings = { deadline = "9s" } },
                  { kind = "raft", count = 3, settings = { election_timeout = "1s..2s" } }])",
      {{"load", "150/s"}, {"survive", "one node, within 500 ms"}}));
  EXPECT_EQ(report.verdicts[1].status, Status::missed) << summary_of(report);
  EXPECT_GT(report.faults[0].recovery, 900ms);
}

TEST(Review, ShardsThatRefuseTransactionsAreNotSerializable) {
  const std::string_view system =
      R"(group = [{ kind = "users", to = ["raft"] }, { kind = "raft", shards = 1 }])";
  const Entries required{{"load", "150/s"}, {"consistency", "serializable"}};
  EXPECT_TRUE(quick_review(design_of(system, required)).passes());
  EXPECT_FALSE(quick_review(design_of(edited(system, "1", "2"), required)).passes());
}

TEST(Review, ACacheHelpsAlthoughNobodyHasWrittenYet) {
  const std::string system = edited(kCachedStore, "\"1ms\"", "\"200ms\"");
  const Report report =
      quick_review(design_of(system, {{"load", "300/s, 0 % writes"}, {"data", "1 MB"}}));
  EXPECT_TRUE(report.passes()) << summary_of(report);
  EXPECT_NE(report.verdicts[0].sentence.find("exist in `db`"), std::string::npos);
  // Without data and without writes, nothing says that those keys exist.
  EXPECT_TRUE(ends_as(Status::not_measured, "give it a `preload`",
                      design_of(system, {{"load", "300/s, 0 % writes"}})));
}

TEST(Review, ASystemWithoutUsersIsRefused) {
  EXPECT_THROW(quick_review(design_of(R"(group = [{ kind = "raft" }])", {{"load", "5/s"}})),
               guide::BadLab);
}

TEST(Review, DescriptorsNameOnlyWhatExists) {
  std::set<std::string> known{""};
  catalog::load_new_families();
  for (const world::Kind* kind : catalog::kinds()) {
    known.insert(kind->name);
    for (const auto* list : {&kind->settings, &kind->connection_settings,
                             &(kind->library ? kind->library : kind)->settings})
      for (const core::SettingInfo& setting : *list) known.insert(setting.name);
  }
  std::vector<std::string_view> lists;
  std::vector<core::Remedy> all;
  for (std::size_t i = 0; i < names(core::Weakness{}).size(); ++i)
    for (const core::Remedy* remedy : remedies_for({}, static_cast<core::Weakness>(i)))
      all.push_back(*remedy);
  for (const world::Kind* kind : catalog::kinds()) {
    const core::WorkloadControls& users = kind->descriptor.workload;
    lists.insert(lists.end(), users.contention.begin(), users.contention.end());
    lists.insert(lists.end(), {users.read_share, users.key_count, users.value_size, users.steady,
                               users.own_mix, users.connections, users.traceable, users.uncached,
                               users.no_contention, users.statements, users.transactions});
    std::ranges::copy(kind->descriptor.remedies, std::back_inserter(all));
  }
  for (const core::Remedy& remedy : all)
    lists.insert(lists.end(), {remedy.settings, remedy.callers, remedy.kind});
  for (const std::string_view list : lists)
    for (const std::string_view word : strings::split(list, ' '))
      EXPECT_TRUE(known.contains(std::string(word.substr(0, word.find('='))))) << word;
}

struct Miss {
  std::string name, system;
  Entries requirements;  // The last verdict is the one that is missed.
  friend void PrintTo(const Miss& miss, std::ostream* out) { *out << miss.name; }
};

class ReviewFix : public testing::TestWithParam<Miss> {};

TEST_P(ReviewFix, HasTheEffectAndThePriceThatItSays) {
  const Design design = design_of(GetParam().system, GetParam().requirements);
  const Report before = quick_review(design, /*tries_fixes=*/true);
  ASSERT_EQ(before.verdicts.back().status, Status::missed) << summary_of(before);
  ASSERT_TRUE(before.verdicts.back().fix) << summary_of(before);
  const Fix& fix = *before.verdicts.back().fix;
  const Report after =
      quick_review(read_design("fixed", with_block(design.text, kSystemBlock, fix.system)));
  EXPECT_TRUE(fix.is_enough && after.passes()) << summary_of(before) << summary_of(after);
  EXPECT_EQ(after.verdicts.back().figure, fix.effect);
  EXPECT_DOUBLE_EQ(after.cost->total() - before.cost->total(), fix.dollars);
}

std::vector<Miss> misses() {
  const std::string one(kOneServer), five = strings::replace_all(one, "count = 1", "count = 5");
  const std::string memory =
      R"(group = [{ kind = "users", to = ["service"] }, { kind = "service" }])";
  return {
      {"load", one, {{"load", "3,000/s"}}},
      {"latency", one, {{"load", "750/s"}, {"latency", "99 % under 30 ms"}}},
      {"distance",
       one,
       {{"load", "150/s"},
        {"users", "Virginia, Tokyo"},
        {"latency", "75 % of reads under 100 ms"}}},
      {"availability", one, {{"load", "150/s"}, {"availability", "99.99 %"}}},
      {"consistency",
       std::string(kCachedStore),
       {{"load", "150/s"}, {"consistency", "linearizable"}}},
      {"restart", memory, {{"load", "150/s"}, {"survive", "a restart"}}},
      {"seamless", five, {{"load", "150/s"}, {"survive", "one node, without errors"}}},
      {"region", one, {{"load", "150/s"}, {"survive", "one region"}}},
      {"partition", five, {{"load", "150/s"}, {"survive", "any partition, may lose writes"}}},
      {"budget", five, {{"load", "150/s"}, {"survive", "one node"}, {"budget", "$750 a month"}}}};
}
INSTANTIATE_TEST_SUITE_P(Each, ReviewFix, testing::ValuesIn(misses()),
                         testing::PrintToStringParamName());

// As a person does who opens that run.
outcome::Requests requests_in_replay(const Evidence& run) {
  const replay::Recipe recipe = recipe_of(run, "test");
  replay::RecipeRunner again(recipe);
  outcome::Account account = make_account(again.world());
  again.world().add_listener(&account);
  again.advance_to(recipe.end, [] { return false; });
  return account.requests(run.focus - 2s, run.end);
}

TEST(Review, ADoubtShowsTheRunThatHasRaisedIt) {
  for (const char* name :
       {"grown-thread-times-out", "first-election-starts-a-storm", "survivor-starts-a-storm"}) {
    const Verdict verdict = quick_review(design_in(name)).verdicts.back();
    ASSERT_EQ(verdict.status, Status::not_measured) << name;
    EXPECT_GT(requests_in_replay(verdict.run).failed_share(), 0.01)
        << name << ": " << verdict.sentence;
  }
}

}  // namespace
}  // namespace review
