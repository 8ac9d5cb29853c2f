// The topology panel with simulated input: the actions that each gesture, row and slider produces.
#include "app/window/panels/topology/topology.h"

#include <set>

#include "app/window/widgets/widgets.h"
#include "labs/engine/world/command.h"
#include "labs/output/charts/wall_time.h"
#include "tests/app/window/panels/scene.h"
#include "tests/app/window/playing.h"
#include "tests/app/window/tester.h"

namespace window {
namespace {

struct TopologyPanel : testing::Test {
  Playing playing{"raft-losing-the-leader"};
  HeadlessUi stage{960, 680};
  Topology panel;
  Selection selection;
  ActionQueue commands;
  Tester tester{stage, [this] { panel.draw(playing.view(), selection, commands); }};

  void SetUp() override {
    playing.run_to(1500ms);
    tester.frame(2);
  }
  // Gives the command to the world, and waits until it takes effect.
  void give(const std::string& command) {
    playing.want(IssueCommand{command});
    playing.rest();
    playing.run_to(playing.view().at - core::kStart + 30ms);
    tester.frame();
  }
  std::vector<std::string> given() {
    std::vector<std::string> all;
    for (const auto& action : commands.take()) {
      if (const auto* give = std::get_if<IssueCommand>(&action)) all.push_back(give->command);
      if (const auto* give = std::get_if<IssueCommands>(&action))
        all.insert(all.end(), give->commands.begin(), give->commands.end());
    }
    return all;
  }
  Point node(const std::string& name) { return to_point(tester.center("node:" + name)); }
  Point ring() { return panel.camera().to_screen(panel.cluster_layout().groups[0].center); }
  // An empty spot on the background.
  Point ground() const { return {930, 620}; }
  bool sees_prefix(const std::string& prefix) const {
    for (const auto& probe : stage.probes())
      if (probe.name.rfind(prefix, 0) == 0) return true;
    return false;
  }
  // Presses the button, moves there in steps, and keeps it held.
  void hold(Point from, Point to, int button = 0) {
    tester.move(to_imvec(from));
    stage.input.button(button, true);
    for (int i = 1; i <= 8; ++i) {
      const Point p = from + (to - from) * (static_cast<float>(i) / 8);
      stage.input.move(p.x, p.y);
      tester.frame();
    }
  }
  void let_go(int button = 0) {
    stage.input.button(button, false);
    tester.frame();
  }
  using Words = std::vector<std::string>;
};

TEST_F(TopologyPanel, ANodeThatIsDraggedInsideOfItsRingOnlyMoves) {
  const Point before = node("S3");
  tester.drag({to_imvec(before), to_imvec(ring())});
  EXPECT_TRUE(given().empty());
  EXPECT_LT(distance(node("S3"), ring()), 3);
  playing.run_to(1600ms);
  tester.frame();
  EXPECT_LT(distance(node("S3"), ring()), 3) << "it stays where it was put";
}

TEST_F(TopologyPanel, ANodeThatIsDraggedFarAwayIsStillOnlyMoved) {
  const Point from = node("S2"), out = from + normalized(from - ring()) * 190;
  hold(from, out);
  EXPECT_FALSE(sees_prefix("preview:"));
  let_go();
  EXPECT_TRUE(given().empty());
  EXPECT_LT(distance(node("S2"), out), 3);
}

TEST_F(TopologyPanel, AQuickDragGrabsTheRimOfANode) {
  const Point rim{panel.drawing().nodes[1].radius + 3, 0};
  hold(node("S2") + rim, ring());
  let_go();
  EXPECT_TRUE(given().empty());
  EXPECT_LT(distance(node("S2") + rim, ring()), 3) << "it has moved the node, and cut nothing";
}

TEST_F(TopologyPanel, ACutCanBeUndoneWhereItWasDrawn) {
  const Point at = node("S3");
  hold(at + Point{-70, 70}, at + Point{60, -80});
  let_go();
  const auto cut = given();
  ASSERT_EQ(cut.size(), 1u);
  give(cut[0]);
  tester.frame();
  EXPECT_TRUE(tester.sees("undo:" + cut[0])) << tester.all();
  tester.click("undo:" + cut[0]);
  bool undone = false;
  for (const auto& action : commands.take())
    undone = undone || std::holds_alternative<Undo>(action);
  EXPECT_TRUE(undone);
}

TEST_F(TopologyPanel, EscapeCancelsADrag) {
  const Point from = node("S2");
  hold(from, from + normalized(from - ring()) * 190);
  tester.key({kEscape});
  let_go();
  EXPECT_TRUE(given().empty());
  EXPECT_LT(distance(node("S2"), from), 1);
}

TEST_F(TopologyPanel, ALineAcrossLinksCutsThem) {
  // Around S3 on the ring's side, from below it to its right. The client's link comes from that
  // side too.
  const Point s3 = node("S3");
  std::vector<ImVec2> path;
  for (int i = 0; i <= 12; ++i)
    path.push_back(to_imvec(s3 + unit_vector(2.9f + 2.3f * static_cast<float>(i) / 12) * 62));
  tester.move(path.front());
  stage.input.button(0, true);
  for (const ImVec2 p : path) {
    stage.input.move(p.x, p.y);
    tester.frame();
  }
  EXPECT_TRUE(sees_prefix("preview:partition")) << tester.all();
  let_go();
  EXPECT_EQ(given(), Words{"partition S1 S2 S4 S5 | S3"}) << "clients still reach everybody";
}

TEST_F(TopologyPanel, ALineAcrossLinksOfClientsAloneCutsThese) {
  const std::string client = playing.view().run.header().nodes[5].name;
  const Point box = to_point(tester.center("node:C1")), s5 = node("S5"), s1 = node("S1");
  const Point middle = box + (s1 - box) * 0.45f, across = normalized(s5 - s1) * 30;
  tester.drag({to_imvec(middle - across), to_imvec(middle + across)});
  const auto all = given();
  ASSERT_EQ(all.size(), 1u);
  EXPECT_TRUE(all[0].starts_with("partition " + client + " | S1")) << all[0];
}

TEST_F(TopologyPanel, ALineOnTheBackgroundDoesNothing) {
  tester.drag({to_imvec(ground()), to_imvec(ground() - Point{60, 0})});
  EXPECT_TRUE(commands.take().empty());
}

TEST_F(TopologyPanel, ABandWithShiftSplitsThoseInsideFromTheRest) {
  const Point s2 = node("S2"), s3 = node("S3");
  stage.input.key(kShift, true);
  tester.frame();
  tester.drag({{s2.x + 80, s2.y - 60}, {s3.x - 44, s3.y + 60}});
  stage.input.key(kShift, false);
  tester.frame();
  EXPECT_EQ(given(), Words{"partition S2 S3 | S1 S4 S5"});
}

TEST_F(TopologyPanel, TheWheelZoomsAtTheMouseWithinAPixel) {
  const Point mouse{340, 300}, under = panel.camera().to_plane(mouse);
  const float before = panel.camera().zoom;
  for (int i = 0; i < 6; ++i) {
    tester.wheel(to_imvec(mouse), 1);
    EXPECT_LE(distance(panel.camera().to_screen(under), mouse), 1);
  }
  EXPECT_GT(panel.camera().zoom, 2 * before);
  tester.wheel(to_imvec(mouse), -3);
  EXPECT_LE(distance(panel.camera().to_screen(under), mouse), 1);
}

TEST_F(TopologyPanel, DraggingWithTheMiddleOrRightButtonPansAndADoubleClickFits) {
  const Point before = node("S1");
  tester.drag({to_imvec(ground()), to_imvec(ground() - Point{70, 40})}, 2);
  EXPECT_LT(distance(node("S1"), before - Point{70, 40}), 1.5f);
  tester.drag({to_imvec(ground()), to_imvec(ground() - Point{30, 0})}, 1);
  EXPECT_LT(distance(node("S1"), before - Point{100, 40}), 1.5f);
  EXPECT_FALSE(sees_prefix("menu:")) << "a right drag is no right click";
  tester.click(to_imvec(ground()));
  tester.click(to_imvec(ground()));
  EXPECT_LT(distance(node("S1"), before), 1);
  EXPECT_TRUE(commands.take().empty());
}

TEST_F(TopologyPanel, AClickSelectsANodeALinkOrNothing) {
  tester.click("node:S4");
  EXPECT_EQ(selection.node, 4u);
  const Point a = node("S3"), b = node("S4");
  tester.click(to_imvec(a + (b - a) * 0.5f));
  EXPECT_EQ(selection.node, core::kNobody);
  EXPECT_EQ(std::min(selection.link_from, selection.link_to), 3u);
  EXPECT_EQ(std::max(selection.link_from, selection.link_to), 4u);
  tester.click(to_imvec(ground()));
  EXPECT_EQ(selection.link_from, core::kNobody);
}

TEST_F(TopologyPanel, EveryFaultOfANodeIsInItsMenuAndGivesItsCommand) {
  const std::vector<std::vector<std::string>> rows = {
      {"Life", "Crash", "crash S3"},
      {"Life", "Pause", "pause S3"},
      {"Life", "Isolate", "isolate S3"},
      {"Life", "Heal", "heal S3 | rest"},
      {"Life", "Flap", "flap S3 | rest every 500ms for 5s"},
      {"Clock", "Strobe", "strobe-skews S3 200ms every 100ms for 5s"},
      {"Disk", "Full", "disk S3 full"},
      {"Disk", "Torn writes", "disk S3 torn"},
      {"Disk", "Loses unsynced writes", "disk S3 lossy"},
      {"Send a command", "campaign", "send S3 campaign"},
      {"Send a command", "snapshot", "send S3 snapshot"}};
  for (const auto& row : rows) {
    tester.click("node:S3", 1);
    tester.click("choice:" + row[0]);
    tester.click("menu:" + row[1]);
    EXPECT_EQ(given(), Words{row[2]});
    EXPECT_NO_THROW(world::parse_command(row[2])) << row[2];
    EXPECT_FALSE(sees_prefix("menu:")) << "it closes";
  }
}

TEST_F(TopologyPanel, OnlyCrashedNodesCanBeRestartedAndOnlyPausedOnesResumed) {
  tester.click("node:S3", 1);
  tester.click("menu:Restart");
  tester.click("menu:Resume");
  EXPECT_TRUE(given().empty());
  tester.key({kEscape});
  give("crash S3");
  tester.click("node:S3", 1);
  tester.click("menu:Restart with an empty disk");
  EXPECT_EQ(given(), Words{"restart S3 wipe"});
  give("pause S4");
  tester.click("node:S4", 1);
  tester.click("menu:Resume");
  EXPECT_EQ(given(), Words{"resume S4"});
}

TEST_F(TopologyPanel, SlidersGiveOneCommandOnRelease) {
  const std::vector<std::vector<std::string>> sliders = {
      {"Life", "Slow", "slow S3 "},
      {"Clock", "Skew", "skew S3 +"},
      {"Clock", "Drift", "drift S3 +"},
      {"Clock", "Jump", "jump S3 +"},
      {"Disk", "Slow writes", "disk S3 slow "},
      {"Disk", "Failing writes", "disk S3 failing "}};
  for (const auto& [tab, label, begin] : [&] {
         std::vector<std::tuple<std::string, std::string, std::string>> all;
         for (const auto& s : sliders) all.emplace_back(s[0], s[1], s[2]);
         return all;
       }()) {
    tester.click("node:S3", 1);
    tester.click("choice:" + tab);
    const auto* probe = stage.find("track:" + label);
    ASSERT_NE(probe, nullptr) << label;
    const ImVec2 at{probe->least.x + (probe->greatest.x - probe->least.x) * 0.6f,
                    (probe->least.y + probe->greatest.y) / 2};
    tester.drag({at, {at.x + 20, at.y}});
    const auto all = given();
    ASSERT_EQ(all.size(), 1u) << label;
    EXPECT_EQ(all[0].substr(0, begin.size()), begin);
    EXPECT_NO_THROW(world::parse_command(all[0])) << all[0];
    tester.key({kEscape});
  }
}

TEST_F(TopologyPanel, SeveralNodesActTogether) {
  tester.click("node:S2");
  stage.input.key(kShift, true);
  tester.frame();
  tester.click("node:S4");
  stage.input.key(kShift, false);
  tester.frame();
  tester.click("node:S4", 1);
  tester.click("menu:Crash");
  EXPECT_EQ(given(), Words{"crash S2 S4"});
}

TEST_F(TopologyPanel, EveryFaultOfALinkIsInItsMenuBothWaysAndEachWay) {
  const auto open = [&] {
    const Point a = node("S3"), b = node("S4");
    tester.click(to_imvec(a + (b - a) * 0.5f), 1);
  };
  open();
  tester.click("menu:Cut");
  EXPECT_EQ(given(), Words{"partition S3 | S4"});
  open();
  tester.click("choice:from S4");
  tester.click("menu:Cut");
  EXPECT_EQ(given(), Words{"partition S4 -> S3"});
  open();
  tester.click("choice:from S3");
  tester.click("menu:Clog");
  EXPECT_EQ(given(), Words{"clog S3 -> S4"});
  for (const std::string label :
       {"Delay", "Jitter", "Loss", "Duplicate", "Reorder", "Corrupt", "Bandwidth"}) {
    open();
    tester.click("track:" + label);
    const auto all = given();
    ASSERT_EQ(all.size(), 1u) << label;
    EXPECT_NE(all[0].find(" S3 <-> S4 "), std::string::npos) << all[0];
    EXPECT_NO_THROW(world::parse_command(all[0])) << all[0];
    tester.key({kEscape});
  }
  open();
  tester.click("choice:from S3");
  tester.click("button:pareto");
  tester.click("button:Set");
  EXPECT_EQ(given(), Words{"delay S3 -> S4 pareto(1ms,2.5)"});
}

TEST_F(TopologyPanel, ALinksFaultsAreShownOnItAndCanBeSwitchedOff) {
  give("delay S3 <-> S4 20ms");
  EXPECT_TRUE(tester.sees("text:+20.0 ms")) << tester.all();
  const Point a = node("S3"), b = node("S4");
  tester.click(to_imvec(a + (b - a) * 0.26f), 1);
  tester.click("off:Delay");
  EXPECT_EQ(given(), Words{"delay S3 <-> S4 off"});
}

TEST_F(TopologyPanel, TheBackgroundMenuOffersClusterWideActions) {
  for (const auto& [label, command] :
       std::vector<std::pair<std::string, std::string>>{{"Majority ring", "majority-ring"},
                                                        {"Bridge", "bridge"},
                                                        {"Swizzle-clog", "swizzle-clog for 5s"},
                                                        {"Stop composites", "stop"},
                                                        {"Heal all", "heal"}}) {
    tester.click(to_imvec(ground()), 1);
    tester.click("menu:" + label);
    EXPECT_EQ(given(), Words{command});
    EXPECT_NO_THROW(world::parse_command(command));
  }
  tester.click(to_imvec(ground()), 1);
  // They have no rate setting here, but it must still be possible to switch them off.
  tester.click("off:Load");
  EXPECT_EQ(given(), Words{"load off"});
  tester.click("track:Load");
  const auto load = given();
  ASSERT_EQ(load.size(), 1u);
  EXPECT_NO_THROW(world::parse_command(load[0])) << load[0];
  tester.click("off:Load");
  EXPECT_EQ(given(), Words{"load off"});
  tester.click("field:mark");
  tester.type("look here");
  tester.click("button:Mark");
  EXPECT_EQ(given(), Words{"mark look here"});
}

TEST_F(TopologyPanel, ACutIsAnObjectWhoseCrossHealsIt) {
  EXPECT_FALSE(tester.sees("cut:0"));
  give("isolate S3");
  ASSERT_TRUE(tester.sees("heal:0")) << tester.all();
  tester.click("heal:0");
  EXPECT_EQ(given(), Words{"heal S3 | S1 S2 S4 S5"});
}

TEST_F(TopologyPanel, TheLabelsOfTwoCutsAreSideBySide) {
  give("partition S1 | S4");
  give("partition S1 -> S3");
  const auto *one = stage.find("cut:0"), *other = stage.find("cut:1");
  ASSERT_TRUE(one != nullptr && other != nullptr) << tester.all();
  EXPECT_FALSE(overlap({to_point(one->least), to_point(one->greatest)},
                       {to_point(other->least), to_point(other->greatest)}));
}

TEST_F(TopologyPanel, ACutsMenuMakesItOneWay) {
  give("isolate S3");
  tester.click("cut:0");
  tester.click("menu:Only from S3");
  EXPECT_EQ(given(), (Words{"heal S3 | S1 S2 S4 S5", "partition S3 -> S1 S2 S4 S5"}));
  tester.click("cut:0", 1);
  tester.click("menu:Only to S3");
  EXPECT_EQ(given(), (Words{"heal S3 | S1 S2 S4 S5", "partition S1 S2 S4 S5 -> S3"}));
}

TEST_F(TopologyPanel, ACandidateIsLabeledEvenWhenAllServersAreCandidates) {
  Playing storm{"raft-split-votes"};
  storm.run_to(1s);
  panel = {};
  Tester at_storm{stage, [&] { panel.draw(storm.view(), selection, commands); }};
  at_storm.frame(2);
  for (const auto& drawn : panel.drawing().nodes) {
    if (drawn.node > 5) continue;
    EXPECT_EQ(drawn.title, "candidate") << drawn.name;
  }
}

TEST_F(TopologyPanel, OneGestureIsOneAction) {
  give("isolate S3");
  tester.click("cut:0");
  tester.click("menu:Only from S3");
  EXPECT_EQ(wanted<IssueCommands>(commands).size(), 1u);
  EXPECT_TRUE(wanted<IssueCommand>(commands).empty());
}

TEST_F(TopologyPanel, AOneWayCutIsLabeledAndCanBeMadeTwoWay) {
  give("partition S3 -> S1 S2 S4 S5");
  ASSERT_EQ(panel.cuts().drawn_cuts().size(), 1u);
  EXPECT_EQ(panel.cuts().drawn_cuts()[0].words.substr(0, 20), "one-way cut just now");
  tester.click("cut:0");
  tester.click("menu:Cut both ways");
  EXPECT_EQ(given(), Words{"partition S3 | S1 S2 S4 S5"});
}

TEST_F(TopologyPanel, ACutThatIsDraggedMovesToOtherLinks) {
  give("isolate S3");
  const Point pill = to_point(tester.center("cut:0")), way = node("S4") - node("S3");
  hold(pill, pill + way);
  EXPECT_TRUE(sees_prefix("preview:heal S3 | S1 S2 S4 S5")) << tester.all();
  let_go();
  EXPECT_EQ(given(), (Words{"heal S3 | S1 S2 S4 S5", "partition S1 S2 S3 S5 | S4"}));
}

TEST_F(TopologyPanel, ACutThatIsDraggedALittleStaysWhereItIs) {
  give("isolate S3");
  const Point pill = to_point(tester.center("cut:0"));
  tester.drag({to_imvec(pill), to_imvec(pill + Point{7, 3})});
  EXPECT_TRUE(given().empty());
}

TEST_F(TopologyPanel, LostMessagesEndInACrossAtTheCut) {
  give("isolate leader");
  playing.run_to(playing.view().at - core::kStart + 150ms);
  tester.frame();
  ASSERT_FALSE(panel.drawing().crosses.empty());
  ASSERT_FALSE(panel.cuts().drawn_cuts().empty());
  for (const auto& lost : panel.drawing().crosses)
    EXPECT_LT(distance_to_polyline(lost.at, panel.cuts().drawn_cuts()[0].curve), 2)
        << playing.view().run.name(lost.why);
  // Pick one that no pill covers.
  for (const auto& probe : stage.probes())
    if (probe.name.rfind("lost:", 0) == 0 && selection.row == timeline::kNone)
      tester.click(probe.name);
  ASSERT_NE(selection.row, timeline::kNone);
  EXPECT_EQ(playing.view().run.at(selection.row).event.kind, record::EventKind::drop);
}

TEST_F(TopologyPanel, AMessageShowsItsContentsAndAClickSelectsItsRow) {
  for (int i = 0; i < 400 && panel.drawing().dots.empty(); ++i) {
    playing.want(StepForward{session::Session::StepUnit::event});
    playing.rest();
    tester.frame();
  }
  ASSERT_FALSE(panel.drawing().dots.empty());
  const auto dot = panel.drawing().dots[0];
  tester.move(to_imvec(dot.at));
  const auto event = playing.view().run.at(dot.row).event;
  EXPECT_EQ(event.kind, record::EventKind::send);
  EXPECT_TRUE(sees_prefix("tooltip:" + playing.view().run.name(event.type))) << tester.all();
  const std::string began = charts::format_wall_time(playing.view().run.wall_start().value());
  EXPECT_NE(tester.all().find("began " + began), std::string::npos) << tester.all();
  EXPECT_EQ(selection.hovered_row, dot.row);
  tester.click(to_imvec(dot.at));
  EXPECT_EQ(selection.row, dot.row);
}

TEST_F(TopologyPanel, AClickInTheLegendHidesAKindOfMessage) {
  const auto all = panel.drawing().dots.size();
  ASSERT_GT(all, 0u);
  const std::string kind = playing.view().run.name(panel.drawing().dots[0].type);
  tester.click("legend:" + kind);
  for (const auto& dot : panel.drawing().dots) EXPECT_NE(playing.view().run.name(dot.type), kind);
  tester.click("legend:" + kind);
  EXPECT_EQ(panel.drawing().dots.size(), all);
}

TEST_F(TopologyPanel, LinksShowFlowWhileMessagesAreTooQuickToBeSeen) {
  EXPECT_TRUE(panel.drawing().flows.empty()) << "it stands: single messages";
  playing.want(SetSpeed{1});
  playing.want(Play{true});
  playing.frame(0.02);
  for (int i = 0; i < 40; ++i) {
    playing.frame(0.01);
    tester.frame();
  }
  EXPECT_FALSE(panel.drawing().flows.empty()) << "4 ms at full speed are a quarter of a frame";
  EXPECT_TRUE(panel.drawing().dots.empty());
  playing.want(SetSpeed{0.01});
  for (int i = 0; i < 40; ++i) {
    playing.frame(0.01);
    tester.frame();
  }
  EXPECT_TRUE(panel.drawing().flows.empty());
  playing.want(Play{false});
}

TEST_F(TopologyPanel, EnvironmentFaultsAreShownOnTheNode) {
  give("skew S5 +180ms");
  give("disk S2 full");
  give("slow S1 10ms");
  EXPECT_TRUE(tester.sees("chip:S5:clock 180 ms ahead")) << tester.all();
  EXPECT_TRUE(tester.sees("chip:S2:disk full"));
  EXPECT_TRUE(tester.sees("chip:S1:slow 10.0 ms"));
  give("crash S4");
  EXPECT_TRUE(tester.sees("text:down"));
  give("pause S3");
  bool paused = false;
  for (const auto& node : panel.drawing().nodes)
    paused = paused || (node.name == "S3" && node.paused);
  EXPECT_TRUE(paused);
}

TEST_F(TopologyPanel, ALeaderOfAPastTermIsNotCalledLeader) {
  give("isolate leader");
  playing.run_to(playing.view().at - core::kStart + 1500ms);
  tester.frame();
  std::multiset<std::string> titles;
  for (const auto& node : panel.drawing().nodes) titles.insert(node.title);
  EXPECT_EQ(titles.count("leader"), 1u);
  EXPECT_EQ(titles.count("leader of a past term"), 1u);
}

TEST_F(TopologyPanel, EverythingThatMeansSomethingHasATooltip) {
  give("isolate S3");
  give("loss S1 <-> S2 40%");
  playing.run_to(playing.view().at - core::kStart + 100ms);
  tester.frame();
  std::vector<std::pair<std::string, ImVec2>> things;
  for (const auto& probe : stage.probes())
    for (const std::string kind : {"node:", "cut:", "heal:", "lost:", "message:", "legend:"})
      if (probe.name.rfind(kind, 0) == 0)
        things.emplace_back(probe.name, ImVec2{(probe.least.x + probe.greatest.x) / 2,
                                               (probe.least.y + probe.greatest.y) / 2});
  EXPECT_GT(things.size(), 10u);
  for (const auto& [name, at] : things) {
    tester.move(at);
    EXPECT_TRUE(sees_prefix("tooltip:")) << name;
  }
}

TEST_F(TopologyPanel, AMessageWithAThousandEntriesIsTruncated) {
  give("crash follower");
  playing.run_to(playing.view().at - core::kStart + 5s);
  give("restart all");
  playing.run_to(playing.view().at - core::kStart + 100ms);  // Past the next heartbeat.
  const auto long_one = [&] {
    for (const auto& dot : panel.drawing().dots)
      if (playing.view().run.at(dot.row).body.size() > 5000) return dot.row;
    return timeline::kNone;
  };
  // Go back to the restart, then forward message by message.
  playing.want(Seek{session::commands_of(playing.view().run).back().at});
  for (int i = 0; i < 400 && long_one() == timeline::kNone; ++i) {
    playing.want(StepForward{session::Session::StepUnit::message});
    tester.frame();
  }
  ASSERT_NE(long_one(), timeline::kNone);
  for (const auto& dot : panel.drawing().dots)
    if (dot.row == long_one()) tester.move(to_imvec(dot.at));
  bool seen = false;
  for (const auto& probe : stage.probes()) {
    if (probe.name.rfind("tooltip:AppendEntries", 0) == 0) seen = true;
    EXPECT_LT(probe.name.size(), 1200u)
        << "a tooltip of a hundred thousand letters is more than a frame can hold";
  }
  EXPECT_TRUE(seen) << tester.all().substr(0, 3000);
}

TEST_F(TopologyPanel, ScrubbingBackShowsThePastState) {
  give("isolate S3");
  EXPECT_EQ(panel.cuts().drawn_cuts().size(), 1u);
  playing.want(Seek{core::kStart + 1s});
  playing.frame(0);
  tester.frame();
  EXPECT_TRUE(panel.cuts().drawn_cuts().empty());
}

struct TopologySizes : testing::TestWithParam<std::tuple<int, int, float>> {};
TEST_P(TopologySizes, NoWordsAreCutOff) {
  const auto [width, height, scale] = GetParam();
  Playing playing{"raft-losing-the-leader"};
  playing.run_to(2s);
  playing.want(IssueCommand{"isolate leader"});
  playing.rest();
  playing.run_to(3s);
  HeadlessUi stage{width, height};
  stage.scale = scale;
  Topology panel;
  Selection selection;
  ActionQueue commands;
  Tester tester{stage, [&] { panel.draw(playing.view(), selection, commands); }};
  tester.frame(2);
  EXPECT_EQ(tester.clipped(), "");
  for (const auto& node : panel.drawing().nodes)
    EXPECT_TRUE(
        (Box{{0, 0}, {static_cast<float>(width), static_cast<float>(height)}}.contains(node.at)))
        << node.name;
}
INSTANTIATE_TEST_SUITE_P(Sizes, TopologySizes,
                         testing::Values(std::tuple{1000, 700, 1.0f}, std::tuple{640, 480, 1.0f},
                                         std::tuple{460, 420, 1.0f}, std::tuple{1600, 1100, 2.0f},
                                         std::tuple{900, 700, 1.5f}));

}  // namespace
}  // namespace window
