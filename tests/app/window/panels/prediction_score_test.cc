// Nothing tells whether a prediction is right until its step is done.
#include <gtest/gtest.h>

#include "app/library/progress.h"
#include "app/window/panels/guide/guide_page.h"
#include "app/window/shell/controllers/progress_tracker.h"
#include "labs/engine/catalog/labs.h"
#include "tests/app/window/panels/scene.h"
#include "tests/labs/engine/record/made_run.h"

namespace window {
namespace {

bool tells_prediction_result(const GuidePage& page) {
  return page.moment == GuidePhase::explain || page.history.find("score") != std::string::npos;
}

void expect_no_early_result(const guide::Lab& lab, std::size_t step) {
  SCOPED_TRACE(lab.name + ": " + lab.steps[step].title);
  library::LabProgress progress;
  progress.answers[{step, 0}] = 0;
  progress.pending_steps = {step};
  GuideAnswers memory;
  memory.reading = step;
  session::GuideStatus status;
  const auto tells = [&](bool live) {
    return tells_prediction_result(build_guide_page(lab, status, live, progress, memory));
  };
  EXPECT_FALSE(tells(false)) << "in the recorded run";
  status.done_at.resize(lab.steps.size());
  EXPECT_FALSE(tells(true)) << "when the lab is opened again";
  status.step = step;
  EXPECT_FALSE(tells(true)) << "before the act";
  status.acted = true;
  EXPECT_FALSE(tells(true)) << "while watching";
  status.done_at[step] = core::kStart;
  EXPECT_TRUE(tells(true));
}

TEST(PredictionScore, WaitsForTheOutcomeInEveryStepOfEveryLab) {
  for (const auto& file : catalog::lab_files()) {
    const guide::Lab lab = catalog::load_outline(std::string(file.name)).lab;
    for (std::size_t step = 0; step < lab.steps.size(); ++step)
      if (!lab.steps[step].asks.empty()) expect_no_early_result(lab, step);
  }
}

TEST(PredictionScore, AMistakeIsListedOnlyOnceItsStepIsDone) {
  Scene scene(catalog::load_outline("the-canary-that-lied").lab.text);
  scene.status.guide.done_at.resize(scene.lab.steps.size());
  record::Folder home;
  const library::Folders folders{home / "data", home / "config"};
  {
    library::Library earlier(folders);
    ProgressTracker(earlier).record_answer(scene.view(), {.step = 2, .ask = 0, .choice = 0});
  }
  library::Library reopened(folders);
  ProgressTracker tracker(reopened);
  const auto mistakes = [&] {
    tracker.record_steps(scene.view());
    return library::wrong_answers(scene.lab, tracker.for_lab(scene.lab.name)).size();
  };
  EXPECT_EQ(mistakes(), 0u);
  scene.status.guide.done_at[2] = core::kStart;
  EXPECT_EQ(mistakes(), 1u);
}

}  // namespace
}  // namespace window
