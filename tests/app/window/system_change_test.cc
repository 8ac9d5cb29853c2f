// Changing the number of nodes of a running system: the run is replayed with them, and Undo and
// Redo go back and forth.
#include "tests/app/window/playing.h"
#include "tests/app/window/whole.h"

namespace window {
namespace {

struct SystemChange : testing::Test {
  void act(const RunAction& action) {
    playing.want(action);
    playing.rest();
  }
  std::size_t nodes() const { return playing.view().run.header().nodes.size(); }
  std::string script() const {
    return session::to_script(session::commands_of(playing.view().run));
  }
  bool said(const std::string& words) const {
    return std::any_of(playing.said.begin(), playing.said.end(),
                       [&](const auto& item) { return item.find(words) != item.npos; });
  }
  Playing playing{"raft-elections"};
};

TEST_F(SystemChange, TheChangedSystemGoesOnFromThePresentWithTheSameCommands) {
  playing.run_to(400ms);
  act(IssueCommand{"crash S2"});
  playing.run_to(800ms);
  act(SetNodeCount{"servers", 7});
  EXPECT_EQ(nodes(), 8u);
  EXPECT_EQ(playing.view().at, core::kStart + 800ms);
  EXPECT_EQ(script(), "at 400ms crash S2\n");
  EXPECT_EQ(playing.view().status.trouble, "") << "it is expected to differ from the first run";
  EXPECT_EQ(playing.view().run.header().settings, std::vector<std::string>{"servers.count=7"})
      << "so that its file replays";
  EXPECT_TRUE(said("Restarted with 7 nodes in servers"));
  playing.run_to(1s);
}

TEST_F(SystemChange, UndoAndRedoTakeCommandsAndChangesInOrder) {
  playing.run_to(400ms);
  act(IssueCommand{"crash S5"});
  act(SetNodeCount{"servers", 3});
  EXPECT_TRUE(said("crash S5: ")) << "there is no S5 any more";
  EXPECT_TRUE(playing.view().can_undo);
  act(IssueCommand{"crash S1"});
  act(Undo{});
  EXPECT_EQ(nodes(), 4u);
  EXPECT_EQ(script(), "");
  act(Undo{});
  EXPECT_EQ(nodes(), 6u);
  EXPECT_EQ(script(), "at 400ms crash S5\n");
  act(Redo{});
  EXPECT_EQ(nodes(), 4u);
  act(Redo{});
  EXPECT_EQ(script(), "at 400ms crash S1\n");
  act(Undo{});
  act(Undo{});
  EXPECT_EQ(nodes(), 6u);
}

TEST_F(SystemChange, ASystemThatCannotRunLeavesTheRunAsItIs) {
  playing.run_to(100ms);
  act(SetNodeCount{"servers", 100'000});
  EXPECT_TRUE(said("Cannot run with "));
  EXPECT_EQ(nodes(), 6u);
  EXPECT_FALSE(playing.view().can_undo);
}

TEST(SystemChangeOverLoopback, RestartsTheRunBecauseRealTimeCannotBeReplayed) {
  session::SessionConfig origin;
  origin.lab = catalog::load_lab("raft-elections");
  origin.loopback = true;
  Playing playing(std::make_unique<session::Session>(std::move(origin)));
  playing.want(IssueCommand{"crash S1"});
  playing.rest();
  playing.want(SetNodeCount{"servers", 3});
  playing.rest();
  EXPECT_TRUE(playing.view().loopback);
  EXPECT_EQ(playing.view().run.header().nodes.size(), 4u);
  EXPECT_EQ(playing.view().status.own_commands, 0u);
  EXPECT_FALSE(playing.view().can_undo);
}

TEST(SystemChangeInTheWindow, TheStageShowsTheNewNodesAndForgetsTheOld) {
  Whole whole;
  whole.shell().open(lab_session("raft-losing-the-leader"));
  whole.click("node:S5");
  whole.want(SetNodeCount{"servers", 3});
  EXPECT_TRUE(whole.until([&] { return whole.sees("node:S3") && !whole.sees("node:S5"); }))
      << whole.all();
  EXPECT_EQ(whole.shell().selection().node, core::kNobody);
  whole.want(Undo{});
  EXPECT_TRUE(whole.until([&] { return whole.sees("node:S5"); })) << whole.all();
}

}  // namespace
}  // namespace window
