// From requirements to reviewed designs, or to the reason why there can be none.
#include "labs/analysis/advice/advice.h"

#include <gtest/gtest.h>

#include <set>

#include "labs/engine/catalog/labs.h"
#include "labs/text/strings.h"
#include "mechanisms/core/rng.h"
#include "tests/labs/analysis/advice/reports.h"
#include "tests/support/trials.h"

namespace {

using namespace std::chrono_literals;
using advice::Advice;
using advice::Candidate;
using review::Entries;
using review::Topic;

const Entries kShortReviews{{"soak_events", "0"}, {"search_runs", "3"}};
Entries reviews_of_this_tier() { return long_run() ? Entries{} : kShortReviews; }

Advice unreviewed_advice(const Entries& requirements) {
  return advice::advise(requirements, {}, {.go_on = [] { return false; }});
}

Entries draw_requirements(std::uint64_t seed) {
  core::Rng rng(core::derive_seed(seed, "requirements"));
  const auto any_of = [&](std::vector<std::string> texts) {
    return texts[rng.below(texts.size())];
  };
  Entries drawn;
  drawn["load"] = any_of({"50/s", "10 million a day", "200/s, peaks of 1,000/s",
                          "80/s, peaks of 5,000/s", "500/s, peaks of 30,000/s"});
  drawn["load"] += any_of({"", ", 5 % writes", ", 30 % writes", ", 70 % writes"});
  drawn["latency"] =
      any_of({"", "99 % under 1 s", "99 % under 500 ms", "95 % of reads under 300 ms",
              "99 % under 20 ms", "90 % of writes under 10 ms"});
  drawn["availability"] = any_of({"", "", "99 %", "99.9 %", "99.99 %", "99.999 %"});
  drawn["consistency"] = any_of({"", "eventual", "monotonic reads", "read your own writes",
                                 "causal", "linearizable", "serializable"});
  drawn["survive"] = any_of({"", "a restart", "the loss of one node", "the loss of one zone",
                             "the loss of one region", "any partition"});
  if (!drawn["survive"].empty())
    drawn["survive"] += any_of({"", ", within 5 s", ", without errors", ", may lose writes"});
  drawn["budget"] = any_of(
      {"", "", "", "$30,000 a month", "$50,000 a month", "$1,000,000 a year", "$50 a month"});
  drawn["users"] =
      any_of({"", "", "Frankfurt", "Sydney", "Virginia and Ireland", "Oregon, Virginia and Tokyo"});
  drawn["data"] = any_of({"", "50 GB", "2 TB"});
  return drawn;
}

// The test's own rule, for the values above: which requirement stands against the others, if any.
std::optional<Topic> impossible_topic(const review::Requirements& required) {
  const auto survival = required.survival.value_or(review::Requirements::Survival{});
  const bool is_strong = required.consistency >= review::Consistency::linearizable;
  const bool needs_own_writes =
      required.consistency >= review::Consistency::read_your_writes && survival.within == 0s;
  if ((is_strong || needs_own_writes) && survival.disaster == review::Disaster::partition)
    return Topic::survival;
  const bool loses_region = survival.disaster == review::Disaster::region;
  const bool writes_travel =
      is_strong ? loses_region || required.users.size() > 1 || required.availability > 0.99998
                : loses_region && !survival.may_lose_writes;
  if (writes_travel && required.latency && required.latency->limit < 24ms) return Topic::latency;
  if (required.budget && *required.budget < review::Assumptions{}.node_price) return Topic::budget;
  return std::nullopt;
}

bool has_design(const Advice& given) {
  return std::ranges::any_of(given.candidates,
                             [](const Candidate& candidate) { return candidate.report.passes(); });
}

bool shows_conflict(const Advice& given) {
  return !given.conflicts.empty() && !given.conflicts[0].run.empty();
}

std::string summary_of(const Advice& given) {
  std::string text;
  for (const Candidate& candidate : given.candidates) text += unmet_requirements(candidate.report);
  return text;
}

constexpr int kDraws = 50;
class DrawnRequirements : public testing::TestWithParam<int> {};

TEST_P(DrawnRequirements, GetAPassingDesignOrAConflict) {
  const Entries requirements = draw_requirements(GetParam());
  SCOPED_TRACE(review::with_entries("", review::kRequirementsBlock, requirements));
  bool is_answered = false;
  const Advice given = advice::advise(requirements, reviews_of_this_tier(),
                                      {.threads = 1,
                                       .go_on = [&] { return !is_answered; },
                                       .on_progress =
                                           [&](const Advice& so_far) {
                                             is_answered =
                                                 has_design(so_far) || shows_conflict(so_far);
                                           }});
  const auto impossible = impossible_topic(review::parse_requirements(requirements));
  ASSERT_EQ(has_design(given), !impossible) << summary_of(given);
  ASSERT_EQ(given.conflicts.empty(), !impossible) << summary_of(given);
  if (!impossible) return;
  EXPECT_EQ(given.conflicts[0].topics[0], *impossible);
  EXPECT_TRUE(shows_conflict(given)) << summary_of(given);
}
INSTANTIATE_TEST_SUITE_P(Fifty, DrawnRequirements, testing::Range(0, kDraws));

TEST(Advise, AHobbyAppFitsASmallBudget) {
  const Advice given = advice::advise(
      {{"load", "10,000 a day"}, {"budget", "$100"}, {"data", "5 GB"}}, kShortReviews, {});
  EXPECT_TRUE(has_design(given) && given.conflicts.empty()) << summary_of(given);
}

TEST(Advise, ManyWritesGoToALeaderlessStoreFirst) {
  const Advice given = unreviewed_advice({{"load", "2,000/s, 95 % writes"}, {"data", "20 TB"}});
  EXPECT_TRUE(given.candidates.at(0).title.starts_with("Leaderless"));
}

TEST(Advise, ANearMissDoesNotClaimWhatItGivesUp) {
  const Advice given = unreviewed_advice({{"load", "20/s, 50 % writes"},
                                          {"latency", "p99 < 50 ms"},
                                          {"consistency", "strong"},
                                          {"users", "US and Europe"}});
  ASSERT_EQ(given.candidates.back().title, "A leader in every place");
  const std::string reasons = strings::join(given.candidates.back().reasons, " ");
  EXPECT_EQ(reasons.find("one order of writes"), std::string::npos) << reasons;
  EXPECT_NE(reasons.find("for comparison"), std::string::npos) << reasons;
}

TEST(Advise, MostOfTheDrawnRequirementsCanBeMet) {
  int possible = 0;
  for (int seed = 0; seed < kDraws; ++seed)
    possible += !impossible_topic(review::parse_requirements(draw_requirements(seed)));
  EXPECT_GE(possible, 35);
}

void expect_real_names(const Candidate& candidate) {
  for (const std::string& lab : candidate.labs) EXPECT_NE(catalog::lab_title(lab), "") << lab;
  const auto metrics = review::read_design("candidate", candidate.text).system.metrics();
  for (const std::string& sentence : candidate.monitor) {
    const auto parts = strings::split(sentence, '`');
    EXPECT_GT(parts.size(), 1u) << sentence;
    for (std::size_t i = 1; i < parts.size(); i += 2)
      EXPECT_GT(std::ranges::count(metrics, parts[i], &core::Metric::name), 0) << parts[i];
  }
}

TEST(Advise, EveryCandidateExplainsItselfWithItsOwnMetricsAndRealLabs) {
  std::set<std::string> titles;
  for (std::uint64_t seed = 0; seed < trials(100, 2000); ++seed) {
    const Advice given = unreviewed_advice(draw_requirements(seed));
    EXPECT_FALSE(given.is_complete || has_design(given));
    EXPECT_TRUE(given.candidates.size() == 2 || given.candidates.size() == 3);
    for (const Candidate& candidate : given.candidates) {
      titles.emplace(strings::split(candidate.title, ',')[0]);
      for (const auto& list : {candidate.reasons, candidate.gives_up, candidate.avoid,
                               candidate.monitor, candidate.limits, candidate.labs})
        EXPECT_TRUE(!list.empty() && strings::join(list, "").find('$') == std::string::npos)
            << candidate.title;
      expect_real_names(candidate);
    }
  }
  EXPECT_EQ(std::ssize(titles),
            std::ranges::count_if(catalog::design_files(), [](const auto& file) {
              return file.name.starts_with("architectures/");
            }));
}

TEST(Advise, CandidatesGrowWithTheLoadUpToTheLargestSystem) {
  std::size_t before = 0;
  for (const char* load : {"100/s", "100,000/s", "10,000,000/s"}) {
    const Advice given = unreviewed_advice({{"load", load}, {"survive", "the loss of one zone"}});
    const std::size_t shards =
        review::read_design("first", given.candidates[0].text).system.find("store")->shards;
    EXPECT_GT(shards, std::exchange(before, shards)) << load;
  }
}

TEST(Advise, ReviewsEveryCandidateAndPutsTheConventionalOneFirst) {
  std::vector<double> progress;
  const Advice given = advice::advise(
      {{"load", "100/s"}, {"budget", "$200 a month"}}, {},
      {.on_progress = [&](const Advice& so_far) { progress.push_back(so_far.progress); }});
  EXPECT_TRUE(given.is_complete && given.conflicts.empty());
  EXPECT_EQ(progress.at(0), 0) << "the candidates are shown before any run";
  EXPECT_TRUE(std::ranges::is_sorted(progress));
  ASSERT_EQ(given.candidates.size(), 3u);
  EXPECT_TRUE(given.candidates[0].report.passes());
  EXPECT_FALSE(given.candidates[2].report.passes());
  EXPECT_EQ(given.candidates[0].title, "One app server and one database");
  EXPECT_EQ(given.candidates[1].title, "Primary with replicas");
}

TEST(Advise, RepairsACandidateWithAFixOfTheReview) {
  bool has_missed = false;
  const auto watch = [&](const Advice& so_far) {
    for (const Candidate& candidate : so_far.candidates)
      has_missed = has_missed || candidate.report.count(review::Status::missed) > 0;
  };
  const Advice given =
      advice::advise({{"load", "50/s"}, {"survive", "the loss of one node, within 800 ms"}},
                     reviews_of_this_tier(), {.on_progress = watch});
  EXPECT_TRUE(has_missed);
  for (const Candidate& candidate : given.candidates) {
    const review::Report again = review::run_review(review::read_design("again", candidate.text),
                                                    {.is_thorough = false, .tries_fixes = false});
    EXPECT_TRUE(candidate.report.passes() && again.passes()) << unmet_requirements(again);
  }
}

TEST(Advise, NamesOnlyWhatIsImpossible) {
  const auto conflicts = [](const char* latency, const char* consistency, const char* survive) {
    return unreviewed_advice({{"load", "100/s, 2 % writes"},
                              {"users", "Virginia and Ireland"},
                              {"latency", latency},
                              {"consistency", consistency},
                              {"survive", survive}})
        .conflicts.size();
  };
  EXPECT_EQ(conflicts("", "linearizable", "any partition"), 1u);
  EXPECT_EQ(conflicts("", "causal", "any partition"), 0u);
  EXPECT_EQ(conflicts("", "read your own writes", "any partition, without errors"), 1u);
  EXPECT_EQ(conflicts("", "linearizable", "any partition, without errors"), 1u);
  EXPECT_EQ(conflicts("", "monotonic reads", "any partition, without errors"), 0u);
  EXPECT_EQ(conflicts("99 % of writes under 5 ms", "linearizable", ""), 1u);
  EXPECT_EQ(conflicts("99 % of writes under 72 ms", "linearizable", ""), 0u);
  EXPECT_EQ(conflicts("99 % under 5 ms", "", "the loss of one region"), 1u);
  EXPECT_EQ(conflicts("95 % under 5 ms", "", "the loss of one region"), 0u) << "writes are too few";
  EXPECT_EQ(conflicts("99 % under 5 ms", "", "the loss of one region, may lose writes"), 0u);
  EXPECT_EQ(conflicts("99 % under 1 ms", "", "the loss of one zone"), 1u);
}

world::System system_in(const Candidate& candidate) {
  return review::read_design("candidate", candidate.text).system;
}

TEST(Advise, NoUserTalksToAStore) {
  for (int seed = 0; seed < kDraws; ++seed)
    for (const Candidate& candidate : unreviewed_advice(draw_requirements(seed)).candidates) {
      const world::System system = system_in(candidate);
      EXPECT_EQ(system.find("users")->to,
                std::vector<std::string>{system.find("app")->count > 1 ? "balancer" : "app"});
    }
}

TEST(Advise, EachRegionHasASpareAppServer) {
  const Advice given = unreviewed_advice({{"load", "50/s"}, {"users", "Virginia and Ireland"}});
  for (const Candidate& candidate : given.candidates) {
    const world::System system = system_in(candidate);
    std::set<core::Region> regions;
    for (const core::Location place : system.find("app")->place) regions.insert(place.region);
    EXPECT_GE(system.find("app")->count, 2 * regions.size()) << candidate.title;
  }
}

TEST(Advise, AGlobalCatalogGetsACacheInEachRegion) {
  const Advice given = advice::advise({{"load", "300/s, 99 % reads"},
                                       {"users", "Virginia, Ireland and Tokyo"},
                                       {"latency", "95 % under 30 ms"}},
                                      {});
  EXPECT_TRUE(given.candidates[0].report.passes()) << summary_of(given);
  const world::System system = system_in(given.candidates[0]);
  ASSERT_NE(system.find("cache"), nullptr);
  EXPECT_EQ(system.find("cache")->place.size(), 3u);
}

TEST(Advise, ACacheDoesNotOutwaitAFailover) {
  const Advice given = unreviewed_advice({{"load", "100/s, 1 % writes"},
                                          {"users", "Virginia and Ireland"},
                                          {"survive", "one node, within 5 s"}});
  ASSERT_NE(system_in(given.candidates[0]).find("cache"), nullptr);
  review::Design design = review::read_design("cached", given.candidates[0].text);
  design.assumptions.soak_events = 0;
  const review::Report report =
      review::run_review(design, {.is_thorough = false, .tries_fixes = false});
  EXPECT_TRUE(report.passes()) << unmet_requirements(report);
}

TEST(Advise, TransactionsUnderAModestLoadGetAReplicatedDatabase) {
  const Advice given = advice::advise(
      {{"load", "30/s, 50 % writes"}, {"consistency", "serializable"}, {"survive", "one zone"}},
      {{"search_runs", "4"}});
  EXPECT_TRUE(given.candidates[0].report.passes()) << summary_of(given);
  EXPECT_TRUE(given.candidates[0].title.starts_with("A relational database")) << summary_of(given);
}

TEST(Advise, StrongConsistencyUnderAModestLoadBeginsWithSynchronousStandbys) {
  const Advice given = unreviewed_advice(
      {{"load", "500/s"}, {"consistency", "linearizable"}, {"survive", "one node"}});
  EXPECT_EQ(given.candidates.at(0).title, "A relational database with synchronous standbys");
}

TEST(Advise, DataIsShardedOrTooMuchForOneSystem) {
  for (const Candidate& candidate :
       unreviewed_advice({{"load", "10/s"}, {"data", "200 TB"}}).candidates) {
    const world::System system = system_in(candidate);
    const world::Group& store = *system.find("store");
    EXPECT_GE(store.count * system.machine_of(store).disk, 3 * 200'000'000'000'000u)
        << candidate.title;
  }
  const Advice huge = advice::advise({{"load", "10/s"}, {"data", "900 PB"}}, {});
  EXPECT_TRUE(huge.candidates.empty() && huge.conflicts.size() == 1);
}

TEST(Advise, StartsFromADrawnSystem) {
  const Advice given = advice::advise(
      {{"load", "50/s"}, {"latency", "99 % of buy under 300 ms"}, {"survive", "one node"}},
      reviews_of_this_tier(), {},
      R"(group = [
    { kind = "users", to = ["till"] },
    { name = "till", kind = "service", count = 1, settings.workers = 1, on.buy = "work 30ms; orders.put" },
    { name = "orders", kind = "database" }])");
  ASSERT_EQ(given.candidates.size(), 1u);
  EXPECT_TRUE(given.candidates[0].report.passes()) << summary_of(given);
  EXPECT_EQ(system_in(given.candidates[0]).find("orders")->count, 3u);
}

TEST(Advise, StartsFromADrawnSystemAndFindsSmallerMachinesForItsBudget) {
  const Advice given =
      advice::advise({{"load", "30/s"}, {"survive", "one node"}, {"budget", "$450"}},
                     {{"soak_events", "0"}}, {}, R"(group = [
    { name = "users", kind = "users", to = ["api"] },
    { name = "api", kind = "service", count = 2, on.view = "db.get", on.edit = "db.put" },
    { name = "db", kind = "database", count = 1 }])");
  EXPECT_TRUE(given.conflicts.empty() && given.candidates.at(0).report.passes())
      << summary_of(given);
}

TEST(Advise, RefusesIncompleteRequirements) {
  EXPECT_THROW(unreviewed_advice({{"latency", "99 % under 1 s"}}), review::BadRequirement);
}

TEST(Advise, AsksForHandlersBeforeItTakesBusinessRules) {
  EXPECT_THROW(unreviewed_advice({{"load", "20/s"}, {"rules", "at most 100 sold"}}),
               review::BadRequirement);
}

}  // namespace
