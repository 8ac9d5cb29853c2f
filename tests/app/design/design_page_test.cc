// The Design page, with the mouse.
#include "app/library/design_text.h"
#include "app/window/pages/canvas/draft.h"
#include "labs/engine/catalog/templates.h"
#include "labs/guide/system_toml.h"
#include "labs/output/review/reviewed.h"
#include "tests/app/design/designer.h"
#include "tests/support/program.h"

namespace window {
namespace {

constexpr const char* kBackToReview = "button:\u2190 Back to the review";

TEST(DesignReview, AFixIsAppliedComparedAndUndone) {
  Designer d;
  d.open_sample();
  ASSERT_TRUE(d.shows("verdict:Survives a node:missed"));
  d.press("fix:Survives a node");
  EXPECT_TRUE(d.shows("text:Meets all 3"));
  d.press("button:Compare");
  d.press("menu:Before the last change");
  EXPECT_TRUE(d.shows("text:missed: "));
  EXPECT_TRUE(d.shows("text:How they differ"));
  d.press("button:Undo");
  EXPECT_TRUE(d.shows("verdict:Survives a node:missed"));
}

TEST(DesignReview, EachKindOfFigureOpensItsRunAndLeadsBack) {
  Designer d;
  d.open_sample();
  for (const char* figure : {"figure:Load", "figure:point 1", "figure:`app`:1",
                             "button:Open the run with the fix", "figure:app:one node dies"}) {
    d.press(figure);
    ASSERT_EQ(d.shell().current_page(), Page::workbench) << figure;
    EXPECT_GT(d.view().at, core::kStart) << figure;
    d.click(kBackToReview);
    EXPECT_FALSE(d.shell().is_reviewing());
  }
  EXPECT_LT(d.view().at, d.view().end) << "at the fault";
}

TEST(DesignReview, AWrongRequirementIsExplainedAndTheOthersAreStillReviewed) {
  Designer d;
  d.open_sample();
  d.fill("field:latency", "250 MB");
  EXPECT_TRUE(d.shows("error:latency"));
  EXPECT_TRUE(d.shows("verdict:Latency:not measured"));
  EXPECT_TRUE(d.shows("verdict:Load:met"));
  d.fill("field:data", "a lot");
  EXPECT_TRUE(d.shows("verdict:Load:not measured")) << "it depends on the data";
}

TEST(DesignForm, AnErrorWaitsForItsFieldAndGoesWhileItIsMended) {
  Designer d;
  d.press("choice:Design");
  d.fill("field:budget", "$900 a month");
  EXPECT_FALSE(d.shows("error:"));
  d.press("button:Suggest a design");
  EXPECT_TRUE(d.shows("error:load"));
  d.click("field:load");
  d.type("50/s");
  EXPECT_FALSE(d.shows("error:"));
  d.click("button:Suggest a design");
  EXPECT_TRUE(d.shows("button:\u2190 Back"));
}

TEST(DesignCanvas, ATypedCountReplacesTheOldOneAndIsPriced) {
  Designer d;
  d.open_sample();
  d.press("button:Edit design");
  d.press("box:app");
  for (const auto& [count, price] : {std::pair{"2", "$280"}, {"3", "$420"}}) {
    d.click("value:nodes");
    d.type(count);
    d.key({kEnter});
    EXPECT_TRUE(d.shows(std::string("text:Its nodes cost ") + price));
  }
}

TEST(DesignJourney, AFixKeepsTheLayoutAndIsOneMoreStepToUndo) {
  Designer d;
  const auto is_moved = [&] { return d.center("box:app").y > d.center("box:users").y + 50; };
  const auto costs = [&](const std::string& price) {
    d.press("box:app");
    return d.shows("text:Its nodes cost " + price);
  };
  d.open_sample();
  d.press("button:Edit design");
  d.drag_down("box:app", 160);
  ASSERT_TRUE(is_moved());
  d.press("button:Review");
  d.press("fix:Survives a node");
  d.fill("field:budget", "$900 a month");
  d.press("button:Edit design");
  EXPECT_TRUE(is_moved());
  EXPECT_FALSE(costs("$140"));
  d.key({kCtrl, kZ});
  EXPECT_TRUE(is_moved());
  EXPECT_TRUE(costs("$140"));

  d.press("button:Review");
  EXPECT_TRUE(d.shows("verdict:Survives a node:missed"));
  EXPECT_TRUE(d.shows("verdict:Budget")) << "the canvas does not undo requirements";
  d.press("button:Edit design");
  d.key({kCtrl, kZ});
  EXPECT_FALSE(is_moved());
  d.key({kCtrl, kY});
  d.key({kCtrl, kY});
  EXPECT_TRUE(is_moved());
  EXPECT_FALSE(costs("$140"));
}

TEST(DesignCanvas, TheBoxesOfEveryTemplateStayWhenAFixAddsOne) {
  for (const catalog::Template& item : catalog::templates()) {
    Draft draft = draft_of_design("", library::load_design_text(std::string(item.name)));
    for (std::size_t i = 0; i < draft.spots.size(); ++i)
      draft.spots[i] = {0, 100 * static_cast<float>(i)};
    const std::string system =
        guide::format_system_toml(draft.system) + "\n[[group]]\nname = 'added'\nkind = 'service'\n";
    std::vector<BoxPosition> spots =
        draft_of_design("", library::with_new_system(lab_text(draft), system)).spots;
    EXPECT_TRUE(free_position(draft.spots, spots.back()) == spots.back()) << item.name;
    spots.pop_back();
    EXPECT_TRUE(spots == draft.spots) << item.name;
  }
}

TEST(DesignCanvas, AStepShowsItsOwnLoadAndAFreshShelf) {
  Designer d;
  d.want(OpenDesign{"log"});
  d.press("button:Edit design");
  EXPECT_TRUE(d.shows("text:50/s \u00b7 80 % reads"));
  d.fill("field:search mechanisms", "log");
  EXPECT_TRUE(d.shows("part:database"));
  d.want(OpenDesign{"payments"});
  d.press("button:Edit design");
  EXPECT_TRUE(d.shows("template:Empty"));
  EXPECT_TRUE(d.shows("text:200 requests/s")) << "although the users call nobody yet";
}

TEST(DesignReview, CancelLeavesTheRestNotMeasured) {
  Designer d;
  d.press("choice:Design");
  d.fill("field:load", "50/s");
  d.fill("field:consistency", "linearizable");
  d.press("button:Change them");
  d.fill("field:search_runs", "5000");
  d.press("button:Done");
  d.click("button:Raft cluster");
  ASSERT_TRUE(d.until([&] { return d.sees("verdict:Consistency:pending"); }));
  d.press("button:Cancel");
  EXPECT_TRUE(d.shows("verdict:Consistency:not measured"));
  EXPECT_TRUE(d.shows("button:Review again"));
}

TEST(DesignReview, EveryExerciseAndSolutionSurvivesTheCanvas) {
  for (const advice::Exercise& exercise : advice::exercises()) {
    EXPECT_EQ(design_text_of(draft_of_design("", exercise.text)), exercise.text);
    for (const advice::Exercise::Solution& solution : exercise.solutions) {
      const Draft draft = draft_of_design(
          "", review::with_block(exercise.text, review::kSystemBlock, solution.system));
      const reports::Reviewed read =
          reports::prepare_review(review::read_design("", lab_text(draft)));
      EXPECT_EQ(read.exercise, &exercise);
      EXPECT_EQ(read.broken_rule, "") << exercise.name << ": " << solution.title;
    }
  }
}

TEST(DesignJourney, EditsOutliveTheWindowAndAreExported) {
  Designer d;
  d.open_sample();
  d.fill("field:budget", "$200 a month");
  d.press("button:Edit design");
  EXPECT_TRUE(d.shows("text:$200 a month"));
  d.press("box:app");
  d.fill("value:nodes", "3");
  d.start_again();
  d.press("choice:Design");
  d.press("design:One service");
  d.press("button:Edit design");
  d.press("button:Review");
  EXPECT_TRUE(d.shows("verdict:Budget:missed"));

  d.press("button:Export");
  d.fill("field:export folder", d.data("out"));
  for (const std::string form : {"The design", "The report as HTML", "The report as JSON"}) {
    d.press("button:" + form);
    ASSERT_TRUE(d.until([&] { return program::has(d.all(), "Written to"); })) << d.all();
  }
  for (const std::string ending : {".md", ".html", ".json"})
    EXPECT_TRUE(program::has(program::text_of(d.data("out/one-service" + ending)), "count = 3"));
  d.press("button:Close");
  d.press("button:\u2190 All designs");
  d.press("button:Open a file\u2026");
  d.press("folder:one-service.md");
  EXPECT_TRUE(d.shows("verdict:Budget:missed"));
}

TEST(DesignJourney, ADrawnSystemIsReviewedAtTheLoadOfItsUsers) {
  Designer d;
  d.want(OpenDialog{"new"});
  d.click("button:Review");
  ASSERT_TRUE(d.until([&] { return bool(d.shows("verdict:Load")); }));
  d.press("button:Edit design");
  EXPECT_TRUE(d.shows("text:200/s"));
}

TEST(DesignJourney, FromRequirementsThroughAConflictToAPassingDesign) {
  Designer d;
  const auto pick = [&](const std::string& key, const std::string& example) {
    d.press("examples:" + key);
    d.press("menu:" + example);
  };
  d.press("choice:Design");
  d.press("button:Suggest a design");
  EXPECT_TRUE(d.shows("error:load"));
  d.fill("field:load", "50/s");
  d.press("button:Change them");
  d.fill("field:simulated_rate", "500");
  d.fill("field:search_runs", "2");
  pick("consistency", "linearizable");
  pick("survive", "any partition");
  d.press("button:Suggest a design");
  d.press("button:Open the run that shows it");
  d.press(kBackToReview);
  pick("survive", "the loss of one zone");
  for (const char* part : {"candidate:", "text:Why", "text:Gives up"}) EXPECT_TRUE(d.shows(part));
  d.press("button:Use this design");
  EXPECT_TRUE(d.shows("text:Design for 50/s"));
  EXPECT_TRUE(d.shows("text:Meets all 3"));
}

TEST(DesignJourney, AStepOfThePathIsDoneOnTheCanvas) {
  Designer d;
  d.press("section:Design exercises");
  d.press("exercise:" + advice::exercises()[1].name);
  EXPECT_TRUE(d.shows("verdict:Availability:missed"));
  for (const char* help : {"fix:", "field:load", "button:Suggest", "button:Next step"})
    EXPECT_FALSE(d.shows(help)) << help;
  EXPECT_TRUE(d.shows("text:This step begins with our design"));
  EXPECT_TRUE(d.shows("text:These machines are slow"));
  d.press("button:Change it on the canvas");
  EXPECT_TRUE(d.shows("button:Hint"));
  d.press("box:store");
  EXPECT_TRUE(d.shows("text:From one server to a planet"));
  EXPECT_TRUE(d.shows("text:Its nodes cost $105 a month, including store-monitor"));
  d.fill("value:nodes", "2");
  d.press("button:Review");
  EXPECT_TRUE(d.shows("text:Passed."));
  EXPECT_TRUE(d.shows("text:Our solution: "));
  EXPECT_TRUE(
      d.shows("text:Your nodes cost $140 a month, and those of our cheapest solution $140"));
  d.click("button:Next step");
  EXPECT_TRUE(d.until([&] { return d.sees("text:" + advice::exercises()[2].title); }));
  d.start_again();
  d.press("choice:Design");
  EXPECT_TRUE(d.shows("text:Passed for $"));
  EXPECT_FALSE(d.shows("design:"));
}

}  // namespace
}  // namespace window
