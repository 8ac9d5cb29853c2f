// The player: play, step, scrub, fork and undo. Each test asserts on the recording.
#include <algorithm>

#include "tests/app/window/playing.h"

namespace window {
namespace {

std::vector<std::string> given(const RunView& view) {
  std::vector<std::string> all;
  for (const auto& command : session::commands_of(view.run))
    all.push_back(world::command_text(command.command));
  return all;
}

TEST(Player, AdvancesTheWorldOnlyWhilePlaying) {
  Playing play;
  EXPECT_EQ(play.view().at, core::kStart);
  play.rest();
  EXPECT_EQ(play.view().status.now, core::kStart);
  play.want(Play{true});
  ASSERT_TRUE(play.until([&] { return play.view().at >= core::kStart + 500ms; }));
  EXPECT_TRUE(play.view().live);
  // The world runs only slightly ahead of the current moment: enough for the next frames.
  EXPECT_LE(play.view().status.now, play.view().at + 1s);
  play.want(Play{false});
  play.rest();
  const auto stood = play.view().status.now;
  for (int i = 0; i < 20; ++i) play.frame();
  EXPECT_EQ(play.view().status.now, stood);
}

TEST(Player, ASimulatedSecondTakesASecondAtNormalSpeed) {
  for (const double speed : {1.0, 4.0}) {
    Playing play;
    play.rest();
    play.want(SetSpeed{speed});
    play.want(Play{true});
    // Let the world reach its limit in every frame.
    for (int i = 0; i < 40; ++i) {
      play.frame(0.025);
      while (play.player.session().status().working) std::this_thread::sleep_for(1ms);
    }
    const double seconds = static_cast<double>((play.view().at - core::kStart).count()) / 1e9;
    EXPECT_NEAR(seconds, speed, 0.1 * speed);
  }
}

TEST(Player, ReplaysTheRecordingAfterScrubbingBackAndThenResumesTheWorld) {
  Playing play;
  play.play_to(3s);
  play.want(Seek{core::kStart + 1s});
  EXPECT_FALSE(play.view().live);
  EXPECT_EQ(play.view().at, core::kStart + 1s);
  EXPECT_EQ(play.view().moment.at, core::kStart + 1s);
  const auto events = play.view().status.events;
  play.want(SetSpeed{1});
  play.want(Play{true});
  for (int i = 0; i < 10; ++i) play.frame(0.1);
  EXPECT_EQ(play.view().at, core::kStart + 2s);
  EXPECT_EQ(play.view().status.events, events) << "the world went on while the past was played";
  ASSERT_TRUE(play.until([&] { return play.view().live && play.view().status.events > events; }));
}

TEST(Player, StepsThroughEventsOneByOneAndBack) {
  Playing play;
  play.play_to(2s);
  play.want(Seek{core::kStart + 1s});
  const std::size_t first = play.view().line.first_row_after(core::kStart + 1s);
  for (std::size_t i = 0; i < 5; ++i) {
    play.want(StepForward{session::Session::StepUnit::event});
    EXPECT_EQ(play.selection.row, first + i);
    EXPECT_EQ(play.view().at, play.view().run.at(first + i).event.at);
  }
  play.want(StepBack{session::Session::StepUnit::event});
  EXPECT_EQ(play.selection.row, first + 3);
  play.want(StepForward{session::Session::StepUnit::message});
  EXPECT_EQ(play.view().run.at(play.selection.row).event.kind, record::EventKind::deliver);
}

TEST(Player, AStepAtTheEndLetsTheWorldMakeOneEvent) {
  Playing play;
  play.play_to(1s);
  const auto events = play.view().status.events;
  play.want(StepForward{session::Session::StepUnit::event});
  play.rest();
  EXPECT_GT(play.view().status.events, events);
  EXPECT_TRUE(play.view().live);
}

TEST(Player, ACommandInThePastBranchesAndKeepsTheOriginal) {
  Playing play;
  play.play_to(3s);
  const auto rows = play.view().run.size();
  play.want(Seek{core::kStart + 1s});
  play.want(IssueCommand{"crash leader"});
  play.rest();
  EXPECT_EQ(play.view().branches.size(), 2u);
  EXPECT_EQ(play.view().branch, 1u);
  ASSERT_EQ(given(play.view()), std::vector<std::string>{"crash leader"});
  EXPECT_EQ(session::commands_of(play.view().run).front().at, core::kStart + 1s);
  ASSERT_EQ(play.view().overlays.size(), 1u);
  EXPECT_EQ(play.view().overlays.front().from, core::kStart + 1s);
  play.want(SwitchBranch{0});
  EXPECT_EQ(play.view().run.size(), rows);
  EXPECT_TRUE(given(play.view()).empty());
}

TEST(Player, UndoRerunsWithoutTheCommandAndRedoRestoresIt) {
  Playing play;
  play.play_to(1s);
  play.want(IssueCommand{"crash leader"});
  play.play_to(2s);
  const auto digest = play.view().run.digest();
  const auto end = play.view().end;
  EXPECT_TRUE(play.view().can_undo);
  play.want(Undo{});
  ASSERT_TRUE(play.until([&] { return play.view().end >= end; }, 0));
  play.rest();
  EXPECT_TRUE(given(play.view()).empty());
  EXPECT_FALSE(play.view().can_undo);
  EXPECT_EQ(play.view().end, end) << "the world is as far as it was";
  const auto& marks = play.view().line.marks();
  EXPECT_TRUE(std::none_of(marks.begin(), marks.end(), [](const auto& mark) {
    return mark.kind == timeline::Mark::Kind::crash;
  }));
  play.want(Redo{});
  play.rest();
  EXPECT_EQ(given(play.view()), std::vector<std::string>{"crash leader"});
  EXPECT_EQ(play.view().run.digest(), digest);
  EXPECT_FALSE(play.view().can_redo);
}

TEST(Player, AGesturesCommandsAreUndoneTogetherEvenInAFork) {
  Playing play;
  play.play_to(1s);
  play.want(IssueCommand{"crash S1"});
  play.want(IssueCommands{{"partition S2 | S3", "partition S4 | S5"}});
  play.rest();
  const auto all = session::commands_of(play.view().run);
  ASSERT_EQ(all.size(), 3u);
  EXPECT_EQ(all[1].at, all[2].at);
  play.want(Fork{play.view().at});
  play.rest();
  for (const std::size_t branch : {1u, 0u}) {
    play.want(SwitchBranch{branch});
    play.want(Undo{});
    play.rest();
    EXPECT_EQ(given(play.view()), std::vector<std::string>{"crash S1"}) << play.said.back();
    play.want(Undo{});
    play.rest();
    EXPECT_TRUE(given(play.view()).empty());
  }
}

TEST(Player, AGestureWithAnInvalidCommandAppliesNothing) {
  Playing play;
  play.play_to(1s);
  play.want(IssueCommands{{"crash S1", "no such thing"}});
  play.rest();
  EXPECT_TRUE(given(play.view()).empty());
  EXPECT_FALSE(play.said.empty());
}

TEST(Player, ANewCommandClearsRedo) {
  Playing play;
  play.play_to(1s);
  play.want(IssueCommand{"crash leader"});
  play.rest();
  play.want(Undo{});
  play.rest();
  EXPECT_TRUE(play.view().can_redo);
  play.want(IssueCommand{"crash 1"});
  play.rest();
  EXPECT_FALSE(play.view().can_redo);
}

TEST(Player, ExplainsWhyACommandIsRejected) {
  Playing play;
  play.want(IssueCommand{"partitoin 1 | 2"});
  ASSERT_FALSE(play.said.empty());
  EXPECT_NE(play.said.back().find("partition"), std::string::npos) << play.said.back();
  play.want(IssueCommand{"crash S9"});
  play.rest();
  ASSERT_EQ(play.said.size(), 2u);
  EXPECT_NE(play.said.back().find("S9"), std::string::npos) << play.said.back();
}

TEST(Player, PausesWhereAPromiseBroke) {
  Playing play(lab_session("raft-log-replication", {"raft.flaw.forget_log=on"}));
  play.want(SetSpeed{8});
  play.want(Play{true});
  // A restart without its log soon loses what was acknowledged.
  for (int i = 0; i < 40 && !play.view().status.violated; ++i) {
    ASSERT_TRUE(play.until([&] {
      return play.view().status.violated ||
             play.view().status.now >= core::kStart + std::chrono::seconds(i + 1);
    }));
    play.want(IssueCommand{"crash all"});
    play.want(IssueCommand{"restart all"});
  }
  ASSERT_TRUE(play.until([&] { return play.view().status.violated.has_value(); }));
  ASSERT_TRUE(play.until([&] { return !play.view().playing; }));
  EXPECT_EQ(play.view().at, *play.view().status.violated);
  EXPECT_NE(play.said.back().find("guarantee"), std::string::npos);
}

TEST(Player, ABookmarkMarksTheCurrentMomentAndABranchInheritsEarlierOnes) {
  Playing play;
  play.play_to(3s);
  for (const auto at : {1s, 2s}) {
    play.want(Seek{core::kStart + at});
    play.want(AddBookmark{});
    play.want(AddBookmark{});  // A second one for the same moment adds nothing.
  }
  ASSERT_EQ(play.view().run.bookmarks()->size(), 2u);
  EXPECT_EQ(play.view().run.bookmarks()->at(1).at, core::kStart + 2s);
  play.want(
      SetBookmarks{{{core::kStart + 1s, "before", true}, {core::kStart + 2s, "after", false}}});
  EXPECT_EQ(play.view().run.bookmarks()->at(0).text, "before");
  play.want(Fork{core::kStart + 1500ms});
  play.rest();
  ASSERT_EQ(play.view().run.bookmarks()->size(), 1u);
  EXPECT_EQ(play.view().run.bookmarks()->at(0).text, "before");
}

TEST(Player, PlaysALoadedRunAndForksIt) {
  Playing first;
  first.play_to(2s);
  const std::shared_ptr<const record::Recording> loaded(&first.view().run, [](const auto*) {});
  Playing play(std::make_unique<session::Session>(loaded));
  EXPECT_FALSE(play.view().status.live);
  EXPECT_EQ(play.view().at, core::kStart);
  ASSERT_TRUE(play.until([&] { return play.view().indexed >= 1; }, 0));
  play.want(SetSpeed{8});
  play.want(Play{true});
  ASSERT_TRUE(play.until([&] { return !play.view().playing; }));
  EXPECT_EQ(play.view().at, play.view().end);
  play.want(Seek{core::kStart + 1s});
  play.want(IssueCommand{"crash 1"});
  play.rest();
  EXPECT_TRUE(play.view().status.live);
  EXPECT_EQ(given(play.view()), std::vector<std::string>{"crash 1"});
}

TEST(Player, RestartsAStepFromItsInitialState) {
  Playing play("raft-losing-the-leader");
  play.want(SetSpeed{0});
  play.want(Play{true});
  ASSERT_TRUE(play.until([&] { return play.view().status.guide.step_done; }));
  const auto done = play.view().status.guide.done_at[0];
  ASSERT_TRUE(done);
  play.want(GuideNext{});
  play.want(GuideSolveStep{});
  ASSERT_TRUE(play.until(
      [&] { return play.view().status.guide.step == 1 && play.view().status.guide.step_done; }));
  play.want(GuideRestartStep{1});
  play.rest();
  EXPECT_EQ(play.view().status.guide.step, 1u);
  EXPECT_FALSE(play.view().status.guide.step_done);
  EXPECT_EQ(play.view().end, *done);
  EXPECT_TRUE(given(play.view()).empty());
}

TEST(Player, RedoBringsBackWhatWasUndoneInThisBranchAndInNoOther) {
  Playing play;
  play.play_to(1s);
  play.want(IssueCommand{"crash leader"});
  play.rest();
  play.want(Fork{core::kStart + 500ms});
  play.rest();
  play.want(SwitchBranch{0});
  play.want(Undo{});
  play.rest();
  play.want(SwitchBranch{1});
  EXPECT_FALSE(play.view().can_redo);
  const auto rows = play.view().run.size();
  ActionQueue answers;
  play.player.handle_action(Redo{}, play.selection, answers);
  EXPECT_EQ(play.view().run.size(), rows) << "the other branch's past came here";
  play.want(SwitchBranch{0});
  EXPECT_TRUE(play.view().can_redo);
  play.want(Redo{});
  EXPECT_EQ(given(play.view()), std::vector<std::string>{"crash leader"});
  EXPECT_EQ(play.view().moment.rows, play.view().line.first_row_after(play.view().at))
      << "the moment is still the other past's";
}

TEST(Player, UndoKeepsTheSpeed) {
  session::SessionConfig origin;
  origin.lab = catalog::load_lab("raft-elections");
  origin.lab.steps.clear();  // So that no finished step pauses it.
  Playing play(std::make_unique<session::Session>(std::move(origin)));
  play.play_to(1s);
  play.want(IssueCommand{"crash leader"});
  play.rest();
  play.want(SetSpeed{0});
  play.want(Play{true});
  play.want(Undo{});
  const auto later = play.view().end + 3s;
  EXPECT_TRUE(play.view().playing);
  ASSERT_TRUE(play.until([&] { return play.view().end >= later || !play.view().playing; }))
      << "it plays, and nothing happens";
}

// Without its log on disk a restarted server forgets what was acknowledged.
TEST(Player, ResumesAfterTheRerunOfAnUndoPausedAtABrokenPromise) {
  Playing play(lab_session("raft-log-replication", {"raft.flaw.forget_log=on"}));
  play.want(StopAtViolation{false});
  play.want(SetSpeed{8});
  play.want(Play{true});
  for (int i = 0; i < 40 && !play.view().status.violated; ++i) {
    ASSERT_TRUE(play.until(
        [&] { return play.view().status.now >= core::kStart + std::chrono::seconds(i + 1); }));
    play.want(IssueCommand{"crash all"});
    play.want(IssueCommand{"restart all"});
    play.want(IssueCommand{"mark one"});
    play.want(IssueCommand{"mark two"});
  }
  play.want(Play{false});
  play.rest();
  ASSERT_TRUE(play.view().status.violated);
  // The undone command makes no difference: the re-run also breaks the promise before it catches
  // up.
  play.play_to(play.view().end - core::kStart + 1s);
  const auto end = play.view().end;
  for (const bool stops : {false, true}) {
    play.want(StopAtViolation{stops});
    play.want(Undo{});
    play.rest();
    EXPECT_TRUE(stops || play.view().end >= end)
        << "it stood at " << core::text(play.view().end.time_since_epoch());
    play.want(GoLive{});
    play.want(SetSpeed{8});
    const auto before = play.view().end;
    play.want(Play{true});
    ASSERT_TRUE(play.until([&] { return play.view().end >= before + 1s || !play.view().playing; }))
        << "it plays, and nothing happens";
    EXPECT_GE(play.view().end, before + 1s);
    play.want(Play{false});
    play.rest();
  }
}

TEST(Player, ClosesAnUnwantedBranch) {
  Playing play;
  play.play_to(1s);
  play.want(Fork{core::kStart + 500ms});
  play.rest();
  EXPECT_EQ(play.view().end, core::kStart + 500ms);
  play.want(CloseBranch{1});
  EXPECT_EQ(play.view().branches.size(), 1u);
  EXPECT_EQ(play.view().branch, 0u);
  play.want(CloseBranch{0});
  EXPECT_EQ(play.view().branches.size(), 1u) << "one must stay";
}

TEST(Player, ResumingInThePastAtFullSpeedRunsBeyondTheEnd) {
  Playing playing;
  playing.run_to(2s);
  playing.want(Seek{core::kStart + 1s});
  playing.want(SetSpeed{0});
  playing.want(Play{true});
  EXPECT_TRUE(playing.until([&] { return playing.view().at > core::kStart + 2s; }));
}

}  // namespace
}  // namespace window
