// A step's goals, as the guide lists them: the author's words, and how far each has come.
#include <gtest/gtest.h>

#include <regex>

#include "app/window/panels/guide/condition_text.h"
#include "app/window/panels/guide/guide_page.h"
#include "labs/engine/catalog/labs.h"

namespace window {
namespace {

TEST(GuideWords, ProgressCountsUpOrGivesTheValueWithItsUnit) {
  const guide::Lab lab = catalog::load_lab("first-retry");
  const auto progress = [&](const char* line, const char* value) {
    return condition_progress(lab, guide::parse_condition_line(line, 1), value);
  };
  EXPECT_EQ(progress("p50(user_latency_ms) > 100", "12.5").text, "now 12.5 ms");
  EXPECT_EQ(progress("success of C1 < 85", "90").text, "now 90 %");
  EXPECT_EQ(progress("elapsed > 5s", "1250 ms").text, "1.25 s of 5 s");
  EXPECT_EQ(progress("count(leader) == 12", "9").text, "9 of 12");
  EXPECT_EQ(progress("count(leader) == 12", "9").part, 0.75);
  EXPECT_EQ(progress("ops ok > 19", "5").part, 0.25);
  EXPECT_EQ(progress("ops failed == 0", "3").text, "now 3");
  EXPECT_EQ(progress("count(leader) == 1", "0").text, "");
  EXPECT_EQ(progress("p50(user_latency_ms) > 100", "nothing yet").text, "");
}

TEST(GuideWords, AConditionWithoutWordsIsAPartOfTheGoalAboveIt) {
  const guide::Lab lab = catalog::load_lab("raft-elections");
  const auto rows = [&](std::initializer_list<const char*> lines,
                        std::initializer_list<bool> done) {
    std::vector<guide::Condition> conditions;
    std::vector<guide::StepProgress::GoalStatus> statuses;
    for (const char* line : lines) conditions.push_back(guide::parse_condition_line(line, 1));
    for (const bool is_done : done) statuses.push_back({"", "", is_done, is_done});
    std::string text;
    for (const GuidePage::Goal& goal : goal_rows(lab, conditions, statuses))
      text += goal.words + (goal.state == GuidePage::Goal::State::done ? " +;" : " -;");
    return text;
  };
  const auto lines = {"count(leader) == 1 # One leads", "no violation", "ops ok > 5 # It serves"};
  EXPECT_EQ(rows(lines, {true, false, true}), "One leads -;It serves +;");
  EXPECT_EQ(rows(lines, {true, true, false}), "One leads +;It serves -;");
  EXPECT_EQ(rows({"ops ok > 5", "no violation"}, {false, true}), "ops ok > 5 -;no violation +;");
}

TEST(GuideWords, EveryStepAndChallengeOfTheCourseHasGoalsInPlainWords) {
  const std::regex plain("[A-Z0-9a-z][^_=<>`#]{3,60}[^.]");
  for (const auto& file : catalog::lab_files()) {
    const guide::Lab lab = catalog::load_lab(std::string(file.name));
    const auto check = [&](const std::vector<guide::Condition>& conditions) {
      const auto goals = goal_rows(lab, conditions, {});
      EXPECT_LE(goals.size(), 4u) << lab.name;
      EXPECT_TRUE(conditions.empty() || !conditions[0].goal.empty()) << lab.name;
      for (const GuidePage::Goal& goal : goals) {
        EXPECT_TRUE(std::regex_match(goal.words, plain)) << lab.name << ": " << goal.words;
      }
    };
    for (const guide::LabStep& step : lab.steps) check(step.until);
    for (const guide::Challenge& challenge : lab.challenges) {
      check(challenge.until);
      check(challenge.never);
    }
  }
}

}  // namespace
}  // namespace window
