// The whole shell with a temporary library, in-process: how dialogs, pages and messages interact.
#include <algorithm>
#include <filesystem>

#include "app/window/shell/shell.h"
#include "tests/app/library/made_library.h"
#include "tests/app/window/whole.h"

namespace window {
namespace {

using namespace std::chrono_literals;

// Also its runs.
struct ShellPlaces : testing::Test, Whole {
  ShellPlaces() { std::filesystem::create_directories(data("runs")); }
  std::string run(const std::string& name, std::uint64_t seed = 1) const {
    const std::string path = data("runs/" + name + ".run");
    library::write_run(path, 2s, 1, seed);
    return path;
  }
};

TEST_F(ShellPlaces, ADialogBlocksKeysFromWhatIsBelowIt) {
  const std::string path = run("mine");
  want(GoToPage{Page::runs});
  click("run:mine");
  want(OpenDialog{"preferences"});
  key({kDelete});
  key({kF2});
  EXPECT_TRUE(std::filesystem::exists(path));
  EXPECT_FALSE(sees("field:edit Name")) << all();
  key({kEscape});
  key({kDelete});
  EXPECT_TRUE(until([&] { return !std::filesystem::exists(path); }))
      << "closed, the list has its keys again";
}

TEST_F(ShellPlaces, TheEscapeThatClosesADialogClosesNothingElse) {
  want(OpenDialog{"new"});
  ASSERT_TRUE(sees("field:title")) << all();
  want(OpenDialog{"help"});
  key({kEscape});
  EXPECT_TRUE(sees("field:title"));
  key({kEscape});
  EXPECT_FALSE(sees("field:title"));
  want(OpenLab{"raft-elections", {}, false, {}});
  want(SelectNode{2});
  want(OpenDialog{"help"});
  key({kEscape});
  EXPECT_EQ(shell().selection().node, 2u);
}

TEST_F(ShellPlaces, AClickBesideADialogOnlyClosesIt) {
  for (const char* dialog : {"preferences", "help", "palette"}) {
    want(GoToPage{Page::labs});
    want(OpenDialog{dialog});
    click("choice:Runs");
    EXPECT_EQ(shell().current_page(), Page::labs) << dialog;
    click("choice:Runs");
    EXPECT_EQ(shell().current_page(), Page::runs)
        << dialog << " is gone, and the next click is for what was below";
  }
}

TEST_F(ShellPlaces, UndoIsOfferedWithTheDeletionNoticeButNotWithLaterOnes) {
  run("one", 1);
  const std::string path = run("two", 2);
  want(GoToPage{Page::runs});
  click("run:two");
  key({kDelete});
  ASSERT_TRUE(until([&] { return sees("button:Undo"); })) << all();
  const auto undos = [&] {
    return std::count_if(window().stage().probes().begin(), window().stage().probes().end(),
                         [](const TestProbe& p) { return p.name == "button:Undo"; });
  };
  want(ShowToast{"Something else."});
  window().draw_until_stable();
  EXPECT_EQ(undos(), 1);
  key({kCtrl, kZ});
  EXPECT_TRUE(until([&] { return std::filesystem::exists(path) && sees("run:two"); })) << all();
  EXPECT_EQ(undos(), 0);
}

std::size_t own_labs(const std::string& folder) {
  std::error_code none;
  std::size_t count = 0;
  for (const auto& entry : std::filesystem::directory_iterator(folder, none))
    count += entry.path().extension() == ".md";
  return count;
}

TEST_F(ShellPlaces, AnExperimentKeepsOneFileAcrossStartsAndANewTitleMakesAnother) {
  const std::string labs = data("labs");
  const auto start = [&](const std::string& button) {
    want(OpenDialog{"new"});
    click("button:" + button);
  };
  start("Run");
  ASSERT_TRUE(until([&] { return shell().player() != nullptr; }));
  start("Run");
  EXPECT_EQ(own_labs(labs), 0u);
  start("Save as lab");
  EXPECT_EQ(own_labs(labs), 1u);
  // After a change it is still the same experiment, and manual edits to its file are not lost.
  click("part:service");
  click("button:Save as lab");
  EXPECT_EQ(own_labs(labs), 1u);
  std::ofstream(labs + "/my-system.md", std::ios::app) << "\nA word of mine.\n";
  click("part:cache");
  click("button:Save as lab");
  EXPECT_EQ(own_labs(labs), 2u);
  EXPECT_NE(library::content(labs + "/my-system.md").find("A word of mine."), std::string::npos);
}

TEST_F(ShellPlaces, OnlySaveWritesAPersonsFile) {
  want(OpenDialog{"new"});
  click("button:Save as lab");
  const std::string file = data("labs/my-system.md"), saved = library::content(file);
  click("button:Run");
  ASSERT_TRUE(until([&] { return shell().player() != nullptr; }));
  want(OpenDialog{"edit"});
  click("template:Empty");
  click("part:service");
  click("button:Run");
  ASSERT_TRUE(until([&] { return view().lab.system.groups.size() == 1; }));
  EXPECT_EQ(library::content(file), saved);
  want(OpenDialog{"edit"});
  click("button:Save as lab");
  EXPECT_EQ(library::content(file), saved)
      << "a system begun from nothing is another lab, whatever its title";
  EXPECT_EQ(own_labs(data("labs")), 2u);
}

TEST_F(ShellPlaces, DraftsOutliveTheWindowEvenIfTheyCannotRun) {
  want(OpenDialog{"new"});
  click("part:service");
  click("template:Empty");
  click("part:proxy");  // It has no servers.
  start_again();
  want(OpenDialog{"new"});
  EXPECT_TRUE(sees("box:proxy") && !sees("box:service")) << all();
  click("fold:other drafts");
  click("draft:My system");
  EXPECT_TRUE(sees("box:service") && !sees("box:proxy")) << all();
  EXPECT_EQ(own_labs(data("labs")), 0u);
}

TEST_F(ShellPlaces, WhatALabIsAboutIsCheckedAsItRuns) {
  want(OpenLab{"acks-and-loss", {}, false, {}, 3});  // After the step that loses a message.
  ASSERT_TRUE(
      until([&] { return view().status.rebuilding >= 1 && view().status.guide.step == 3; }));
  for (int frame = 0; frame < 20; ++frame) window().frame(0.05);  // The guide scrolls to the step.
  click("button:Skip");
  EXPECT_TRUE(until([&] { return sees("checks:broken"); })) << all();
  want(ShowPanel{"checks"});
  EXPECT_TRUE(until([&] { return sees("verdict:not lossless"); })) << all();
}

TEST_F(ShellPlaces, AChallengeStartsFromTheListInOneClick) {
  click("section:Challenges");
  click("challenge:late-message:0");
  ASSERT_TRUE(until([&] { return shell().player() != nullptr && view().status.attempt; }));
  EXPECT_EQ(view().lab.name, "late-message");
  EXPECT_EQ(shell().current_page(), Page::workbench);
}

TEST_F(ShellPlaces, AnAnimationOfALiveRunFollowsItsStep) {
  want(OpenLab{"acks-and-loss", {}, false, {}});
  want(Play{true});
  ASSERT_TRUE(until([&] { return view().at > core::kStart + 1s; }));
  want(Play{false});
  const auto animate = [&](const std::string& name) {
    want(ExportRun{});
    click("radio:Animation");
    for (const auto& [field, value] : {std::pair{"folder", data("")}, {"name", name}}) {
      click(std::string("field:export ") + field);
      key({kCtrl, kA});
      type(value);
    }
    click("button:Save");
    window().draw_until_idle();
    click("button:Close");
    return std::filesystem::file_size(data(name));
  };
  const auto plain = animate("plain.gif");
  want(ToggleAllPanels{});
  ASSERT_FALSE(shell().workbench().subjects.empty());
  EXPECT_NE(animate("boards.gif"), plain);
}

TEST_F(ShellPlaces, ALabResumesAtTheStepWhereItWasLeft) {
  want(OpenLab{"raft-losing-the-leader", {}, false, {}});
  want(SetSpeed{0});
  want(Play{true});
  ASSERT_TRUE(until([&] { return view().status.guide.step_done; }));
  want(GuideNext{});
  ASSERT_TRUE(until([&] { return view().status.guide.step == 1; }));
  want(GoToPage{Page::labs});
  click("continue:raft-losing-the-leader");
  ASSERT_TRUE(until([&] { return view().status.rebuilding >= 1 && view().status.guide.step == 1; }))
      << all();
  EXPECT_TRUE(view().status.guide.done_at[0]);
  EXPECT_FALSE(view().status.guide.step_done);
  EXPECT_TRUE(until([&] { return view().playing && view().at > view().status.guide.began; }));
}

TEST_F(ShellPlaces, InAWindowTooShortForBothTheClusterIsATab) {
  want(SetScale{2.5f});
  want(OpenLab{"raft-elections", {}, false, {}});
  EXPECT_TRUE(sees("choice:Cluster") && sees("node:S1")) << all();
  click("choice:Checks");
  EXPECT_FALSE(sees("node:S1"));
  click("choice:Plots");
  EXPECT_FALSE(sees("node:S1"));
  click("choice:Cluster");
  EXPECT_TRUE(sees("node:S1"));
  for (const auto& probe : window().stage().probes()) {
    if (!probe.name.starts_with("choice:")) continue;
    EXPECT_LT(probe.greatest.x, 1600) << probe.name;
  }
  want(SetScale{1});
  EXPECT_TRUE(until([&] { return sees("node:S1") && !sees("choice:Cluster"); })) << all();
}

TEST_F(ShellPlaces, ARunThatWasClosedIsListedAsFinished) {
  want(OpenLab{"raft-elections", {}, false, {}});
  want(Play{true});  // It waits for a prediction.
  want(SetSpeed{8});
  ASSERT_TRUE(until([&] { return !view().playing; })) << "the first step is explained";
  want(Play{true});
  ASSERT_TRUE(until([&] { return shell().player()->view().at > core::kStart + 2s; }));
  want(OpenLab{"raft-split-votes", {}, false, {}});
  want(GoToPage{Page::runs});
  EXPECT_TRUE(until([&] {
    std::size_t markers = 0;
    for (const auto& entry : std::filesystem::directory_iterator(data("runs")))
      markers += entry.path().extension() == ".open";
    return markers == 1;
  })) << "only what is still recorded has a marker";
}

TEST_F(ShellPlaces, TheNextStartOffersToResumeWithTheSameMomentAndSelection) {
  EXPECT_FALSE(sees("continue:run")) << "nothing was done yet";
  want(OpenLab{"raft-elections", {}, false, {}});
  want(Play{true});
  want(SetSpeed{8});
  ASSERT_TRUE(until([&] { return !view().playing; })) << "the first step is explained";
  want(Play{true});
  ASSERT_TRUE(until([&] { return view().at > core::kStart + 3s; }));
  want(Play{false});
  want(Seek{core::kStart + 1500ms});
  want(SelectNode{3});
  shell().selection().filter = "node:S3";
  window().draw_until_stable();
  start_again();
  EXPECT_EQ(shell().player(), nullptr) << "it is offered, and not forced";
  click("continue:run");
  ASSERT_TRUE(until([&] {
    return shell().player() != nullptr && view().at == core::kStart + 1500ms && view().indexed >= 1;
  })) << all();
  EXPECT_EQ(view().lab.name, "raft-elections");
  EXPECT_EQ(shell().current_page(), Page::workbench);
  EXPECT_EQ(shell().selection().node, 3u);
  EXPECT_EQ(shell().selection().filter, "node:S3");
  // After it is reopened and left again, it is offered again, unless its file is gone.
  start_again();
  EXPECT_TRUE(until([&] { return sees("continue:run"); }));
  std::filesystem::remove(shell().preferences.last.run);
  window().draw_until_stable();
  EXPECT_FALSE(sees("continue:run"));
}

TEST_F(ShellPlaces, AUserLabGoesToTheTrashAndIsRestored) {
  want(OpenDialog{"new"});
  click("button:Save as lab");
  key({kEscape});
  want(GoToPage{Page::labs});
  ASSERT_EQ(own_labs(data("labs")), 1u);
  const std::string path = std::filesystem::directory_iterator(data("labs"))->path().string();
  click("section:My systems");
  ASSERT_TRUE(until([&] { return sees("delete:" + path); })) << all();
  want(DeleteLab{path});
  EXPECT_EQ(own_labs(data("labs")), 0u);
  EXPECT_EQ(own_labs(data("trash")), 1u);
  window().draw_until_stable();
  EXPECT_FALSE(sees("lab:" + path));
  want(RestoreLab{path});
  EXPECT_EQ(own_labs(data("labs")), 1u);
  window().draw_until_stable();
  EXPECT_TRUE(sees("lab:" + path)) << all();
  want(DeleteLab{data("progress.json")});
  EXPECT_TRUE(std::filesystem::exists(data("progress.json")) ||
              sees("said:" + data("progress.json") + " is not one of your own labs"));
}

TEST_F(ShellPlaces, ACrashReportIsShownUntilItIsDismissed) {
  EXPECT_FALSE(sees("button:Dismiss"));
  std::filesystem::create_directories(data("crashes"));
  std::ofstream(data("crashes/crash-20261121-170400-7.txt")) << "faultline crashed.\n";
  start_again();
  click("button:Dismiss");
  EXPECT_FALSE(sees("button:Dismiss"));
  start_again();
  EXPECT_FALSE(sees("button:Dismiss")) << "once is enough";
  EXPECT_TRUE(std::filesystem::exists(data("crashes/crash-20261121-170400-7.txt")));
  std::ofstream(data("crashes/crash-20261122-090000-9.txt")) << "faultline crashed.\n";
  start_again();
  EXPECT_TRUE(sees("button:Dismiss")) << "this one is another";
}

TEST_F(ShellPlaces, AThemeFileIsChosenInThePreferences) {
  std::ofstream(data("mine.toml")) << "accent = \"#654321\"\n";
  want(OpenDialog{"preferences"});
  click("field:theme file");
  type(data("mine.toml"));
  click("button:Use");
  window().draw_until_stable();
  EXPECT_EQ(shell().current_theme().accent, rgb(0x654321));
  key({kEscape});
  // When reopened, the dialog shows the chosen theme.
  want(OpenDialog{"preferences"});
  click("choice:light");
  window().draw_until_stable();
  EXPECT_EQ(&shell().current_theme(), &light_theme());
}

TEST_F(ShellPlaces, AThemeIsLoadedFromAFileAndABadOneKeepsThePrevious) {
  std::ofstream(data("mine.toml")) << "base = \"light\"\naccent = \"#123456\"\n";
  want(SetTheme{data("mine.toml")});
  window().draw_until_stable();
  EXPECT_EQ(shell().current_theme().accent, rgb(0x123456));
  EXPECT_EQ(shell().current_theme().ground, light_theme().ground);
  std::ofstream(data("bad.toml")) << "accent = \"#123456\"\ngrond = \"#000000\"\n";
  want(SetTheme{data("bad.toml")});
  window().draw_until_stable();
  EXPECT_EQ(shell().preferences.theme, data("mine.toml"));
  EXPECT_EQ(shell().current_theme().accent, rgb(0x123456));
  EXPECT_TRUE(sees("said:The theme was not changed: " + data("bad.toml") +
                   ", line 2: unknown color `grond`, did you mean `ground`?."))
      << all();
  want(SetTheme{"dark"});
  EXPECT_EQ(&shell().current_theme(), &dark_theme());
}

}  // namespace
}  // namespace window
