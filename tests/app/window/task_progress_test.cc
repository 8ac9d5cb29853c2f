// Long-running background work on a run: progress, cancellation and results.
#include "tests/app/window/pictures.h"
#include "tests/app/window/tester.h"
#include "tests/app/window/whole.h"
#include "tests/labs/analysis/compare/recipes.h"

namespace window {
namespace {

using namespace std::chrono_literals;

// A run of twenty commands in which a promise breaks, open at its end with the checks in front.
void open_broken(Whole& whole, core::Duration length = 4s) {
  const std::string path = whole.data("from-elsewhere.run");
  std::filesystem::create_directories(whole.data(""));
  auto recipe = compare::forgetful();
  recipe.end = core::kStart + length;
  replay::record_recipe(recipe, path, compare::kNobody);
  whole.want(OpenRun{path});
  ASSERT_TRUE(
      whole.until([&] { return whole.shell().player() != nullptr && whole.view().indexed >= 1; }));
  whole.want(Seek{whole.view().end});
  whole.want(ShowPanel{"checks"});
}

TEST(Shrinking, CancellingLeavesTheRunUnchangedAndNoFile) {
  Whole whole;
  open_broken(whole, 40s);  // Each trial that does not break takes a while.
  const auto rows = whole.view().run.size();
  whole.click("button:Shrink");
  whole.click("button:Cancel");
  ASSERT_TRUE(whole.until([&] { return !whole.sees("button:Cancel"); })) << whole.all();
  EXPECT_EQ(whole.view().run.size(), rows);
  for (const auto& entry : std::filesystem::directory_iterator(whole.data("runs")))
    EXPECT_NE(entry.path().extension(), ".run") << entry.path();
}

TEST(Shrinking, AButtonLeavesARunOfTheCommandsThatBreakIt) {
  Whole whole;
  open_broken(whole);
  whole.click("button:Shrink");
  ASSERT_TRUE(whole.until([&] { return whole.view().run.end() < core::kStart + 3s; }))
      << whole.all();
  const auto given = session::commands_of(whole.view().run);
  ASSERT_EQ(given.size(), 2u);
  EXPECT_EQ(world::command_text(given[0].command), "crash all");
  EXPECT_EQ(world::command_text(given[1].command), "restart all");
  ASSERT_TRUE(whole.until([&] { return whole.view().indexed >= 1; }));
  bool breaks = false;
  for (const auto& mark : whole.view().line.marks())
    breaks = breaks || mark.kind == timeline::Mark::Kind::violation;
  EXPECT_TRUE(breaks);
  EXPECT_EQ(whole.view().run.header().program, "faultline test") << "it is a run of this program";
  // It is kept with the others.
  std::size_t runs = 0;
  for (const auto& entry : std::filesystem::directory_iterator(whole.data("runs")))
    runs += entry.path().extension() == ".run" ? 1 : 0;
  EXPECT_EQ(runs, 1u);
}

// Both actions are taken in one frame, so the lab is open before the slow work can end.
void open_a_lab_during(Whole& whole, UiAction slow) {
  whole.shell().enqueue(std::move(slow));
  whole.want(OpenLab{"replication-lag", {}, false, {}});
}

void expect_that_the_lab_stays(Whole& whole) {
  whole.want(Play{false});
  ASSERT_TRUE(whole.until([&] { return !whole.shell().busy(); }));
  EXPECT_EQ(whole.view().lab.name, "replication-lag");
  EXPECT_EQ(whole.shell().current_page(), Page::workbench);
}

TEST(OpenedLab, IsNotReplacedByAFileThatWasAskedForEarlier) {
  Whole whole;
  open_broken(whole);
  open_a_lab_during(whole, OpenRun{whole.data("from-elsewhere.run")});
  expect_that_the_lab_stays(whole);
}

TEST(OpenedLab, IsNotReplacedByARunThatWasStillBeingMade) {
  const compare::WhatIf shorter{.setting = "", .without = 1, .command = "", .at = {}};
  for (const UiAction& job : std::vector<UiAction>{ShrinkRun{}, RunAgain{}, RunWhatIf{shorter}}) {
    Whole whole;
    open_broken(whole);
    open_a_lab_during(whole, job);
    EXPECT_TRUE(whole.until([&] {
      return whole.sees("said:The new run is ready. It is under Runs.");
    })) << whole.all();
    expect_that_the_lab_stays(whole);
    std::size_t made = 0;
    for (const auto& entry : std::filesystem::directory_iterator(whole.data("runs")))
      made += entry.path().extension() == ".run" &&
              !entry.path().filename().string().contains("replication-lag");
    EXPECT_EQ(made, 1u) << "the new run is kept";
  }
}

TEST(ChanceDialog, AsksWhenItWasDecidedAndDrawsTheShareOfEachMoment) {
  Whole whole;
  open_broken(whole);
  whole.click("button:Chance");
  ASSERT_TRUE(whole.sees("field:bad end")) << whole.all();
  whole.click("button:Bisect");
  ASSERT_TRUE(whole.until([&] { return whole.sees("fate:20 of 20"); })) << whole.all();
  EXPECT_NE(whole.all().find("text:Decided from the start"), std::string::npos) << whole.all();
  whole.window().draw_until_stable();
  save_picture(whole.window().stage(), "chance-decided");
  // An outcome that did not happen is reported.
  whole.click("field:bad end");
  whole.type(" for 9s");
  whole.click("button:Bisect");
  ASSERT_TRUE(whole.until([&] {
    return whole.all().find("it cannot have a `for` duration") != std::string::npos;
  })) << whole.all();
  EXPECT_FALSE(whole.sees("fate:20 of 20"));
  whole.key({kEscape});
  whole.key({kEscape});
  EXPECT_FALSE(whole.sees("field:bad end"));
}

TEST(Shrinking, IsNotOfferedWhenNothingBreaks) {
  Whole whole;
  whole.want(OpenLab{"raft-elections", {}, false, {}});
  whole.want(ShowPanel{"checks"});
  EXPECT_FALSE(whole.sees("button:Shrink")) << whole.all();
}

}  // namespace
}  // namespace window
