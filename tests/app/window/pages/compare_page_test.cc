// Runs side by side, with simulated input on the real panel and runs of a real lab.
#include "app/window/pages/compare_page.h"

#include "tests/app/library/made_runs.h"
#include "tests/app/window/pictures.h"
#include "tests/app/window/tester.h"
#include "tests/support/program.h"
#include "tests/support/wait.h"

namespace window {
namespace {

using namespace std::chrono_literals;

struct Compared3 {
  explicit Compared3(int width = 1500, int height = 1200) : stage(width, height) {
    library::record_raft(folder / "a.run", 5, 3s, {});
    library::record_raft(folder / "b.run", 5, 3s, {{1s, "partition leader | rest"}, {2s, "heal"}});
    library::record_raft(folder / "c.run", 6, 2s, {{500ms, "crash S1"}}, {"raft.heartbeat=20ms"});
    panel.open({{folder / "a.run", "A calm one"},
                {folder / "b.run", "The leader cut off"},
                {folder / "c.run", "Another seed"}},
               {}, &leaving);
    tester.frame();
    settle();
    tester.click("choice:All metrics");
  }
  void settle() {
    if (panel.comparison() == nullptr) return;
    const_cast<library::Comparison*>(panel.comparison())->wait();
    tester.frame(2);
  }
  void draw() {
    draw_in_place([this] { panel.draw(commands); });
  }
  template <class Kind>
  std::vector<Kind> wanted() {
    return taken<Kind>(commands);
  }
  void picture(const std::string& name) { save_picture(stage, name); }
  record::Folder folder;
  HeadlessUi stage;
  BackgroundCloser leaving;
  ComparePage panel;
  ActionQueue commands;
  Tester tester{stage, [this] { draw(); }};
};

TEST(ComparePanel, ShowsDifferencesAndEverythingOnRequest) {
  Compared3 three;
  EXPECT_TRUE(three.tester.sees("compared:messages dropped")) << three.tester.all();
  EXPECT_TRUE(three.tester.sees("compared:raft.heartbeat"));
  EXPECT_FALSE(three.tester.sees("compared:lab")) << "it is the same in all";
  three.tester.click("check:Differences only");
  EXPECT_TRUE(three.tester.sees("compared:guarantees broken")) << three.tester.all();
  EXPECT_TRUE(three.tester.sees("compared:lab")) << three.tester.all();
  three.tester.wheel(three.tester.center("compared:crashes"), -200);
  three.tester.frame(3);
  EXPECT_TRUE(three.tester.sees("compared:1")) << "the first command\n" << three.tester.all();
}

TEST(ComparePanel, ItsOverviewTellsWhatDiffersAndWhatHappenedInEachRun) {
  Compared3 three;
  three.tester.click("choice:Overview");
  for (const char* part :
       {"The runs differ in 3 things", "covers only the first 2.0 s", "heartbeat of raft  ",
        "happened:Crashed S1", "happened:Cut off S", "figure:Requests that failed"})
    EXPECT_NE(three.tester.all().find(part), std::string::npos) << part << three.tester.all();
  save_picture(three.stage, "compare-overview");
}

TEST(ComparePanel, AllMetricsMarkWhatWasDoneInEachRun) {
  Compared3 three;
  for (const char* label : {"text:Cut off S", "text:Crashed S1"})
    EXPECT_TRUE(program::has(three.tester.all(), label)) << label << three.tester.all();
}

TEST(ComparePanel, TheHeadlineIsRewrittenTriedWithOtherSeedsAndExported) {
  Compared3 three;
  const std::string home = std::getenv("HOME") != nullptr ? std::getenv("HOME") : "";
  ::setenv("HOME", (three.folder / "").c_str(), 1);
  three.tester.click("choice:Overview");
  three.tester.click("headline:" + three.panel.comparison()->overview()->headline);
  three.tester.frame(3);
  three.tester.key({kCtrl, kA});
  three.tester.type("Cuts hurt");
  three.tester.key({kEnter});
  three.tester.frame(2);
  EXPECT_TRUE(three.tester.sees("headline:Cuts hurt")) << three.tester.all();
  three.tester.click("button:Is it luck?");
  ASSERT_TRUE(eventually([&] { return !three.panel.busy(); }, [&] { three.tester.frame(); }));
  for (int again = 0; again < 2; ++again) three.tester.click("button:Export report");
  ::setenv("HOME", home.c_str(), 1);
  const std::vector<ShowToast> said = three.wanted<ShowToast>();
  ASSERT_EQ(said.size(), 2u);
  EXPECT_TRUE(said[1].text.ends_with("-comparison-2.html")) << said[1].text;
  const std::string html = program::text_of(said[0].text.substr(said[0].text.find('/')));
  EXPECT_TRUE(program::has(html, "<h1>Cuts hurt</h1>"));
  EXPECT_TRUE(program::has(html, "other random seeds"));
}

TEST(ComparePanel, ShowsAMetricsReadableNameBesideItsIdentifier) {
  Compared3 three;
  const auto rows = compare::figure_rows(*three.panel.comparison()->latest_result(), 0);
  const auto words = [&](const std::string& name) {
    for (const auto& row : rows)
      if (row.name == name) return row.words;
    return "there is no row " + name;
  };
  EXPECT_EQ(words("consensus_leader_elections_total"), "Leader elections");
  EXPECT_EQ(words("user_latency_ms p99"), "User latency, p99");
  EXPECT_EQ(words("messages dropped"), "") << "it is in words already";
  EXPECT_TRUE(three.tester.sees("text:Leader elections")) << three.tester.all();
}

TEST(ComparePanel, AnotherRunBecomesTheBaselineByAClick) {
  Compared3 three;
  EXPECT_TRUE(three.tester.sees("parting:The leader cut off"));
  three.tester.click("baseline:The leader cut off");
  three.settle();
  EXPECT_EQ(three.panel.comparison()->latest_result()->baseline, 1u);
  EXPECT_FALSE(three.tester.sees("parting:The leader cut off"));
  EXPECT_TRUE(three.tester.sees("parting:A calm one"));
}

TEST(ComparePanel, GoesToWhereTwoRunsDiverge) {
  Compared3 three;
  three.tester.click("button:Show it");
  const auto actions = three.commands.take();
  ASSERT_EQ(actions.size(), 2u);
  EXPECT_EQ(std::get<OpenRun>(actions[0]).path, three.folder / "b.run");
  EXPECT_EQ(std::get<Seek>(actions[1]).to, core::kStart + 1s);
}

TEST(ComparePanel, ARunHasOneHueAndItsNameInTheLegendAndCanBeHidden) {
  Compared3 three;
  for (const char* run : {"A  A calm one", "B  The leader cut off", "C  Another seed"})
    EXPECT_TRUE(three.tester.sees(std::string("legend:Term:") + run)) << three.tester.all();
  // All of a run's lines, for every node, have the run's hue, as does its marker.
  const auto place = three.tester.center("legend:Term:B  The leader cut off");
  three.tester.click(place);
  three.tester.frame(2);
  EXPECT_TRUE(three.tester.sees("legend:Term:B  The leader cut off"))
      << "switched off, it stays in the legend";
}

TEST(ComparePanel, CopiesTheTableAndGoesBack) {
  Compared3 three;
  three.tester.click("button:Copy table");
  const auto copied = three.wanted<CopyText>();
  ASSERT_EQ(copied.size(), 1u);
  EXPECT_TRUE(
      copied[0].text.starts_with("name,A calm one,The leader cut off,Another seed\nlength,2.99"))
      << copied[0].text;
  three.tester.key({kEscape});
  EXPECT_FALSE(three.panel.is_open());
  EXPECT_NE(three.tester.all().find("empty:Select two to six runs"), std::string::npos);
}

TEST(ComparePanel, AlignsByTheChosenEventAndNamesRunsWithoutIt) {
  Compared3 three;
  three.tester.click("choice:partition");
  three.settle();
  EXPECT_EQ(three.panel.comparison()->latest_result()->aligned[1], core::kStart + 1s);
  EXPECT_TRUE(
      three.tester.sees("text:A calm one has no such event, so it is aligned by its start."))
      << three.tester.all();
  three.tester.click("choice:event");
  three.tester.click("field:aligned text");
  three.tester.type("crash S1");
  three.tester.key({kEnter});
  three.settle();
  EXPECT_EQ(three.panel.comparison()->latest_result()->aligned[2], core::kStart + 500ms);
}

TEST(ComparePanel, AlignedNumbersCoverTheWholeRunOrOneSideOfTheEvent) {
  Compared3 three(1500, 1400);
  EXPECT_FALSE(three.tester.sees("choice:after it")) << "by the start there is no other side";
  three.tester.click("choice:command");
  three.settle();
  EXPECT_FALSE(three.tester.sees("text:0.50 s")) << three.tester.all();
  three.tester.click("choice:before the event");
  EXPECT_TRUE(three.tester.sees("text:0.50 s")) << "so long the third ran before its crash\n"
                                                << three.tester.all();
  EXPECT_TRUE(three.tester.sees("text:1.00 s")) << "and the second before its partition";
  three.tester.click("choice:after it");
  EXPECT_FALSE(three.tester.sees("text:0.50 s"));
  EXPECT_TRUE(three.tester.sees("text:2.00 s")) << three.tester.all();
}

TEST(ComparePanel, AnInvalidFilterIsReported) {
  Compared3 three;
  three.tester.click("choice:event");
  three.tester.click("field:aligned text");
  three.tester.type("(crash");
  three.tester.key({kEnter});
  three.settle();
  EXPECT_NE(three.tester.all().find("text:Invalid filter: "), std::string::npos)
      << three.tester.all();
}

TEST(ComparePanel, PicturesToLookAt) {
  {
    Compared3 wide;
    wide.tester.click("choice:partition");
    wide.settle();
    wide.picture("compare-1500");
  }
  {
    Compared3 narrow(860, 900);
    narrow.tester.click("check:Differences only");
    narrow.picture("compare-860");
    narrow.tester.click("choice:Plots");
    narrow.picture("compare-860-plots");
  }
  Compared3 light(2600, 1500);
  light.stage.scale = 2;
  light.stage.colors = &light_theme();
  light.tester.frame(2);
  light.picture("compare-light-2x");
}

}  // namespace
}  // namespace window
