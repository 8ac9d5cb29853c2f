// The map of labs and the short review of wrong predictions.
#include <gtest/gtest.h>

#include <set>

#include "app/library/progress.h"
#include "app/window/pages/gallery/course_map.h"
#include "app/window/pages/gallery/gallery.h"
#include "labs/engine/catalog/labs.h"
#include "tests/app/window/panels/scene.h"
#include "tests/app/window/tester.h"

namespace window {
namespace {

guide::Lab course_lab(const std::string& name, std::vector<std::string> builds_on = {}) {
  guide::Lab lab;
  lab.name = name;
  lab.title = name + " lab";
  lab.family = "consensus";
  lab.minutes = 5;
  lab.builds_on = std::move(builds_on);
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

TEST(GalleryMap, SaysWhatIsNextAndWhatIsRelated) {
  const std::vector<guide::Lab> labs{course_lab("a"), course_lab("b", {"a"}),
                                     course_lab("c", {"b"}), course_lab("d")};
  const LabMap map = course_map(labs, {{"a", worked_on(1)}});
  EXPECT_EQ(map.labs[0].state, MapLab::State::done);
  EXPECT_EQ(map.labs[1].state, MapLab::State::next);
  EXPECT_EQ(map.labs[2].state, MapLab::State::later);
  EXPECT_EQ(map.labs[3].state, MapLab::State::next);
  EXPECT_EQ(map.columns, 3u);
  EXPECT_EQ(map.related_labs(1), (std::vector<bool>{true, true, true, false}));
  library::LabProgress skipped;
  skipped.skipped = true;
  EXPECT_EQ(course_map(labs, {{"a", skipped}}).labs[1].state, MapLab::State::next)
      << "what one knows already counts";
}

TEST(GalleryMap, NoTwoLabsOverlap) {
  std::vector<guide::Lab> labs;
  for (const auto& file : catalog::lab_files())
    labs.push_back(catalog::load_lab(std::string(file.name)));
  const LabMap map = course_map(labs, {});
  std::set<std::array<std::size_t, 3>> places;
  for (const auto& lab : map.labs) {
    EXPECT_TRUE(places.insert({lab.lane, lab.column, lab.row}).second) << lab.name;
    for (const std::size_t before : lab.builds_on)
      EXPECT_LT(map.labs[before].column, lab.column) << lab.name;
  }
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
  std::set<bool> right_is_first;
  for (std::int64_t when = 30; when < 40; ++when) {
    progress["c"] = worked_on(when);
    tester.frame();
    right_is_first.insert(tester.center("radio:This").y < tester.center("radio:That").y);
  }
  EXPECT_EQ(right_is_first.size(), 2u);
}

TEST(ReviewResult, IsAskedAboveTheLabsAndAnswered) {
  const std::vector<guide::Lab> labs{course_lab("a"), course_lab("b"), course_lab("c")};
  std::map<std::string, library::LabProgress> progress{
      {"a", worked_on(10)}, {"b", worked_on(20)}, {"c", worked_on(30)}};
  progress["a"].answers[{0, 0}] = 1;
  Gallery gallery;
  ActionQueue commands;
  HeadlessUi stage(1280, 800);
  Tester tester(stage, [&] { gallery.draw(labs, progress, {}, commands); });
  tester.frame();
  tester.click("radio:This");
  tester.click("button:Check");
  const auto reviewed = wanted<RecordReview>(commands);
  ASSERT_EQ(reviewed.size(), 1u) << tester.all();
  EXPECT_EQ(reviewed[0].lab, "a");
  EXPECT_TRUE(reviewed[0].right);
  EXPECT_TRUE(tester.sees("text:Right")) << tester.all();
  tester.click("button:Done");
  EXPECT_FALSE(tester.sees("button:Check"));
  tester.click("choice:Map");
  EXPECT_TRUE(tester.sees("map:b")) << tester.all();
  tester.click("map:b", 1);
  ASSERT_EQ(wanted<SkipLab>(commands).size(), 1u);
  tester.click("map:b");
  EXPECT_EQ(wanted<OpenLab>(commands).size(), 1u);
}

}  // namespace
}  // namespace window
