// The path and the interview questions, judged by the real review.
#include "labs/analysis/advice/exercise.h"

#include <gtest/gtest.h>

#include <set>

#include "labs/analysis/review/review.h"
#include "labs/engine/catalog/labs.h"
#include "labs/text/strings.h"
#include "tests/labs/analysis/advice/reports.h"

namespace {

using advice::Exercise;

const std::vector<std::string> kPath{"log",     "replicas", "balancer",   "consensus",
                                     "quorums", "cache",    "partitions", "regions"};
const std::vector<std::string> kInterviews{"url-shortener", "news-feed", "chat",
                                           "ticket-sale",   "payments",  "metrics"};

review::Design answer_to(const Exercise& exercise, const std::string& system) {
  return review::read_design(exercise.name,
                             review::with_block(exercise.text, review::kSystemBlock, system));
}

std::string first_system(const Exercise& exercise) {
  return review::block_text(exercise.text, review::kSystemBlock);
}

std::set<std::string> kinds_in(const std::string& system) {
  const std::vector<std::string> kinds = guide::read_kind_names(system);
  return {kinds.begin(), kinds.end()};
}

TEST(Exercises, AreCompleteAndTheirSolutionsKeepTheRules) {
  EXPECT_EQ(advice::exercises().size(), kPath.size() + kInterviews.size());
  for (const Exercise& exercise : advice::exercises()) {
    SCOPED_TRACE(exercise.name);
    EXPECT_EQ(advice::exercise_of(exercise.text), &exercise);
    EXPECT_FALSE(exercise.summary.empty() || exercise.brief.empty() || exercise.hint.empty() ||
                 exercise.labs.empty());
    for (const std::string& lab : exercise.labs) EXPECT_NE(catalog::lab_title(lab), "") << lab;
    for (const Exercise::Solution& solution : exercise.solutions) {
      const review::Design design = answer_to(exercise, solution.system);
      EXPECT_EQ(advice::broken_rule(exercise, design), "");
      EXPECT_EQ(advice::broken_rule(exercise, review::with_system(design, design.system)), "")
          << "as the canvas writes it";
    }
  }
  EXPECT_EQ(advice::exercise_of("# Mine\n"), nullptr);
  EXPECT_EQ(advice::exercise_of("```exercise\n[=\n```\n"), nullptr);
}

TEST(Exercises, EachStepOfThePathBeginsWithTheLastSolutionAndAddsAtMostOneBox) {
  for (std::size_t i = 0; i < kPath.size(); ++i) {
    const Exercise& step = advice::exercises()[i];
    EXPECT_EQ(step.name, kPath[i]);
    EXPECT_EQ(step.step, i + 1);
    EXPECT_LE(guide::read_kind_names(step.solutions[0].system).size(),
              guide::read_kind_names(first_system(step)).size() + 1);
    if (i == 0) continue;
    EXPECT_EQ(first_system(step), advice::exercises()[i - 1].solutions[0].system);
  }
}

TEST(Exercises, AnInterviewBeginsEmptyAndHasSolutionsOfDifferentKinds) {
  for (const std::string& name : kInterviews) {
    const Exercise& exercise = *advice::find_exercise(name);
    EXPECT_EQ(guide::read_kind_names(first_system(exercise)).size(), exercise.given.size()) << name;
    EXPECT_NE(kinds_in(exercise.solutions.at(0).system), kinds_in(exercise.solutions.at(1).system))
        << name;
  }
}

TEST(Exercises, CheatsDoNotCount) {
  struct Cheat {
    const char *exercise, *from, *to, *complaint;
  };
  const Cheat cheats[] = {
      {"payments", "99 % under", "50 % under", "requirements"},
      {"payments", "```system", "```assumptions\nnode_price = 1\n```\n```system", "assumptions"},
      {"payments", "500us", "1us", "network"},
      {"payments", "pay = 1", "pay = 0.01", "`users` is given"},
      {"payments", "errors = 0.03", "errors = 0", "`bank` is given"},
      {"payments", "on.pay", "settings.time = \"1us\"\non.pay", "api.time"},
      {"payments", "on.pay", "settings.versions.2.time = \"1us\"\non.pay", "one version"},
      {"chat", "[[connection]]",
       "[[group]]\nname = 'easy'\nkind = 'service'\non.ping = ['work 1ms']\n"
       "[[connection]]\nfrom = 'users'\nto = 'easy'\n[[connection]]",
       "`ping`"},
      {"payments", "ledger.put", "memory.put", "to a store"},
      {"payments", "ledger.put", "ledger.put same", "to a store"},
      {"payments", "ledger.put", "ledger.put {key} nothing", "to a store"},
      {"payments", "ledger.get", "ledger.get other:{key}", "same store"},
      {"payments", "bank.charge", "bank.charge or fine", "reach `bank`"},
      {"payments", "bank.charge", "bank.charge above 5", "reach `bank`"},
      {"payments", "bank.charge", "ledger.create; bank.charge", "reach `bank`"},
      {"news-feed", "put {item} each", "put", "`each` item"},
      {"chat", "[[connection]]",
       "[[group]]\nname = \"idle\"\nkind = \"users\"\nto = [\"rooms\"]\n[[connection]]", "`idle`"},
      {"log", "to = [\"app\"]", "to = [\"store\"]", "work"},
      {"balancer", "to = [\"balancer\"]", "to = [\"app\"]", "one address"}};
  for (const Cheat& cheat : cheats) {
    const Exercise& exercise = *advice::find_exercise(cheat.exercise);
    const std::string text = strings::replace_all(
        answer_to(exercise, exercise.solutions[0].system).text, cheat.from, cheat.to);
    const std::string rule = advice::broken_rule(exercise, review::read_design("cheat", text));
    EXPECT_NE(rule.find(cheat.complaint), rule.npos) << cheat.to << ": " << rule;
  }
}

class ReviewedExercise : public testing::TestWithParam<std::string> {
 protected:
  const Exercise& exercise = *advice::find_exercise(GetParam());
  review::Options options{.threads = 1, .is_thorough = false, .tries_fixes = false};
};

TEST_P(ReviewedExercise, TheFirstDesignMissesTheExpectedRequirement) {
  const review::Design design =
      answer_to(exercise, exercise.step > 0 ? first_system(exercise) : exercise.first_try.system);
  EXPECT_EQ(advice::broken_rule(exercise, design), "");
  bool is_missed = false;
  options.go_on = [&] { return !is_missed; };
  options.on_progress = [&](const review::Report& report) {
    for (const review::Verdict& verdict : report.verdicts)
      if (verdict.topic == exercise.missed) is_missed = verdict.status == review::Status::missed;
  };
  const review::Report report = review::run_review(design, options);
  options.on_progress(report);
  EXPECT_TRUE(is_missed) << unmet_requirements(report);
}

TEST_P(ReviewedExercise, EverySolutionPasses) {
  for (const Exercise::Solution& solution : exercise.solutions) {
    const review::Report report = review::run_review(answer_to(exercise, solution.system), options);
    EXPECT_TRUE(report.passes()) << solution.title << ": " << unmet_requirements(report);
  }
}

std::string exercise_test_name(const testing::TestParamInfo<std::string>& test) {
  return strings::replace_all(test.param, "-", "_");
}
INSTANTIATE_TEST_SUITE_P(Path, ReviewedExercise, testing::ValuesIn(kPath), exercise_test_name);
INSTANTIATE_TEST_SUITE_P(Interview, ReviewedExercise, testing::ValuesIn(kInterviews),
                         exercise_test_name);

}  // namespace
