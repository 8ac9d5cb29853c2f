// A challenge in the window: it shows the goal and the budget, but not the solution.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "app/window/panels/guide/guide.h"
#include "app/window/widgets/widgets.h"
#include "tests/app/window/panels/scene.h"
#include "tests/app/window/tester.h"
#include "tests/app/window/whole.h"

namespace window {
namespace {

using State = guide::AttemptStatus::State;

const std::string kLab = R"(# Down

```system
[[group]]
name = "servers"
kind = "raft"
count = 3
```

## Watch

```until
count(leader) == 1
```

## Challenge: Two down

Stop two of three.

```challenge
time = "10s"
commands = 2
```

```until
count(down) == 2
```

```do
crash S1
crash S2
```

```hint
Right-click one.
```

## Challenge: Find it

Something is wrong.

```bugs
Which bug is it?
[raft.flaw.forget_log=on] It forgets its log
    see max(consensus_log_entries) == 0
    It is empty.
[raft.flaw.forget_vote=on] It forgets its vote
    It votes twice.
```

```do
crash all
```
)";

struct Trying {
  explicit Trying(const std::string& title)
      : scene(kLab), stage(420, 900), tester(stage, [this] {
          guide.draw(scene.view(), progress, scene.selection, scene.commands);
        }) {
    scene.status.attempt.emplace().title = title;
  }
  Scene scene;
  library::LabProgress progress;
  GuidePanel guide;
  HeadlessUi stage;
  Tester tester;
};

TEST(GuideChallenge, ShowsTheGoalAndTheBudgetAndNoRecipe) {
  Trying t("Two down");
  t.tester.frame();
  EXPECT_TRUE(t.tester.sees("budget:Commands:0 of 2")) << t.tester.all();
  EXPECT_TRUE(t.tester.sees("goal:count(down) == 2:waits"));
  EXPECT_FALSE(t.tester.sees("button:Do it for me"));
  EXPECT_EQ(t.tester.all().find("crash"), std::string::npos) << t.tester.all();
  EXPECT_FALSE(t.tester.sees("text:Hint")) << "not before a try has failed";
  EXPECT_EQ(t.tester.clipped(), "");
  t.tester.click("button:Start");
  EXPECT_EQ(wanted<Play>(t.scene.commands).size(), 1u);
  t.progress.challenges["Two down"].tries = 1;
  t.tester.frame();
  EXPECT_TRUE(t.tester.sees("text:Hint")) << t.tester.all();
}

TEST(GuideChallenge, ABugIsNamedAndNothingShowsWhichItIs) {
  Trying t("Find it");
  t.guide.draw_controls = [] { button("A control"); };
  t.tester.frame();
  EXPECT_FALSE(t.tester.sees("button:A control")) << "the settings would reveal the bug";
  t.tester.click("radio:It forgets its vote");
  t.tester.click("button:This is the bug");
  ASSERT_EQ(wanted<GuessBug>(t.scene.commands).size(), 1u) << t.tester.all();
  EXPECT_EQ(wanted<GuessBug>(t.scene.commands)[0].bug, 1u);
  t.scene.status.attempt->state = State::won;
  t.tester.frame();
  EXPECT_TRUE(t.tester.sees("challenge:won"));
  EXPECT_TRUE(t.tester.sees("button:A control"));
}

// The whole window, by mouse: a challenge is tried, lost, tried again and won, and its best score
// is there the next time.
TEST(GuideChallenge, AnAttemptIsLostThenWonAndTheBestScoreIsKept) {
  Whole whole;
  std::filesystem::create_directories(whole.data("mine"));
  const std::string lab = whole.data("mine/down.md");
  std::ofstream(lab) << kLab;
  const auto state = [&] { return whole.view().status.attempt->state; };
  const auto click = [&](const std::string& button) {
    ASSERT_TRUE(whole.until([&] { return whole.sees(button); })) << button << whole.all();
    // A command that is still on its way would move the button under the mouse.
    ASSERT_TRUE(whole.until([&] { return !whole.shell().player()->session().status().working; }));
    whole.window().draw_until_stable();  // Let the panel's layout settle.
    whole.click(button);
  };
  whole.want(OpenLab{lab, {}, false, {}});
  whole.shell().enqueue(StartChallenge{0});
  whole.window().frame(0.001);
  whole.window().frame(0.001);
  ASSERT_TRUE(whole.view().status.attempt) << "never the lab's first step in its place";
  EXPECT_FALSE(whole.view().playing);
  click("button:Start");
  EXPECT_TRUE(whole.view().playing);
  whole.want(SetSpeed{0});
  ASSERT_TRUE(whole.until([&] { return state() == State::lost; }));
  EXPECT_EQ(whole.view().status.attempt->why, "Time is up.");
  EXPECT_TRUE(whole.until([&] { return whole.sees("challenge:lost") && whole.sees("text:Hint"); }))
      << whole.all();

  click("button:Start again");
  ASSERT_TRUE(
      whole.until([&] { return whole.view().end == core::kStart && state() == State::open; }));
  for (const char* const command : {"crash S1", "crash S2"}) whole.want(IssueCommand{command});
  click("button:Start");
  ASSERT_TRUE(whole.until([&] { return state() == State::won; }));
  EXPECT_TRUE(whole.until([&] { return whole.sees("challenge:won"); })) << whole.all();
  EXPECT_FALSE(whole.view().playing) << "it stands where it was won";

  whole.start_again();
  whole.want(OpenLab{lab, {}, false, {}});
  whole.want(StartChallenge{0});
  const auto best = [&] { return whole.all().find("2 commands") != std::string::npos; };
  EXPECT_TRUE(whole.until(best)) << whole.all();
}

}  // namespace
}  // namespace window
