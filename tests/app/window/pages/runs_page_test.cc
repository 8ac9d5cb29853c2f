// The list of runs, with simulated input on the real panel.
#include "app/window/pages/runs_page.h"

#include "labs/text/strings.h"
#include "tests/app/window/pictures.h"
#include "tests/app/window/tester.h"
#include "tests/labs/engine/record/made_run.h"

namespace window {
namespace {

using library::RunEntry;
using namespace std::chrono_literals;

RunEntry entry(const std::string& name, const std::string& lab, std::uint64_t seed,
               std::int64_t when, std::uint64_t events) {
  RunEntry run;
  run.path = "/runs/" + name + ".run";
  run.name = name;
  run.lab = lab;
  run.world = "simulated";
  run.seed = seed;
  run.when = 1'790'000'000 + when;
  run.events = events;
  run.length = std::chrono::seconds(events);
  run.bytes = events * 1000;
  return run;
}

std::vector<RunEntry> four() {
  std::vector<RunEntry> runs{entry("Split votes at night", "raft-split-votes", 7, 30, 48'211),
                             entry("A first look", "raft-elections", 42, 20, 12'400),
                             entry("Losing the leader", "raft-losing-the-leader", 42, 10, 310),
                             entry("broken", "raft-elections", 1, 0, 5)};
  runs[0].tags = {"odd", "for class"};
  runs[0].note = "S3 waits far too long here";
  runs[1].recording = true;
  runs[2].cut_off = true;
  runs[3].trouble = "it is damaged";
  return runs;
}

struct Placed {
  explicit Placed(std::vector<RunEntry> of, int width = 1200, int height = 600)
      : runs(std::move(of)), stage(width, height) {
    tester.frame(2);
  }
  void draw() {
    draw_in_place([this] { panel.draw(runs, state, commands); });
  }
  template <class Kind>
  std::vector<Kind> wanted() {
    return taken<Kind>(commands);
  }
  void picture(const std::string& name) { save_picture(stage, name); }
  std::vector<RunEntry> runs;
  HeadlessUi stage;
  RunsPage panel;
  RunsPage::LibraryStatus state;
  ActionQueue commands;
  Tester tester{stage, [this] { draw(); }};
};

std::vector<std::string> names_listed(const std::vector<RunEntry>& runs, std::string_view search,
                                      RunColumn by, bool descending) {
  std::vector<std::string> names;
  for (const auto row : filter_and_sort_runs(runs, search, by, descending))
    names.push_back(runs[row].name);
  return names;
}

TEST(RunsList, NamesALabByItsTitleWhereItIsKnown) {
  RunEntry run = entry("mine", "/home/me/labs/my-experiment.md", 1, 0, 10);
  EXPECT_EQ(cell_text(run, RunColumn::lab), "my-experiment");
  run.lab_title = "What a slow disk does";
  EXPECT_EQ(cell_text(run, RunColumn::lab), "What a slow disk does");
  EXPECT_NE(cell_tooltip_text(run, RunColumn::lab).find("my-experiment.md"), std::string::npos);
  EXPECT_EQ(names_listed({run}, "slow disk", RunColumn::lab, false).size(), 1u);
}

TEST(RunsList, ShowsWhenARunStartedAndWasLastWritten) {
  RunEntry run = entry("mine", "raft-elections", 1, 0, 10);
  EXPECT_EQ(cell_tooltip_text(run, RunColumn::when).find("began"), std::string::npos)
      << "its file does not say";
  run.began = run.when - 65;
  const std::string words = cell_tooltip_text(run, RunColumn::when);
  EXPECT_TRUE(words.starts_with("began ")) << words;
  EXPECT_NE(words.find("\nlast written "), std::string::npos) << words;
}

TEST(RunsList, FindsEveryWordInAnyColumn) {
  const auto runs = four();
  const auto found = [&](std::string_view search) {
    return names_listed(runs, search, RunColumn::name, false);
  };
  EXPECT_EQ(found("").size(), 4u);
  EXPECT_EQ(found("NIGHT"), std::vector<std::string>{"Split votes at night"});
  EXPECT_EQ(found("waits split"), std::vector<std::string>{"Split votes at night"})
      << "one word of its note, one of its name";
  EXPECT_EQ(found("class"), std::vector<std::string>{"Split votes at night"});
  EXPECT_EQ(found("42"), (std::vector<std::string>{"A first look", "Losing the leader"}));
  EXPECT_EQ(found("damaged"), std::vector<std::string>{"broken"});
  EXPECT_EQ(found("cut off"), std::vector<std::string>{"Losing the leader"});
  EXPECT_TRUE(found("night nowhere").empty());
}

TEST(RunsList, SortsNumbersNumericallyAndTextNaturally) {
  const auto runs = four();
  EXPECT_EQ(names_listed(runs, "", RunColumn::events, true).front(), "Split votes at night");
  EXPECT_EQ(names_listed(runs, "", RunColumn::events, false).front(), "broken");
  EXPECT_EQ(names_listed(runs, "", RunColumn::name, false),
            (std::vector<std::string>{"A first look", "broken", "Losing the leader",
                                      "Split votes at night"}));
  EXPECT_EQ(names_listed(runs, "", RunColumn::when, true).front(), "Split votes at night");
}

TEST(RunsList, ColumnsThatDoNotFitAreHiddenExceptTheName) {
  for (const float width : {100.0f, 300.0f, 500.0f, 700.0f, 900.0f, 1200.0f, 2000.0f}) {
    const auto columns = lay_out_columns(width);
    EXPECT_EQ(columns.front().column, RunColumn::name);
    if (width >= 300) {
      EXPECT_LE(columns.back().x + columns.back().width, width + 0.5f) << width;
    }
    for (std::size_t i = 1; i < columns.size(); ++i)
      EXPECT_GE(columns[i].x, columns[i - 1].x + columns[i - 1].width + 17);
  }
  EXPECT_EQ(lay_out_columns(2000).size(), 10u);
  EXPECT_LT(lay_out_columns(500).size(), 6u);
}

TEST(RunsList, TagsAreReadAsTheyAreWritten) {
  EXPECT_EQ(parse_tags(" odd , for class,, "), (std::vector<std::string>{"odd", "for class"}));
  EXPECT_EQ(strings::join(parse_tags("a, b c"), ", "), "a, b c");
}

TEST(RunsPanel, AnEmptyListSaysWhatToDo) {
  Placed placed({});
  EXPECT_NE(placed.tester.all().find("Open a lab to record one"), std::string::npos)
      << placed.tester.all();
  EXPECT_FALSE(placed.tester.sees("button:Compare"));
}

TEST(RunsPanel, OpensWithADoubleClickAndWithEnter) {
  Placed placed(four());
  placed.tester.click("run:Split votes at night");
  EXPECT_TRUE(placed.wanted<OpenRun>().empty()) << "one click only marks it";
  placed.tester.frame(40);
  const auto name = placed.tester.center("cell:Name of Split votes at night");
  placed.tester.click(name);
  placed.tester.click(name);
  const auto opened = placed.wanted<OpenRun>();
  ASSERT_EQ(opened.size(), 1u);
  EXPECT_EQ(opened[0].path, "/runs/Split votes at night.run");
  placed.tester.key({kDown});
  placed.tester.key({kEnter});
  const auto next = placed.wanted<OpenRun>();
  ASSERT_EQ(next.size(), 1u);
  EXPECT_EQ(next[0].path, "/runs/A first look.run") << "the arrow went to the next";
}

TEST(RunsPanel, ADamagedRunSaysWhyAndIsNotOpened) {
  Placed placed(four());
  EXPECT_TRUE(placed.tester.sees("text:damaged"));
  const auto name = placed.tester.center("cell:Name of broken");
  placed.tester.click(name);
  placed.tester.click(name);
  placed.tester.key({kEnter});
  EXPECT_TRUE(placed.wanted<OpenRun>().empty());
}

TEST(RunsPanel, RenamesInPlaceAndEscapeCancels) {
  Placed placed(four());
  placed.tester.click("cell:Name of A first look");
  placed.tester.key({kF2});
  placed.tester.key({kCtrl, kA});
  placed.tester.type("My run");
  placed.tester.key({kEnter});
  const auto renamed = placed.wanted<RenameRun>();
  ASSERT_EQ(renamed.size(), 1u);
  EXPECT_EQ(renamed[0].path, "/runs/A first look.run");
  EXPECT_EQ(renamed[0].name, "My run");
  placed.tester.key({kF2});
  placed.tester.type("nonsense");
  placed.tester.key({kEscape});
  EXPECT_TRUE(placed.wanted<RenameRun>().empty());
  EXPECT_FALSE(placed.tester.sees("field:edit Name"));
}

TEST(RunsPanel, ClickingTagsOrTheNoteEditsThem) {
  Placed placed(four(), 1500);
  placed.tester.click("cell:Tags of A first look");
  placed.tester.type("odd, late");
  placed.tester.click("title:Name");  // Elsewhere.
  const auto tagged = placed.wanted<TagRun>();
  ASSERT_EQ(tagged.size(), 1u);
  EXPECT_EQ(tagged[0].tags, (std::vector<std::string>{"odd", "late"}));
  placed.tester.click("cell:Note of A first look");
  placed.tester.type("S3 leads");
  placed.tester.key({kEnter});
  const auto noted = placed.wanted<SetRunNote>();
  ASSERT_EQ(noted.size(), 1u);
  EXPECT_EQ(noted[0].note, "S3 leads");
}

TEST(RunsPanel, UndoRestoresDeletedRuns) {
  Placed placed(four());
  placed.tester.click("run:Losing the leader");
  placed.tester.key({kDelete});
  const auto deleted = placed.wanted<DeleteRuns>();
  ASSERT_EQ(deleted.size(), 1u);
  EXPECT_EQ(deleted[0].paths, std::vector<std::string>{"/runs/Losing the leader.run"});
  placed.runs.erase(placed.runs.begin() + 2);  // As the library would.
  placed.tester.frame();
  EXPECT_TRUE(placed.tester.sees("text:1 run deleted."));
  placed.tester.click("button:Undo");
  const auto restored = placed.wanted<RestoreRuns>();
  ASSERT_EQ(restored.size(), 1u);
  EXPECT_EQ(restored[0].paths, deleted[0].paths);
  EXPECT_FALSE(placed.tester.sees("button:Undo"));
}

TEST(RunsPanel, ComparesTwoOrMoreThatAreTicked) {
  Placed placed(four());
  placed.tester.click("check:Split votes at night");
  placed.tester.click("button:Compare");
  EXPECT_TRUE(placed.wanted<CompareRuns>().empty()) << "one alone is compared with nothing";
  placed.tester.click("check:broken");
  placed.tester.click("check:Losing the leader");
  placed.tester.click("button:Compare 2");
  const auto compared = placed.wanted<CompareRuns>();
  ASSERT_EQ(compared.size(), 1u);
  EXPECT_EQ(compared[0].paths, (std::vector<std::string>{"/runs/Split votes at night.run",
                                                         "/runs/Losing the leader.run"}));
}

TEST(RunsPanel, ClickingAHeaderSortsAndClickingAgainReverses) {
  Placed placed(four());
  const auto first = [&] {
    std::string name;
    float top = 1e9f;
    for (const auto& probe : placed.stage.probes())
      if (probe.name.starts_with("run:") && probe.least.y < top) {
        top = probe.least.y;
        name = probe.name;
      }
    return name;
  };
  EXPECT_EQ(first(), "run:Split votes at night") << "the newest";
  placed.tester.click("title:Name");
  EXPECT_EQ(first(), "run:A first look");
  placed.tester.click("title:Name");
  EXPECT_EQ(first(), "run:Split votes at night");
  placed.tester.click("title:Length");
  EXPECT_EQ(first(), "run:Split votes at night") << "the longest";
}

TEST(RunsPanel, OnlyVisibleRowsOfAThousandAreDrawnAndKeysReachTheLast) {
  std::vector<RunEntry> runs;
  for (int i = 0; i < 1000; ++i)
    runs.push_back(
        entry("run " + std::to_string(i), "raft-elections", 1, -i, static_cast<std::uint64_t>(i)));
  Placed placed(std::move(runs));
  const auto drawn = std::count_if(placed.stage.probes().begin(), placed.stage.probes().end(),
                                   [](const TestProbe& p) { return p.name.starts_with("run:"); });
  EXPECT_GT(drawn, 5);
  EXPECT_LT(drawn, 40);
  placed.tester.click("run:run 0");
  placed.tester.key({kEnd});
  EXPECT_TRUE(placed.tester.sees("run:run 999"));
  placed.tester.key({kEnter});
  EXPECT_EQ(placed.wanted<OpenRun>().at(0).path, "/runs/run 999.run");
  placed.tester.click("field:search runs");
  placed.tester.type("run 77");
  placed.tester.frame();
  EXPECT_TRUE(placed.tester.sees("text:19 of 1,000 runs \u00b7 12.2 MB")) << placed.tester.all();
}

TEST(RunsPanel, OnlyVisibleRowsAreDrawnAfterSortingAndSearching) {
  std::vector<RunEntry> runs;
  for (int i = 0; i < 1000; ++i)
    runs.push_back(
        entry("run " + std::to_string(i), "raft-elections", 1, -i, static_cast<std::uint64_t>(i)));
  Placed placed(std::move(runs));
  placed.tester.click("title:Name");
  placed.tester.click("field:search runs");
  placed.tester.type("run");
  const auto drawn = std::ranges::count_if(
      placed.stage.probes(), [](const TestProbe& probe) { return probe.name.starts_with("run:"); });
  EXPECT_GT(drawn, 5);
  EXPECT_LT(drawn, 40);
}

TEST(RunsPanel, PicturesToLookAt) {
  for (const int width : {700, 1000, 1400}) {
    Placed placed(four(), width, 420);
    placed.tester.click("check:Split votes at night");
    placed.tester.click("check:Losing the leader");
    placed.tester.click("run:Losing the leader");
    EXPECT_EQ(placed.tester.clipped(), "") << width;
    placed.picture("runs-" + std::to_string(width));
  }
  {
    Placed light(four(), 2400, 1000);
    light.stage.scale = 2;
    light.stage.colors = &light_theme();
    light.tester.frame(2);
    light.tester.click("cell:Note of A first look");
    light.picture("runs-light-2x");
  }
  Placed none({}, 1000, 420);
  none.picture("runs-none");
}

}  // namespace
}  // namespace window
