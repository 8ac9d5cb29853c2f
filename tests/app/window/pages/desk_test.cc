// The transaction desk by mouse and keys: anomalies, levels, steps that are dragged, typed and
// taken one by one.
#include "app/window/pages/desk/desk.h"

#include <gtest/gtest.h>

#include "tests/app/window/pictures.h"
#include "tests/app/window/tester.h"

namespace window {
namespace {

struct Sitting {
  explicit Sitting(int width = 1600, int height = 1000, float scale = 1)
      : stage(width, height), tester(stage, [this] { window_desk.draw(); }) {
    stage.scale = scale;
    window_desk.open();
    tester.frame(12);  // The table is filled in row by row.
  }
  std::string steps() const { return format_script(window_desk.script()); }
  TransactionDesk window_desk;
  HeadlessUi stage;
  Tester tester;
};

TEST(TransactionDesk, OneClickShowsAnAnomalyAndAnotherLevelPreventsIt) {
  Sitting s;
  s.tester.click("cell:P4@read-committed");
  EXPECT_TRUE(s.tester.sees("text:Anomaly: lost-update") && s.tester.sees("outcome:1:10"))
      << s.tester.all();
  save_picture(s.stage, "desk-lost-update");
  s.tester.click("choice:Snapshot");
  EXPECT_TRUE(s.tester.sees("T2:aborted") && s.tester.sees("outcome:4:aborted")) << s.tester.all();
  s.tester.click("choice:Read committed");
  EXPECT_TRUE(s.tester.sees("T2:committed"));
}

TEST(TransactionDesk, AStepIsDraggedToAnotherMoment) {
  Sitting s;
  s.tester.click("cell:G-single@read-committed");
  const std::string before = s.steps();
  // T1 reads y before T2 writes, so the anomaly is gone.
  s.tester.drag(
      {s.tester.center("step:5"), {s.tester.center("step:5").x, s.tester.center("step:2").y}});
  EXPECT_EQ(s.steps(),
            "given x 10 y 20\nT1 get x\nT1 get y\nT2 put x 12\nT2 put y 18\nT2 commit\nT1 commit\n")
      << before;
  EXPECT_TRUE(s.tester.sees("outcome:2:20")) << s.tester.all();
  EXPECT_FALSE(s.tester.sees("text:Anomaly: read skew (G-single)")) << s.tester.all();
  // And to the other transaction.
  s.tester.drag(
      {s.tester.center("step:2"), {s.tester.center("step:3").x, s.tester.center("step:2").y}});
  EXPECT_NE(s.steps().find("T2 get y"), std::string::npos) << s.steps();
}

TEST(TransactionDesk, StepsAreTypedChangedAndRemoved) {
  Sitting s;
  s.tester.click("cell:G1a@read-committed");
  s.tester.click("field:add T1");
  s.tester.type("put x 5");
  s.tester.key({kEnter});
  EXPECT_TRUE(s.steps().ends_with("T1 put x 5\n")) << s.steps();
  s.tester.click("field:add T2");
  s.tester.type("gt x");
  s.tester.key({kEnter});
  EXPECT_FALSE(s.steps().ends_with("gt x\n")) << "it is no step";
  s.tester.click("step:1");
  s.tester.type("put x 7");  // The old text is selected.
  s.tester.key({kEnter});
  EXPECT_NE(s.steps().find("T1 put x 7\n"), std::string::npos) << s.steps();
  const std::size_t count = s.window_desk.script().steps.size();
  s.tester.click("remove:1");
  EXPECT_EQ(s.window_desk.script().steps.size(), count - 1);
  const std::string own = s.steps();
  s.tester.click("cell:P4@read-committed");
  s.tester.click("button:Back to your own steps");
  EXPECT_EQ(s.steps(), own);
}

TEST(TransactionDesk, LocksAndWaitsAppearAsTheStepsAreTaken) {
  Sitting s;
  s.tester.click("cell:G0@read-committed");
  for (int i = 0; i < 7; ++i) s.tester.click("button:Step back");
  EXPECT_TRUE(s.tester.sees("outcome:2:waits for T1")) << s.tester.all();
  save_picture(s.stage, "desk-waits");
  for (int i = 0; i < 3; ++i) s.tester.click("button:Step");
  EXPECT_TRUE(s.tester.sees("outcome:2:waited for T1")) << s.tester.all();
}

TEST(TransactionDesk, NothingIsClippedAtAnySizeAndScale) {
  const std::tuple<int, int, float> sizes[] = {
      {1600, 1000, 1.0f}, {1280, 800, 1.0f}, {2560, 1440, 2.0f}};
  for (const auto& [width, height, scale] : sizes) {
    Sitting s(width, height, scale);
    EXPECT_EQ(s.tester.clipped(), "") << width << " at " << scale;
  }
}

}  // namespace
}  // namespace window
