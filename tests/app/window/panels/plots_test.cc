// Mouse input on the plots: what each gesture does or shows.
#include "app/window/panels/plots/plots.h"

#include <algorithm>

#include "tests/app/window/panels/plot_run.h"
#include "tests/app/window/tester.h"

namespace window {
namespace {

struct PlotsOnStage : testing::Test {
  PlotsOnStage()
      : run(PlotRun::usual()),
        stage(600, 900),
        tester(stage, [this] { plots.draw(run.view(at), selection, commands); }) {
    run.make();
    plots.set_plot_spec_lines({"metric consensus_term", "metric user_answers_total",
                               "metric user_latency_ms", "roles servers"});
    tester.frame();
  }
  ImVec2 on(const std::string& plot, float part) {
    const TestProbe* const area = stage.find("area:" + plot);
    if (area == nullptr) {
      ADD_FAILURE() << plot << " is not on the screen:" << tester.all();
      return {-1, -1};
    }
    return {area->least.x + (area->greatest.x - area->least.x) * part,
            (area->least.y + area->greatest.y) / 2};
  }
  core::Time time_at(const std::string& plot, float x) {
    const TestProbe* const area = stage.find("area:" + plot);
    return TimeAxis{{selection.from, selection.to}, area->least.x, area->greatest.x}.time_at(x);
  }
  template <class W>
  std::vector<W> wanted() {
    return taken<W>(commands);
  }
  void hold(int key, bool down) {
    stage.input.key(key, down);
    tester.frame();
  }
  bool shows(const std::string& words) {
    return std::any_of(stage.probes().begin(), stage.probes().end(),
                       [&](const TestProbe& p) { return p.name.find(words) != std::string::npos; });
  }
  PlotRun run;
  core::Time at = ms(5000);
  PlotsPanel plots;
  Selection selection;
  ActionQueue commands;
  HeadlessUi stage;
  Tester tester;
};

TEST_F(PlotsOnStage, AClickSeeksToThatMoment) {
  tester.click(on("Term", 0.3f));
  const auto seeks = wanted<Seek>();
  ASSERT_EQ(seeks.size(), 1u);
  EXPECT_NEAR(static_cast<double>(seeks[0].to.time_since_epoch().count()), 3e9, 5e7);
}

TEST_F(PlotsOnStage, TheWheelZoomsAtTheCursorWithinAPixel) {
  const ImVec2 cursor = on("Term", 0.7f);
  const core::Time under = time_at("Term", cursor.x);
  hold(kCtrl, true);
  for (const float notches : {1.0f, 1.0f, 2.0f, -1.0f}) {
    tester.wheel(cursor, notches);
    const TestProbe* const area = stage.find("area:Term");
    EXPECT_NEAR(
        (TimeAxis{{selection.from, selection.to}, area->least.x, area->greatest.x}.x(under)),
        cursor.x, 1.0f);
  }
  hold(kCtrl, false);
  EXPECT_LT(selection.to - selection.from, std::chrono::seconds(7));
}

TEST_F(PlotsOnStage, ADragPansAndStopsFollowing) {
  tester.drag({on("Term", 0.5f), on("Term", 0.3f)});
  EXPECT_FALSE(selection.follow);
  EXPECT_NEAR(static_cast<double>(selection.from.time_since_epoch().count()), 2e9, 5e7);
  EXPECT_EQ(selection.to - selection.from, std::chrono::seconds(10));
  EXPECT_TRUE(wanted<Seek>().empty());
}

TEST_F(PlotsOnStage, ADoubleClickShowsTheWholeRun) {
  selection.from = ms(3000);
  selection.to = ms(4000);
  selection.follow = false;
  const ImVec2 at_middle = on("Term", 0.5f);
  tester.move(at_middle);
  for (const bool down : {true, false, true, false}) stage.input.button(0, down);
  tester.frame();
  EXPECT_EQ(selection.from, core::kStart);
  EXPECT_GE(selection.to, ms(9999));
  EXPECT_LE(wanted<Seek>().size(), 1u);
}

TEST_F(PlotsOnStage, CtrlAndADragMarkARangeThatEscClears) {
  hold(kCtrl, true);
  tester.drag({on("Answers", 0.2f), on("Answers", 0.6f)});
  hold(kCtrl, false);
  ASSERT_TRUE(selection.range);
  EXPECT_NEAR(static_cast<double>((selection.range->second - selection.range->first).count()), 4e9,
              1e8);
  EXPECT_TRUE(tester.sees("range"));
  EXPECT_TRUE(shows("s marked"));
  EXPECT_TRUE(shows("/s")) << tester.all();
  EXPECT_EQ(selection.from, core::kStart);  // Nothing was panned.
  tester.key({kEscape});
  EXPECT_FALSE(selection.range);
}

TEST_F(PlotsOnStage, TheLegendShowsTheValuesUnderTheCursor) {
  tester.move(on("Term", 0.3f));
  tester.frame();
  const auto values = [&] {
    std::size_t ones = 0;
    const TestProbe* const legend = stage.find("legend:Term:S1");
    for (const auto& probe : stage.probes())
      if (probe.name == "text:1" && probe.least.y >= legend->least.y &&
          probe.greatest.y <= legend->greatest.y + 2)
        ++ones;
    return ones;
  };
  EXPECT_EQ(values(), 3u);
  tester.move(on("Term", 0.9f));
  tester.frame();
  EXPECT_EQ(values(), 0u);
  EXPECT_TRUE(shows("text:down"));  // S3 is down by then.
}

TEST_F(PlotsOnStage, AClickInTheLegendHidesALineAndCtrlShowsOnlyIt) {
  tester.click("legend:Term:S2");
  EXPECT_EQ(plots.plots[0].hidden, std::vector<std::string>{"S2"});
  tester.click("legend:Term:S2");
  EXPECT_TRUE(plots.plots[0].hidden.empty());
  hold(kCtrl, true);
  tester.click("legend:Term:S1");
  EXPECT_EQ(plots.plots[0].hidden, (std::vector<std::string>{"S2", "S3"}));
  tester.click("legend:Term:S1");
  EXPECT_TRUE(plots.plots[0].hidden.empty());
  hold(kCtrl, false);
  EXPECT_TRUE(wanted<Seek>().empty());
}

TEST_F(PlotsOnStage, FollowsPlaybackUntilTheUserPans) {
  at = ms(9900);
  tester.frame();
  EXPECT_EQ(selection.from, ms(1400));
  tester.click("button:Follow");
  at = ms(5);
  tester.frame();
  EXPECT_EQ(selection.from, ms(1400));
  tester.click("button:Follow");
  EXPECT_EQ(selection.from, core::kStart);
  tester.click("button:Fit");
  EXPECT_FALSE(selection.follow);
}

TEST_F(PlotsOnStage, TheMenuCopiesValuesAndTables) {
  tester.click(on("Term", 0.3f), 1);
  ASSERT_TRUE(tester.sees("row:Copy visible data as CSV")) << tester.all();
  tester.click("row:Copy visible data as CSV");
  auto copied = wanted<CopyText>();
  ASSERT_EQ(copied.size(), 1u);
  EXPECT_TRUE(copied[0].text.starts_with("run,line,t_ns"));
  tester.click(on("Term", 0.3f), 1);
  for (const auto& probe : stage.probes())
    if (probe.name.starts_with("row:Copy values")) {
      tester.click(probe.name);
      break;
    }
  copied = wanted<CopyText>();
  ASSERT_EQ(copied.size(), 1u);
  EXPECT_NE(copied[0].text.find("S1\t1\n"), std::string::npos) << copied[0].text;
  tester.click(on("Term", 0.3f), 1);
  tester.click("row:Save as picture");
  const auto pictures = wanted<SaveScreenshot>();
  ASSERT_EQ(pictures.size(), 1u);
  EXPECT_EQ(pictures[0].name, "Term");
  EXPECT_GT(pictures[0].bottom - pictures[0].top, 80);
}

TEST_F(PlotsOnStage, TheMenuChangesAPlotAndTheLayoutRemembersIt) {
  tester.click("button:more Answers");
  tester.click("row:Log scale");
  tester.click("button:more Answers");
  tester.click("row:Total instead of rate");
  tester.click("button:more Answers");
  tester.click("row:Taller");
  tester.click("button:more Answers");
  tester.click("row:Move up");
  tester.click("button:more Term");
  tester.click("row:Remove");
  const std::vector<std::string> expected{"metric user_answers_total log total tall=2",
                                          "metric user_latency_ms", "roles servers"};
  EXPECT_EQ(plots.plot_spec_lines(), expected);
  PlotsPanel other;
  other.set_plot_spec_lines(plots.plot_spec_lines());
  EXPECT_EQ(other.plot_spec_lines(), expected);
}

TEST_F(PlotsOnStage, AnyMetricOfAnyNodeCanBeFoundAndAdded) {
  tester.click("button:+ plot");
  tester.type("lag");
  EXPECT_TRUE(tester.sees("row:consensus_replication_lag_entries")) << tester.all();
  EXPECT_FALSE(tester.sees("row:consensus_term"));
  tester.click("choice:one");
  tester.click("button:S2");
  tester.click("row:consensus_replication_lag_entries");
  EXPECT_EQ(plots.plot_spec_lines().back(), "metric consensus_replication_lag_entries node=S2");
  tester.frame(2);
  EXPECT_TRUE(tester.sees("legend:Replication lag:S2")) << tester.all();
}

TEST_F(PlotsOnStage, EnterTakesTheFirstMetricThatWasFound) {
  tester.click("button:+ plot");
  tester.type("lag");
  tester.key({kEnter});
  EXPECT_EQ(plots.plot_spec_lines().back(), "metric consensus_replication_lag_entries");
  EXPECT_FALSE(tester.sees("field:metric"));
}

TEST_F(PlotsOnStage, AMarkedRangeShowsItsPercentiles) {
  selection.range = {ms(1000), ms(9000)};
  at = ms(20000);  // Where nothing was measured.
  tester.frame(2);
  EXPECT_TRUE(tester.sees("text:9") && tester.sees("text:14")) << tester.all();
}

TEST_F(PlotsOnStage, FaultsAreMarkedAndLabeled) {
  EXPECT_TRUE(tester.sees("action:1") && tester.sees("action:3"));
  EXPECT_FALSE(shows("text:partition")) << "commands are for scripts";
  EXPECT_TRUE(tester.sees("mark:crash"));
  EXPECT_TRUE(tester.sees("band:partition S1 | S2 S3"));
  EXPECT_TRUE(tester.sees("band:S3 is down"));
}

TEST_F(PlotsOnStage, AnOverlaidRunIsInTheLegendAndCanBeHidden) {
  PlotRun other = PlotRun::usual();
  other.metric(1, "consensus_term", 8000, 9);
  other.make();
  run.overlays.push_back({other.line.get(), "branch at 7 s", {}, ms(7000)});
  tester.frame();
  tester.click("legend:Term:branch at 7 s");
  EXPECT_EQ(plots.plots[0].hidden, std::vector<std::string>{hidden_run_key("branch at 7 s")});
}

TEST_F(PlotsOnStage, AnEmptyRunAndAnEmptyListSayWhatToDo) {
  plots.set_plot_spec_lines({"none"});
  tester.frame();
  EXPECT_TRUE(shows("empty:No plots"));
  record::Recording nothing{record::RunHeader{}};
  timeline::Timeline none(nothing);
  const RunView seen = run.view(at);
  Tester other(stage, [&] {
    const RunView view{seen.lab,
                       nothing,
                       none,
                       seen.status,
                       seen.moment,
                       {},
                       {},
                       true,
                       false,
                       1,
                       false,
                       1,
                       false,
                       false,
                       true,
                       seen.branches,
                       0,
                       seen.overlays,
                       1};
    plots.draw(view, selection, commands);
  });
  other.frame();
  EXPECT_TRUE(shows("empty:Nothing has happened yet"));
}

TEST_F(PlotsOnStage, NothingIsCutOffInANarrowPanelOrAtTwiceTheSize) {
  EXPECT_EQ(tester.clipped(), "");
  stage.scale = 2;
  tester.frame(3);
  EXPECT_EQ(tester.clipped(), "");
  stage.scale = 1;
  ImGui::GetIO().DisplaySize = {260, 700};
  tester.frame(3);
  EXPECT_EQ(tester.clipped(), "");
}

TEST_F(PlotsOnStage, InAWideAndLowRegionTheyStandSideBySideOnPages) {
  ImGui::GetIO().DisplaySize = {900, 150};
  tester.frame(3);
  ASSERT_TRUE(tester.sees("area:Term") && tester.sees("area:Answers")) << tester.all();
  const TestProbe left = *stage.find("area:Term"), right = *stage.find("area:Answers");
  EXPECT_EQ(left.least.y, right.least.y);
  EXPECT_LT(left.greatest.x, right.least.x);
  EXPECT_LT(left.greatest.y, 150);
  EXPECT_EQ(tester.clipped(), "");
  tester.click(on("Answers", 0.3f));
  EXPECT_NEAR(static_cast<double>(wanted<Seek>().at(0).to.time_since_epoch().count()), 3e9, 1e8);
  EXPECT_FALSE(tester.sees("area:Who leads servers"));
  tester.click("button:\u203a");
  tester.frame();
  EXPECT_TRUE(tester.sees("area:Who leads servers") && tester.sees("text:1 election"))
      << tester.all();
  EXPECT_FALSE(tester.sees("area:Term"));
}

TEST(PlotsOfALab, AreThoseThatItsKindsDeclareAndAreNotSaved) {
  PlotRun run = PlotRun::usual();
  run.make();
  PlotsPanel plots;
  Selection selection;
  ActionQueue commands;
  HeadlessUi stage(600, 900);
  Tester tester(stage, [&] { plots.draw(run.view(ms(5000)), selection, commands); });
  tester.frame();
  std::vector<std::string> specs;
  for (const auto& plot : plots.plots) specs.push_back(text_of(plot.spec));
  EXPECT_EQ(specs, (std::vector<std::string>{"roles servers", "metric consensus_term"}));
  EXPECT_TRUE(plots.plot_spec_lines().empty());
}

}  // namespace
}  // namespace window
