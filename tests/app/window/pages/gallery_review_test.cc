// The review of wrong predictions.
#include <gtest/gtest.h>

#include <set>

#include "app/library/progress.h"
#include "app/window/pages/gallery/gallery.h"
#include "labs/engine/catalog/labs.h"
#include "tests/app/window/panels/scene.h"
#include "tests/app/window/tester.h"

namespace window {
namespace {

guide::Lab course_lab(const std::string& name) {
  guide::Lab lab;
  lab.name = name;
  lab.title = name + " lab";
  lab.family = "consensus";
  lab.minutes = 5;
  guide::LabStep step;
  step.asks.push_back(
      {"Which?", {{"This", "Because it is.", true}, {"That", "It is not.", false}}});
  lab.steps.push_back(step);
  return lab;
}

library::LabProgress worked_on(std::int64_t when) {
  library::LabProgress progress;
  progress.steps_done = 1;
  progress.steps = 1;
  progress.when = when;
  return progress;
}

TEST(ReviewResult, AWrongAnswerComesBackTwoLabsLaterUntilItIsRight) {
  const std::vector<guide::Lab> labs{course_lab("a"), course_lab("b"), course_lab("c")};
  std::map<std::string, library::LabProgress> progress{{"a", worked_on(10)}, {"b", worked_on(20)}};
  progress["a"].answers[{0, 0}] = 1;
  EXPECT_TRUE(library::reviews_due(labs, progress).empty()) << "one lab later is too soon";
  progress["c"] = worked_on(30);
  ASSERT_EQ(library::reviews_due(labs, progress).size(), 1u);
  progress["a"].reviews[{0, 0}] = {40, false};
  EXPECT_TRUE(library::reviews_due(labs, progress).empty()) << "wrong again: it waits for two more";
  progress["b"].when = 50;
  progress["c"].when = 60;
  EXPECT_EQ(library::reviews_due(labs, progress).size(), 1u);
  progress["a"].reviews[{0, 0}] = {70, true};
  progress["b"].when = 80;
  progress["c"].when = 90;
  EXPECT_TRUE(library::reviews_due(labs, progress).empty());
  EXPECT_TRUE(library::wrong_answers(labs[0], progress["a"]).empty());
}

TEST(ReviewResult, ShufflesItsChoices) {
  const std::vector<guide::Lab> labs{course_lab("a"), course_lab("b"), course_lab("c")};
  std::map<std::string, library::LabProgress> progress{{"a", worked_on(10)}, {"b", worked_on(20)}};
  progress["a"].answers[{0, 0}] = 1;
  Gallery gallery;
  ActionQueue commands;
  HeadlessUi stage(1280, 800);
  Tester tester(stage, [&] { gallery.draw(labs, progress, {}, commands); });
  tester.frame();
  tester.click("section:Review mistakes");
  std::set<bool> right_is_first;
  for (std::int64_t when = 30; when < 40; ++when) {
    progress["c"] = worked_on(when);
    tester.frame();
    right_is_first.insert(tester.center("radio:This").y < tester.center("radio:That").y);
  }
  EXPECT_EQ(right_is_first.size(), 2u);
}

TEST(ReviewResult, IsOfferedOnTheStartPageAndAnswered) {
  const std::vector<guide::Lab> labs{course_lab("a"), course_lab("b"), course_lab("c")};
  std::map<std::string, library::LabProgress> progress{
      {"a", worked_on(10)}, {"b", worked_on(20)}, {"c", worked_on(30)}};
  progress["a"].answers[{0, 0}] = 1;
  Gallery gallery;
  ActionQueue commands;
  HeadlessUi stage(1280, 800);
  Tester tester(stage, [&] { gallery.draw(labs, progress, {}, commands); });
  tester.frame();
  tester.click("continue:review");
  tester.click("radio:This");
  tester.click("button:Check");
  const auto reviewed = wanted<RecordReview>(commands);
  ASSERT_EQ(reviewed.size(), 1u) << tester.all();
  EXPECT_EQ(reviewed[0].lab, "a");
  EXPECT_TRUE(reviewed[0].right);
  EXPECT_TRUE(tester.sees("text:Right")) << tester.all();
  tester.click("button:Next question");
  EXPECT_FALSE(tester.sees("button:Check"));
}

}  // namespace
}  // namespace window
