// Mouse input on the scrubber.
#include "app/window/panels/scrubber.h"

#include <algorithm>

#include "app/window/widgets/charts.h"
#include "tests/app/window/panels/plot_run.h"
#include "tests/app/window/playing.h"
#include "tests/app/window/tester.h"

namespace window {
namespace {

struct ScrubberOnStage : testing::Test {
  ScrubberOnStage()
      : run(PlotRun::usual()),
        stage(800, 60),
        tester(stage, [this] { scrubber.draw(run.view(at), selection, commands); }) {
    run.make();
    selection.from = ms(2000);
    selection.to = ms(4000);
    selection.follow = false;
    tester.frame();
  }
  ImVec2 on(std::int64_t time) {
    const TestProbe* const strip = stage.find("strip");
    return {
        TimeAxis{{core::kStart, run.line->end()}, strip->least.x, strip->greatest.x}.x(ms(time)),
        (strip->least.y + strip->greatest.y) / 2};
  }
  std::vector<core::Time> sought() {
    std::vector<core::Time> all;
    for (const auto& action : commands.take())
      if (const Seek* const seek = std::get_if<Seek>(&action)) all.push_back(seek->to);
    return all;
  }
  static double seconds(core::Time t) {
    return static_cast<double>(t.time_since_epoch().count()) / 1e9;
  }
  PlotRun run;
  core::Time at = ms(5000);
  Scrubber scrubber;
  Selection selection;
  ActionQueue commands;
  HeadlessUi stage;
  Tester tester;
};

TEST_F(ScrubberOnStage, ShowsTheMomentAndWhenTheRunWasRecorded) {
  const record::WallTime began{std::chrono::seconds(1'795'281'852)};
  run.recording->wall_start(began);
  tester.move(on(8000));
  tester.frame(2);
  EXPECT_NE(tester.all().find("tooltip:S3 is down"), std::string::npos) << tester.all();
  EXPECT_NE(tester.all().find("\nbegan " + format_wall_time(began)), std::string::npos)
      << "of what is shown there, too:" << tester.all();
  tester.move(on(500));
  tester.frame(2);
  EXPECT_NE(tester.all().find("tooltip:00:00."), std::string::npos) << tester.all();
  EXPECT_NE(tester.all().find("\nbegan " + format_wall_time(began)), std::string::npos)
      << tester.all();
}

TEST_F(ScrubberOnStage, AClickOutsideTheFrameSeeksToThatMoment) {
  tester.click(on(8000));
  const auto seeks = sought();
  ASSERT_GE(seeks.size(), 1u);
  EXPECT_NEAR(seconds(seeks.back()), 8, 0.03);
  EXPECT_EQ(selection.from, ms(2000));
}

TEST_F(ScrubberOnStage, AFlagSeeksToItsExactMoment) {
  const core::Time kept = ms(8000) + core::Duration(123'457);
  run.recording->set_bookmarks({{kept, "the lost write", true}});
  tester.frame();
  const TestProbe* const flag = stage.find("flag:0");
  ASSERT_NE(flag, nullptr);
  tester.move({flag->least.x + 3, flag->least.y + 6});
  tester.frame(2);
  EXPECT_NE(tester.all().find("the lost write"), std::string::npos) << tester.all();
  tester.click(ImVec2(flag->least.x + 3, flag->least.y + 6));
  const auto seeks = sought();
  ASSERT_EQ(seeks.size(), 1u);
  EXPECT_EQ(seeks[0], kept);
}

TEST_F(ScrubberOnStage, ADragScrubsAllTheWay) {
  tester.drag({on(7000), on(9000)});
  const auto seeks = sought();
  ASSERT_GE(seeks.size(), 5u);
  EXPECT_TRUE(std::is_sorted(seeks.begin(), seeks.end()));
  EXPECT_NEAR(seconds(seeks.back()), 9, 0.03);
}

TEST_F(ScrubberOnStage, TheFrameCanBeMovedAndItsEdgesWiden) {
  tester.drag({on(3000), on(6000)});
  EXPECT_NEAR(seconds(selection.from), 5, 0.05);
  EXPECT_NEAR(seconds(selection.to), 7, 0.05);
  tester.drag({on(7000), on(9000)});
  EXPECT_NEAR(seconds(selection.from), 5, 0.05);
  EXPECT_NEAR(seconds(selection.to), 9, 0.05);
  at = ms(500);
  tester.frame();
  tester.drag({on(5000), on(1000)});
  EXPECT_NEAR(seconds(selection.from), 1, 0.05);
  EXPECT_TRUE(sought().empty());
}

TEST_F(ScrubberOnStage, AClickWithinTheFrameSeeksWithoutMovingIt) {
  tester.click(on(2600));
  EXPECT_EQ(selection.from, ms(2000));
  const auto seeks = sought();
  ASSERT_EQ(seeks.size(), 1u);
  EXPECT_NEAR(seconds(seeks[0]), 2.6, 0.03);
}

TEST_F(ScrubberOnStage, TheMomentCanBeDraggedWithinTheFrame) {
  at = ms(3000);
  tester.frame();
  tester.drag({on(3000), on(3600)});
  EXPECT_EQ(selection.from, ms(2000));
  EXPECT_FALSE(sought().empty());
}

TEST_F(ScrubberOnStage, ADoubleClickShowsTheWholeRunAndCtrlWheelZoomsIn) {
  tester.move(on(8000));
  for (const bool down : {true, false, true, false}) stage.input.button(0, down);
  tester.frame();
  EXPECT_EQ(selection.from, core::kStart);
  EXPECT_GE(selection.to, ms(9999));
  const auto before = selection.to - selection.from;
  stage.input.key(kCtrl, true);
  tester.wheel(on(8000), 2);
  stage.input.key(kCtrl, false);
  EXPECT_LT(selection.to - selection.from, before);
}

TEST_F(ScrubberOnStage, TheWheelScrollsThroughTime) {
  tester.wheel(on(3000), -1);
  EXPECT_GT(selection.from, ms(2000));
  EXPECT_EQ(selection.to - selection.from, std::chrono::seconds(2));
}

TEST(ScrubberBranches, AreLinesThatAClickSelects) {
  Playing playing;
  playing.run_to(2s);
  playing.want(Fork{core::kStart + 1s});
  playing.run_to(1500ms);
  HeadlessUi stage(800, 90);
  Scrubber scrubber;
  ActionQueue commands;
  Tester tester(stage, [&] { scrubber.draw(playing.view(), playing.selection, commands); });
  tester.frame(2);
  ASSERT_TRUE(tester.sees("branch:first run")) << tester.all();
  ASSERT_TRUE(tester.sees("branch:branch at 00:01.000")) << tester.all();
  tester.click("branch:branch at 00:01.000");
  EXPECT_TRUE(taken<SwitchBranch>(commands).empty()) << "it is looked at already";
  tester.click("branch:first run");
  const auto chosen = taken<SwitchBranch>(commands);
  ASSERT_EQ(chosen.size(), 1u);
  EXPECT_EQ(chosen[0].to, 0u);
}

TEST_F(ScrubberOnStage, WhatWasDoneIsNumberedAndLabeledWithTheCommandInItsTooltip) {
  EXPECT_TRUE(tester.sees("tick:crash"));
  for (const char* label : {"Cut off S1", "Healed all cuts", "Crashed S3"})
    EXPECT_TRUE(tester.sees(std::string("mark label:") + label)) << tester.all();
  EXPECT_EQ(tester.all().find("partition S1"), std::string::npos);
  tester.move(tester.center("action:1"));
  tester.frame(2);
  EXPECT_NE(tester.all().find("partition S1 | S2 S3"), std::string::npos) << tester.all();
}

TEST_F(ScrubberOnStage, LabelsNeverOverlapAndTheLatestIsKept) {
  for (int i = 0; i < 200; ++i) run.command(i * 43, "pause S" + std::to_string(1 + i % 3));
  run.command(9900, "resume S2").make();
  tester.frame(2);
  std::vector<TestProbe> labels;
  for (const TestProbe& probe : stage.probes())
    if (probe.name.starts_with("mark label:")) labels.push_back(probe);
  ASSERT_GE(labels.size(), 3u);
  std::ranges::sort(labels, {}, [](const TestProbe& probe) { return probe.least.x; });
  for (std::size_t i = 1; i < labels.size(); ++i)
    EXPECT_LT(labels[i - 1].greatest.x, labels[i].least.x);
  EXPECT_EQ(labels.back().name, "mark label:Resumed S2");
  EXPECT_LE(labels.back().greatest.x, 800);
}

TEST(ScrubberFold, OnlyIncompleteBarsAreRecounted) {
  PlotRun run = PlotRun::usual();
  run.make();
  ActivityHistogram activity;
  const auto first = activity.bars(*run.line, std::chrono::seconds(20), 200);
  const auto counted = activity.counted();
  EXPECT_GE(counted, 100u);
  for (int i = 0; i < 10; ++i)
    EXPECT_EQ(activity.bars(*run.line, std::chrono::seconds(20), 200), first);
  EXPECT_LE(activity.counted(), counted + 20);
  std::uint64_t all = 0;
  for (const auto bar : first) all += bar;
  EXPECT_EQ(all, run.line->rows());
}

TEST(ScrubberFold, TheStripOfAGrowingRunHasRoundLengthsAndRoom) {
  EXPECT_EQ(strip_duration(ms(300), true), std::chrono::seconds(10));
  EXPECT_EQ(strip_duration(ms(12'480), true), std::chrono::seconds(15));
  EXPECT_EQ(strip_duration(ms(12'480), false), std::chrono::milliseconds(12'480));
  for (std::int64_t end = 1; end < 100'000'000; end = end * 3 / 2 + 1)
    EXPECT_GT(strip_duration(ms(end), true), std::chrono::milliseconds(end));
}

TEST(ScrubberFold, AFrameThatFillsTheStripDoesNotHinderScrubbing) {
  EXPECT_EQ(drag_handle_at(200, 0, 400, 300, 0, 400, 5), DragHandle::scrub);
  EXPECT_EQ(drag_handle_at(200, 100, 300, 250, 0, 400, 5), DragHandle::window);
  EXPECT_EQ(drag_handle_at(102, 100, 300, 250, 0, 400, 5), DragHandle::left_edge);
  EXPECT_EQ(drag_handle_at(299, 100, 300, 250, 0, 400, 5), DragHandle::right_edge);
  EXPECT_EQ(drag_handle_at(299, 100, 300, 301, 0, 400, 5), DragHandle::scrub);
  EXPECT_EQ(drag_handle_at(50, 100, 300, 250, 0, 400, 5), DragHandle::scrub);
}

}  // namespace
}  // namespace window
