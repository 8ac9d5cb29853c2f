// The what-if dialog in the whole window: it changes one thing and shows the two runs side by side.
#include "app/window/pages/what_if_dialog.h"

#include "labs/analysis/compare/table.h"
#include "labs/engine/record/open_run.h"
#include "tests/app/window/pictures.h"
#include "tests/app/window/whole.h"
#include "tests/labs/analysis/compare/recipes.h"

namespace window {
namespace {

using namespace std::chrono_literals;

// A recorded three-second run with two commands, open at its end with the dialog showing.
void ask_of_recorded(Whole& whole, core::Duration length = 3s) {
  const std::string path = whole.data("from-elsewhere.run");
  std::filesystem::create_directories(whole.data(""));
  auto recipe =
      compare::recipe_for("raft-elections", 5, length, {{1s, "crash leader"}, {2s, "restart all"}});
  recipe.header.program = "faultline test";
  replay::record_recipe(recipe, path, compare::kNobody);
  whole.want(OpenRun{path});
  ASSERT_TRUE(
      whole.until([&] { return whole.shell().player() != nullptr && whole.view().indexed >= 1; }));
  whole.want(Seek{whole.view().end});
  whole.key({kCtrl, kI});
  ASSERT_TRUE(whole.sees("choice:Another setting")) << whole.all();
}

// Looks only in the dialog, because there are settings behind it too.
void type_value(Whole& whole, const std::string& setting, const std::string& value) {
  const TestProbe* last = nullptr;
  for (const auto& probe : whole.window().stage().probes())
    if (probe.name == "value:" + setting) last = &probe;
  ASSERT_NE(last, nullptr) << whole.all();
  InputQueue& input = whole.window().stage().input;
  input.move((last->least.x + last->greatest.x) / 2, (last->least.y + last->greatest.y) / 2);
  input.button(0, true);
  input.button(0, false);
  whole.window().draw_until_stable();
  whole.key({kCtrl, kA});
  whole.type(value);
}

void expect_comparison(Whole& whole, const std::string& words) {
  ASSERT_TRUE(whole.until([&] { return whole.sees("figure:Requests that failed:"); }))
      << whole.all();
  whole.click("choice:All metrics");
  ASSERT_TRUE(whole.until([&] { return whole.sees("parting:" + words); })) << whole.all();
  whole.window().draw_until_stable();
}

void make_it(Whole& whole, const std::string& words) {
  whole.click("button:Run it");
  expect_comparison(whole, words);
}

std::vector<std::string> kept_runs(Whole& whole) {
  std::vector<std::string> paths;
  for (const auto& entry : std::filesystem::directory_iterator(whole.data("runs")))
    if (entry.path().extension() == ".run") paths.push_back(entry.path());
  return paths;
}

TEST(RunOfAnotherVersion, OpensFromItsTablesAndRunsAgain) {
  Whole whole;
  const std::string path = whole.data("old.run");
  std::filesystem::create_directories(whole.data(""));
  replay::record_recipe(compare::recipe_for("raft-elections", 5, 3s, {{1s, "crash leader"}}), path,
                        compare::kNobody);
  const std::size_t events = record::open_run(path)->size();
  record::Database(path, record::Database::Mode::write)
      .execute("PRAGMA user_version = 1000; DROP TABLE blocks");
  whole.want(OpenRun{path});
  ASSERT_TRUE(
      whole.until([&] { return whole.shell().player() != nullptr && whole.view().indexed >= 1; }));
  whole.want(Seek{whole.view().end});
  whole.want(SelectNode{core::NodeId(1)});
  EXPECT_TRUE(whole.sees("button:Tables only")) << whole.all();
  whole.click("button:Run it again");
  ASSERT_TRUE(whole.until([&] { return !whole.view().run.is_restored(); })) << whole.all();
  EXPECT_EQ(whole.view().run.size(), events);
}

TEST(WhatIfInTheWindow, ASettingIsFoundAndChangedAndBothRunsAreCompared) {
  Whole whole;
  ask_of_recorded(whole);
  whole.click("field:find a setting");
  whole.type("heartbeat");
  whole.click("setting:servers.heartbeat");
  type_value(whole, "heartbeat", "20ms");
  whole.key({kEnter});
  save_picture(whole.window().stage(), "what-if-setting");
  make_it(whole, "with servers.heartbeat=20ms");
  save_picture(whole.window().stage(), "what-if-compared");
  EXPECT_TRUE(whole.sees("choice:divergence")) << whole.all();
  EXPECT_TRUE(whole.sees("compared:messages sent")) << "its numbers differ\n" << whole.all();
  EXPECT_TRUE(whole.sees("choice:before the event")) << "they are aligned where they part\n"
                                                     << whole.all();
  // The new run is in the library, and records which run it was derived from.
  const auto kept = kept_runs(whole);
  ASSERT_EQ(kept.size(), 1u);
  const auto other = record::open_run(kept.front());
  EXPECT_EQ(other->header().settings, (std::vector<std::string>{"servers.heartbeat=20ms"}));
  EXPECT_GT(other->end(), core::kStart + 2900ms) << "as long as the one that was";
  EXPECT_EQ(session::commands_of(*other).size(), 2u);
  whole.key({kEscape});
  EXPECT_TRUE(whole.until([&] {
    return whole.all().find("with servers.heartbeat=20ms") != std::string::npos;
  })) << "in the list of runs\n"
      << whole.all();
}

TEST(WhatIfInTheWindow, TheNumberOfNodesIsASetting) {
  Whole whole;
  ask_of_recorded(whole);
  whole.click("setting:servers.count");
  type_value(whole, "count", "3");
  whole.key({kEnter});
  save_picture(whole.window().stage(), "what-if-count");
  make_it(whole, "with servers.count=3");
  save_picture(whole.window().stage(), "what-if-count-compared");
  const auto kept = kept_runs(whole);
  ASSERT_EQ(kept.size(), 1u);
  const auto nodes = record::open_run(kept.front())->header().nodes;
  EXPECT_EQ(std::count_if(nodes.begin(), nodes.end(),
                          [](const auto& node) { return node.group == "servers"; }),
            3);
}

TEST(WhatIfInTheWindow, RemovingACommandDivergesWhereItWasGiven) {
  Whole whole;
  ask_of_recorded(whole);
  whole.click("choice:Without a command");
  whole.click("given:2");
  save_picture(whole.window().stage(), "what-if-without");
  make_it(whole, "without command 2, restart all");
  EXPECT_NE(whole.all().find("They diverge at 00:02.000"), std::string::npos) << whole.all();
  whole.click("button:Show it");
  ASSERT_TRUE(whole.until([&] {
    return whole.shell().current_page() == Page::workbench &&
           session::commands_of(whole.view().run).size() == 1;
  })) << whole.all();
  ASSERT_TRUE(whole.until([&] { return whole.view().indexed >= 1; }));
  EXPECT_EQ(whole.view().at, core::kStart + 2s) << "where they part";
}

TEST(WhatIfInTheWindow, ReportsThatTheOtherRunRejectedACommand) {
  Whole whole;
  ask_of_recorded(whole);
  whole.click("choice:Without a command");
  whole.click("given:1");
  whole.click("button:Run it");
  // The message may be gone again by the time the comparison has been computed.
  EXPECT_TRUE(whole.until([&] {
    return whole.all().find("said:In the other run `restart all` is refused") != std::string::npos;
  })) << "nobody is down, so nobody restarts\n"
      << whole.all();
  expect_comparison(whole, "without command 1, crash leader");
}

TEST(WhatIfInTheWindow, ACommandCanBeReplaced) {
  Whole whole;
  ask_of_recorded(whole);
  whole.click("choice:Another command");
  EXPECT_FALSE(whole.sees("field:command")) << "in place of which?";
  whole.click("given:1");
  whole.click("field:command");
  whole.key({kCtrl, kA});
  whole.type("pause leader");
  make_it(whole, "with pause leader in place of command 1, crash leader");
  EXPECT_NE(whole.all().find("They diverge at 00:01.000"), std::string::npos) << whole.all();
}

TEST(WhatIfInTheWindow, OneMoreCommandIsGivenAtItsTime) {
  Whole whole;
  ask_of_recorded(whole);
  whole.key({kEscape});
  whole.want(Seek{core::kStart + 1500ms});
  whole.want(OpenDialog{"what if"});
  whole.click("choice:One more command");  // Defaults to the current moment.
  whole.click("field:command");
  whole.type("partition S1 | rest");
  save_picture(whole.window().stage(), "what-if-more");
  make_it(whole, "with partition S1 | rest at 1.5s");
  EXPECT_NE(whole.all().find("They diverge at 00:01.500"), std::string::npos) << whole.all();
}

TEST(WhatIfInTheWindow, InvalidInputIsReportedWhileTyping) {
  Whole whole;
  ask_of_recorded(whole);
  whole.click("button:Run it");
  EXPECT_TRUE(whole.sees("choice:One more command")) << "nothing was chosen: nothing is made";
  whole.click("choice:One more command");
  whole.click("field:command");
  whole.type("crahs S1");
  EXPECT_NE(whole.all().find("did you mean `crash`?"), std::string::npos) << whole.all();
  whole.click("field:time");
  whole.key({kCtrl, kA});
  whole.type("99s");
  EXPECT_NE(whole.all().find("this run goes from 0s to 2.998s"), std::string::npos) << whole.all();
  whole.key({kCtrl, kA});
  whole.type("soon");
  EXPECT_NE(whole.all().find("expected a time such as"), std::string::npos) << whole.all();
  whole.click("button:Run it");
  EXPECT_TRUE(whole.sees("field:command")) << "it is still asked";
  whole.click("choice:Another setting");
  whole.click("setting:servers.heartbeat");
  type_value(whole, "heartbeat", "often");
  EXPECT_NE(whole.all().find("takes a duration such as"), std::string::npos) << whole.all();
  save_picture(whole.window().stage(), "what-if-wrong");
  whole.key({kEscape});
  whole.key({kEscape});
  EXPECT_FALSE(whole.sees("choice:Another setting")) << whole.all();
  EXPECT_TRUE(kept_runs(whole).empty());
}

TEST(WhatIfInTheWindow, FitsOnAShortScreen) {
  Whole whole;
  whole.want(SetScale{2});  // The window is 1600 x 1000 pixels.
  ask_of_recorded(whole);
  whole.click("setting:servers.heartbeat");
  save_picture(whole.window().stage(), "what-if-2x");
  ASSERT_TRUE(whole.sees("text:How often the leader sends heartbeats.")) << "it was chosen\n"
                                                                         << whole.all();
  EXPECT_LE(whole.window().stage().find("button:Run it")->greatest.y, 1000 - 2 * 12);
  type_value(whole, "heartbeat", "often");
  ASSERT_NE(whole.all().find("takes a duration such as"), std::string::npos) << whole.all();
  EXPECT_LE(whole.window().stage().find("button:Run it")->greatest.y, 1000)
      << "with a word about what is wrong";
}

TEST(WhatIfInTheWindow, CancellingLeavesNoRun) {
  Whole whole;
  ask_of_recorded(whole, 3min);
  whole.click("choice:Without a command");
  whole.click("given:2");
  whole.click("button:Run it");
  whole.click("button:Cancel");
  ASSERT_TRUE(whole.until([&] { return !whole.sees("button:Cancel"); })) << whole.all();
  EXPECT_EQ(whole.shell().current_page(), Page::workbench);
  EXPECT_TRUE(kept_runs(whole).empty());
}

// A live world pauses while the dialog is open, so that both runs end at the same moment.
TEST(WhatIfInTheWindow, ForALiveWorldTheRunSoFarIsTheBaseline) {
  Whole whole;
  whole.want(OpenLab{"raft-elections", 5, false, {}});
  whole.want(SetSpeed{0});
  // The world pauses whenever a step of the lab is done.
  ASSERT_TRUE(whole.until([&] {
    if (!whole.view().playing) whole.want(Play{true});
    return whole.view().end > core::kStart + 2s;
  }));
  whole.want(OpenDialog{"what if"});
  // The world has its own thread, which reports where it stopped some time later.
  ASSERT_TRUE(whole.until([&] { return !whole.view().status.working; })) << "it does not pause";
  const core::Time end = whole.view().end;
  whole.click("choice:One more command");
  whole.click("field:time");
  whole.key({kCtrl, kA});
  whole.type("1s");
  whole.click("field:command");
  whole.type("crash S1");
  make_it(whole, "with crash S1 at 1s");
  EXPECT_EQ(whole.view().end, end) << "it stood";
  EXPECT_NE(whole.all().find("They diverge at 00:01.000"), std::string::npos) << whole.all();
  // Its own file and the other's.
  EXPECT_EQ(kept_runs(whole).size(), 2u);
}

TEST(WhatIfInTheWindow, IsNotOfferedForRealTimeRuns) {
  RunView* const none = nullptr;
  for (const auto& action : available_actions(none, Page::workbench, 1))
    EXPECT_FALSE(std::holds_alternative<OpenDialog>(action.action) &&
                 std::get<OpenDialog>(action.action).dialog == "what if");
  Whole whole;
  whole.want(OpenLab{"raft-elections", {}, true, {}});
  const RunView view = whole.view();
  ASSERT_TRUE(view.loopback);
  for (const auto& action : available_actions(&view, Page::workbench, 1))
    EXPECT_FALSE(std::holds_alternative<OpenDialog>(action.action) &&
                 std::get<OpenDialog>(action.action).dialog == "what if");
}

}  // namespace
}  // namespace window
