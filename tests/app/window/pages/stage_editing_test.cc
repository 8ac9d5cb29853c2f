// Adding, connecting and removing boxes on the running stage, in the whole window.
#include "app/window/shell/keys.h"
#include "tests/app/window/playing.h"
#include "tests/app/window/whole.h"

namespace window {
namespace {

struct StageEditing : testing::Test {
  void edit(const std::string& lab) {
    whole.shell().open(lab_session(lab));
    run_on();
    whole.click("tool:Add");
  }
  void run_on() {
    const core::Time goal = whole.view().at + 300ms;
    whole.shell().enqueue(Play{true});
    EXPECT_TRUE(whole.until([&] { return whole.view().at >= goal; }));
    whole.want(Play{false});
  }
  void drag(const std::string& from, const std::string& to) {
    for (const std::string& name : {from, to}) {
      const TestProbe* const at = whole.window().stage().find(name);
      ASSERT_NE(at, nullptr) << name << whole.all();
      whole.window().stage().input.move((at->least.x + at->greatest.x) / 2,
                                        (at->least.y + at->greatest.y) / 2);
      whole.window().draw_until_stable();
      whole.window().stage().input.button(0, name == from);
      whole.window().draw_until_stable();
    }
  }
  bool says(const std::string& text) { return whole.all().find(text) != std::string::npos; }

  Whole whole;
};

TEST_F(StageEditing, ABoxIsAddedAndConnectedAndTheOldRunIsKeptForComparison) {
  edit("retry-storm");
  EXPECT_FALSE(says("need a new run"));
  whole.click("part:raft");
  EXPECT_TRUE(says("text:not running yet")) << whole.all();
  EXPECT_TRUE(says("need a new run"));
  drag("out:servers", "box:raft");
  EXPECT_TRUE(whole.sees("line:servers>raft")) << whole.all();
  EXPECT_EQ(whole.view().run.header().nodes.size(), 2u) << "the run goes on as it was";
  run_on();
  EXPECT_TRUE(says("text:succeed")) << "with its figures";

  const core::Time at = whole.view().at;
  whole.click("button:Apply");
  EXPECT_TRUE(whole.until([&] { return whole.view().at >= at && whole.sees("node:raft-1"); }))
      << whole.all();
  whole.want(CompareRuns{});
  ASSERT_TRUE(whole.until([&] { return says("text:Without raft") && says("text:With raft"); }))
      << whole.all();
  whole.click("choice:All metrics");
  EXPECT_TRUE(whole.until([&] { return says("before the change") && says("after the change"); }))
      << whole.all();
}

TEST_F(StageEditing, ARemovedBoxIsStruckOutUntilItIsBroughtBack) {
  edit("everything-at-once");
  whole.click("box:cache");
  whole.key({kDelete});
  EXPECT_TRUE(whole.sees("removed:cache") && whole.sees("removed:api>cache")) << whole.all();
  whole.click("button:Undo");
  EXPECT_FALSE(says("removed:") || says("need a new run"));
}

TEST_F(StageEditing, ALineThatNoHandlerUsesGetsAStepByOneClick) {
  edit("everything-at-once");
  whole.click("part:cache");
  drag("out:api", "box:cache2");
  whole.click("button:Add a step to browse");
  whole.click("button:Apply");
  EXPECT_TRUE(whole.until([&] { return whole.sees("node:cache2-1"); })) << whole.all();
}

TEST_F(StageEditing, FollowsARunWhoseSystemIsReplacedBehindIt) {
  edit("raft-losing-the-leader");
  whole.want(SetNodeCount{"servers", 3});
  EXPECT_TRUE(whole.until([&] { return whole.sees("node:S3") && !whole.sees("node:S5"); }));
  whole.want(Undo{});
  EXPECT_TRUE(whole.until([&] { return whole.sees("node:S5") && whole.sees("box:servers"); }));
}

TEST_F(StageEditing, EscapePutsDownAToolBeforeItLeaves) {
  edit("retry-storm");
  whole.click("tool:Crash");
  whole.key({kEscape});
  EXPECT_TRUE(whole.sees("box:servers"));
  whole.key({kEscape});
  EXPECT_FALSE(whole.sees("box:servers"));
}

TEST_F(StageEditing, TheFaultToolsStillWorkAndAClusterBecomesAFrame) {
  edit("raft-losing-the-leader");
  EXPECT_TRUE(whole.sees("box:servers"));
  drag("tool:Crash", "node:S2");
  run_on();
  EXPECT_FALSE(whole.view().moment.nodes[1].spell.up);
}

}  // namespace
}  // namespace window
