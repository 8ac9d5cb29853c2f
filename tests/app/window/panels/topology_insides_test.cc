// The internal state that nodes show on the stage, small and large, and the comparison of two
// nodes.
#include "app/window/panels/topology/topology.h"
#include "tests/app/window/pictures.h"
#include "tests/app/window/playing.h"
#include "tests/app/window/tester.h"

namespace window {
namespace {

struct InsidesScene {
  explicit InsidesScene(const std::string& lab, int width = 1000, int height = 700, float scale = 1)
      : playing(lab), stage(width, height) {
    stage.scale = scale;
  }
  InsidesScene(const std::string& lab, const std::vector<std::string>& settings)
      : playing(lab_session(lab, settings)), stage(1000, 700) {}

  // Runs the commands at their times, then continues.
  void play(const std::vector<std::pair<core::Duration, std::string>>& given, core::Duration end) {
    for (const auto& [at, command] : given) {
      playing.run_to(at);
      playing.want(IssueCommand{command});
      playing.rest();
    }
    playing.run_to(end);
    tester.frame(2);
  }
  const DrawnNode& node(const std::string& name) const {
    for (const auto& item : panel.drawing().nodes)
      if (item.name.starts_with(name)) return item;
    throw std::out_of_range(name);
  }
  const DrawnFrame& frame_of(const std::string& name) const {
    return panel.drawing().frames.at(panel.cluster_layout().site_for(node(name).node).frame);
  }
  bool sees(const std::string& words) const {
    return std::any_of(stage.probes().begin(), stage.probes().end(), [&](const TestProbe& probe) {
      return probe.name.find(words) != std::string::npos;
    });
  }
  void double_click(const std::string& name) {
    tester.click("node:" + name);
    tester.click("node:" + name);
    tester.frame(2);
  }

  Playing playing;
  HeadlessUi stage;
  Topology panel;
  Selection selection;
  ActionQueue commands;
  Tester tester{stage, [this] { panel.draw(playing.view(), selection, commands); }};
};

TEST(TopologyInsides, ADatabaseShowsItsLocksWhoWaitsForWhomAndItsTree) {
  InsidesScene at("deadlock");
  at.play({{100ms, "send C1 txn add a1 1 add a2 1"}, {200ms, "send C2 txn add a2 1 add a1 1"}}, 1s);
  at.double_click("D1");
  for (const char* words :
       {"Lock holders and waiters", "Wait-for graph: deadlock", "picture:tag:a1  a2  a3  a4"})
    EXPECT_TRUE(at.sees(words)) << words << at.tester.all();
}

TEST(TopologyInsides, ARegistryStandsOffThePathOfRequests) {
  InsidesScene at("address-that-was-gone");
  at.play({}, 1s);
  const ClusterLayout& places = at.panel.cluster_layout();
  ASSERT_EQ(places.group_frames.size(), 3u);
  EXPECT_EQ(places.lines.size(), 3u)
      << "the users have a line to the registry, and one to what it lists";
}

TEST(TopologyInsides, LogsWindowsAndEstimatesAreDrawn) {
  for (const auto& [lab, node, small, large] :
       {std::array{"slow-consumer", "R1", "strip:", "picture:cursor:"},
        {"late-events", "workers-1", "windows:workers-1", "picture:windows"},
        {"a-sample-that-lies", "collector-1", "node:collector-1", "picture:estimate"}}) {
    InsidesScene at(lab);
    at.play({}, 4s);
    EXPECT_TRUE(at.sees(small)) << lab;
    at.double_click(node);
    EXPECT_TRUE(at.sees(large)) << lab;
  }
}

TEST(TopologyInsides, AQueueShowsWhichWorkerHasEachJobInFlight) {
  InsidesScene at("poison-message");
  at.play({{10ms, "set workers time=10s"}}, 600ms);
  at.double_click("queue-1");
  for (const char* words :
       {"Lock holders", "picture:tag:workers-1 attempt 1", "picture:tag:workers-2 attempt 1"})
    EXPECT_TRUE(at.sees(words)) << words << at.tester.all();
  EXPECT_EQ(at.tester.clipped(), "");
  save_picture(at.stage, "insides-queue");
}

TEST(TopologyInsides, AMillionEventsASecondStayReadable) {
  InsidesScene at("late-events", {"sources.rate=500000", "job.buffer=50000", "job.size=100ms"});
  at.play({}, 1100ms);
  EXPECT_TRUE(at.sees("windows:workers-1"));
  at.double_click("job-1");
  EXPECT_TRUE(at.sees("picture:window:100 k")) << at.tester.all();
  EXPECT_EQ(at.tester.clipped(), "");
  save_picture(at.stage, "insides-million-windows");
  at.double_click("sources-1");
  EXPECT_TRUE(at.sees("picture:strip:")) << at.tester.all();
  EXPECT_EQ(at.tester.clipped(), "");
  save_picture(at.stage, "insides-million-log");
}

TEST(TopologyInsides, SiblingsAreSeenOnTheNodeAndLargeOnADoubleClick) {
  InsidesScene at("siblings-and-merge");
  at.play({{1s, "set users.sessions=3"}}, 2s);
  const auto split = [&]() -> const DrawnNode* {
    for (const auto& node : at.panel.drawing().nodes)
      if (node.trouble.find("siblings") != std::string::npos) return &node;
    return nullptr;
  };
  for (int i = 0; i < 200 && split() == nullptr; ++i) {
    at.playing.want(StepForward{session::Session::StepUnit::message});
    at.playing.rest();
    at.tester.frame();
  }
  ASSERT_NE(split(), nullptr);
  const std::string name = split()->name;
  EXPECT_FALSE(split()->grave);
  EXPECT_TRUE(at.sees("key:" + name)) << at.tester.all();
  EXPECT_TRUE(at.sees(" versions")) << at.tester.all();
  at.double_click(name);
  EXPECT_TRUE(at.sees("inside:" + name)) << at.tester.all();
  EXPECT_TRUE(at.sees(":siblings"));
  EXPECT_TRUE(at.sees("they were written concurrently"));
  EXPECT_TRUE(at.sees("picture:owner:N2:")) << "who keeps which keys";
  EXPECT_EQ(at.tester.clipped(), "");
  save_picture(at.stage, "insides-siblings");
  // It shows the current moment.
  at.playing.want(Seek{core::kStart + 900ms});
  at.playing.frame(0);
  at.tester.frame(2);
  EXPECT_TRUE(at.sees("inside:" + name));
  EXPECT_FALSE(at.sees("siblings: their"));
  at.tester.click("button:Close the picture");
  at.tester.frame();
  EXPECT_FALSE(at.sees("inside:"));
}

TEST(TopologyInsides, TwoLogsAreCompared) {
  InsidesScene at("raft-losing-the-leader");
  at.play({{1500ms, "isolate leader"}}, 3s);
  std::string old, now;
  for (const auto& node : at.panel.drawing().nodes) {
    if (node.title == "leader") now = node.name;
    if (node.title == "leader of a past term") old = node.name;
  }
  ASSERT_TRUE(!old.empty() && !now.empty());
  at.tester.click("node:" + now);
  at.stage.input.key(kCtrl, true);
  at.tester.frame();
  at.tester.click("node:" + old);
  at.stage.input.key(kCtrl, false);
  at.tester.frame(2);
  EXPECT_TRUE(at.sees("inside:")) << at.tester.all();
  EXPECT_TRUE(at.sees("entries will be replaced by " + now) || at.sees("entries behind"))
      << at.tester.all();
  EXPECT_EQ(at.tester.clipped(), "");
  save_picture(at.stage, "insides-logs");
  // The same from the menu.
  at.tester.key({kEscape});
  at.tester.click("node:" + now);
  at.tester.click("node:" + now, 1);
  at.tester.click("compare:" + old);
  at.tester.frame(2);
  EXPECT_TRUE(at.sees("inside:" + now + " and " + old)) << at.tester.all();
}

TEST(TopologyInsides, EachPartShowsItsOwnLogAndTwoCopiesOfItAreCompared) {
  InsidesScene at("many-ranges", {"stores.ranges=14"});
  at.play({}, 2s);
  const std::string one = at.panel.drawing().nodes[0].name,
                    other = at.panel.drawing().nodes[1].name;
  at.double_click(one);
  EXPECT_TRUE(at.sees("picture:" + one + " holds 14 ranges")) << at.tester.all();
  at.tester.click("picture:part:" + one + ":range 12");
  EXPECT_TRUE(at.sees("picture:range 12: "));
  EXPECT_TRUE(at.sees("picture:entry:" + one + ":"));
  EXPECT_EQ(at.tester.clipped(), "");
  save_picture(at.stage, "insides-parts");
  at.tester.key({kEscape});
  at.play({{2s, "isolate " + other}}, 5s);
  at.tester.click("node:" + one, 1);
  at.tester.click("compare:" + other);
  at.tester.frame(2);
  EXPECT_TRUE(at.sees("picture:part:" + other + ":range 3"));
  EXPECT_TRUE(at.sees(" on " + one + ", ")) << at.tester.all();
  save_picture(at.stage, "insides-parts-compared");
}

TEST(TopologyInsides, SmallCirclesStillShowTheirClocksAndFaults) {
  InsidesScene at("clock-skew-and-ntp", 1120, 730, 2);
  at.play({{1s, "skew 2 +180ms"}}, 2s);
  ASSERT_EQ(at.node("T2").detail, 1);
  EXPECT_TRUE(at.sees("chip:T2:clock 180 ms ahead") && at.sees("clock:T2:wrong") &&
              at.sees("clock:T1:right"))
      << at.tester.all();
}

TEST(TopologyInsides, TheLabelOfACutCoversNeitherItsCurveNorTheLabelsOfNodes) {
  InsidesScene at("sloppy-quorum-and-hints", 76 + 600, 408);  // With the bar of tools.
  at.play({{1s, "isolate N3"}}, 2s);
  const DrawnCut& cut = at.panel.cuts().drawn_cuts().at(0);
  EXPECT_EQ(cut.words, "cut 1 s ago");
  for (const Point p : cut.curve) EXPECT_FALSE(cut.label.contains(p));
  for (const TestProbe& probe : at.stage.probes())
    if (probe.name.starts_with("badge:") || probe.name.starts_with("tile:")) {
      EXPECT_FALSE(overlap(cut.label, {to_point(probe.least), to_point(probe.greatest)}))
          << probe.name;
    }
  EXPECT_TRUE(at.sees("badge:N1:")) << "the top node has room for its labels, too";
}

TEST(TopologyInsides, AServerThatAppliesALogShowsTheKeysThatItChangedLast) {
  for (const char* lab : {"raft-elections", "sync-versus-async"}) {
    InsidesScene at(lab);
    at.play({}, 2s);
    const std::string name = at.panel.drawing().nodes.front().name;
    at.double_click(name);
    EXPECT_TRUE(at.sees("picture:key:" + name + ":k")) << at.tester.all();
    EXPECT_EQ(at.tester.clipped(), "");
    save_picture(at.stage, std::string("insides-keys-") + lab);
  }
}

TEST(TopologyInsides, AReplicaThatLagsSaysByHowMuch) {
  InsidesScene at("replication-lag");
  at.play({{1s, "set R3 replica.apply_cost=100ms"}}, 6s);
  EXPECT_TRUE(at.node("R3").trouble.starts_with("lags ")) << at.node("R3").trouble;
  EXPECT_EQ(at.node("R2").trouble, "");
  EXPECT_TRUE(at.sees("trouble:R3:lags"));
  save_picture(at.stage, "insides-lag");
}

TEST(TopologyInsides, AClockThatOthersDoubtIsMarked) {
  InsidesScene at("clock-skew-and-ntp");
  at.play({{2s, "skew 2 +180ms"}}, 6s);
  EXPECT_EQ(at.node("T2").trouble, "suspected by C1");
  ASSERT_TRUE(at.node("C1").clock);
  EXPECT_LT(std::abs(at.node("C1").clock->off.count()), 10'000'000)
      << "it follows the two that agree";
  save_picture(at.stage, "insides-clocks");
}

TEST(TopologyInsides, ASilentNodeIsSuspectedByTheOthers) {
  InsidesScene at("sloppy-quorum-and-hints");
  at.play({{2s, "pause N2"}}, 4s);
  EXPECT_TRUE(at.node("N2").trouble.starts_with("suspected by ")) << at.node("N2").trouble;
  EXPECT_EQ(at.node("N1").trouble, "")
      << "only N2 stands out, though keys have siblings everywhere";
  save_picture(at.stage, "insides-suspected");
}

TEST(TopologyInsides, TheSidesOfACutAreNotLabeledAsSuspects) {
  InsidesScene at("local-quorums");
  at.play({{1s, "isolate eu-west-1"}}, 7s);
  EXPECT_TRUE(at.sees("frame:eu-west-1:cut off"));
  EXPECT_FALSE(at.sees("suspected by"));
}

TEST(TopologyInsides, EachCellHasAFrameAndNoLinkToAnother) {
  InsidesScene at("one-cell-falls");
  at.play({}, 1s);
  const ClusterLayout& places = at.panel.cluster_layout();
  const auto cell_of = [&](std::size_t frame) {
    const auto parent = places.group_frames[frame].parent;
    return parent ? places.group_frames[*parent].name : "";
  };
  const std::map<std::string, std::string> cells{
      {"router-1", ""},    {"app-1", "Cell 1"}, {"app-2", "Cell 1"}, {"db-1", "Cell 1"},
      {"app-3", "Cell 2"}, {"app-8", "Cell 4"}, {"db-4", "Cell 4"}};
  for (const auto& [name, cell] : cells) {
    const auto& nodes = at.playing.view().run.header().nodes;
    EXPECT_EQ(
        cell_of(places.site_for(std::ranges::find(nodes, name, &record::NodeInfo::name)->id).frame),
        cell)
        << name;
  }
  EXPECT_EQ(places.lines.size(), 1u + 4 + 4);
  for (const FrameLine& line : places.lines) EXPECT_EQ(cell_of(line.from), cell_of(line.to));
}

TEST(TopologyInsides, ABulkheadIsDrawnOnItsLine) {
  InsidesScene at("bulkhead-holds");
  at.play({{1s, "set app.to.caches.use_bulkhead=on"}}, 3s);
  EXPECT_TRUE(at.sees("sign:app>caches:bulkhead ") && at.sees(" of 5")) << at.tester.all();
  save_picture(at.stage, "insides-bulkhead");
}

TEST(TopologyInsides, ARateLimitIsDrawnAtTheEntranceThatItGuards) {
  InsidesScene at("rate-limits");
  at.play({}, 3s);
  EXPECT_TRUE(std::ranges::any_of(at.stage.probes(), [](const TestProbe& probe) {
    return probe.name.find(":limit ") != std::string::npos && probe.name.ends_with("/s");
  })) << at.tester.all();
  save_picture(at.stage, "insides-limits");
}

TEST(TopologyInsides, ARequestsPathIsMarkedBetweenCircles) {
  InsidesScene raft("raft-losing-the-leader");
  raft.play({}, 1s);
  EXPECT_FALSE(raft.sees("way:"));
  const core::NodeId client = raft.node("C1").node, server = raft.node("S2").node;
  raft.selection.way = {{client, server}};
  raft.tester.frame();
  EXPECT_TRUE(raft.sees("way:" + std::to_string(client) + ">" + std::to_string(server)))
      << raft.tester.all();
  save_picture(raft.stage, "insides-way");
}

TEST(TopologyInsides, ARequestsPathIsMarkedOnTheLinesBetweenFrames) {
  InsidesScene at("breaker-opens");
  at.play({}, 1s);
  at.selection.way = {{at.node("users-1").node, at.node("services-1").node}};
  at.tester.frame();
  for (const DrawnConnection& line : at.panel.drawing().connections)
    EXPECT_EQ(line.is_highlighted, at.panel.drawing().frames[line.caller].name == "users");
  EXPECT_FALSE(at.sees("way:")) << "once is enough";
}

TEST(TopologyInsides, LinesBetweenCirclesShowRetriesAndFailures) {
  InsidesScene at("raft-losing-the-leader");
  // As when the run is too fast for single messages.
  const auto flows = [&] {
    Viewport lens{at.panel.camera(), {{0, 0}, {1000, 700}}, 1, 1, nullptr, nullptr};
    NameCache names;
    names.catch_up(at.playing.view().run, at.playing.view().run.size());
    Drawing drawing;
    build_drawing(at.playing.view(), {}, at.panel.cluster_layout(), names, lens, drawing);
    Tester painting(at.stage, [&] {
      paint_topology(*ImGui::GetWindowDrawList(), drawing, lay_out(drawing, lens.window), names, 1,
                     0, {});
    });
    painting.frame();
  };
  at.play({}, 1500ms);
  flows();
  EXPECT_FALSE(at.sees("retries:") || at.sees("failures:"));
  at.play({{1500ms, "crash leader"}, {1500ms, "partition S1 | S2 | S3 | S4 | S5"}}, 3s);
  flows();
  EXPECT_TRUE(at.sees("retries:" + std::to_string(at.node("C1").node) + ">")) << at.tester.all();
  EXPECT_TRUE(at.sees("failures:")) << at.tester.all();
  save_picture(at.stage, "insides-shares");
}

TEST(TopologyInsides, RingsLocksTreesAndEstimatesHaveASmallForm) {
  for (const auto& [lab, badge] : {std::pair{"siblings-and-merge", "badge:N1:owns "},
                                   {"bully-and-ring", "badge:B8:leader: B8"},
                                   {"deadlock", "text:4 keys"}}) {
    InsidesScene at(lab, lab == std::string("bully-and-ring") ? 2000 : 900, 700);
    at.play({}, 2500ms);
    EXPECT_TRUE(at.sees(badge)) << lab << at.tester.all();
    EXPECT_EQ(at.tester.clipped(), "");
    save_picture(at.stage, std::string("insides-badges-") + lab);
  }
}

TEST(TopologyInsides, AClosedFrameHasTheSmallFormAsItsLastLine) {
  InsidesScene at("a-sample-that-lies");
  at.play({}, 2500ms);
  EXPECT_TRUE(at.sees("text:" + at.node("collector-1").badges.at(0).words)) << at.tester.all();
}

TEST(TopologyInsides, ABreakerIsDrawnAsASwitchAndItsResultsAreOnTheCard) {
  InsidesScene at("breaker-opens");
  at.play({{500ms, "set services.to.backends.breakers=all"}}, 1s);
  EXPECT_EQ(at.frame_of("services-1").status.find("fail"), std::string::npos);
  at.double_click("services-1");
  EXPECT_TRUE(at.sees("picture:switch:breaker for backends: closed")) << at.tester.all();
  at.play({{1s, "crash backends-1"}}, 1200ms);
  bool failures = false;
  for (auto time = 1300ms; time < 5s && !at.sees("picture:switch:breaker for backends: open");
       time += 100ms) {
    at.play({}, time);
    failures = failures || at.frame_of("services-1").status.find("fail") != std::string::npos;
  }
  EXPECT_TRUE(failures);
  EXPECT_TRUE(at.sees("picture:switch:breaker for backends: open")) << at.tester.all();
  save_picture(at.stage, "insides-switch");
}

TEST(TopologyInsides, AMatrixShowsWhatEachMemberBelievesOfTheOthers) {
  InsidesScene at("swim-suspicion");
  at.play({{1s, "crash N4"}}, 8s);
  at.double_click("N2");
  EXPECT_TRUE(at.sees("tile:N7:N7 believes that N5 is alive")) << at.tester.all();
  EXPECT_TRUE(at.sees("tile:N7:N7 believes that N4 is dead"));
  EXPECT_FALSE(at.sees("tile:N4:")) << "a node that is down believes nothing";
  EXPECT_TRUE(at.sees("text:N4 is down, and that was noticed."));
  EXPECT_EQ(at.tester.clipped(), "");
  save_picture(at.stage, "insides-matrix");
}

TEST(TopologyInsides, AClickOnAKeyFollowsIt) {
  InsidesScene at("siblings-and-merge");
  at.play({}, 1s);
  at.double_click("N1");
  const std::string key = at.node("N1").keys.at(0).name;
  at.tester.click("picture:key:N1:" + key);
  ASSERT_TRUE(at.selection.only);
  EXPECT_EQ(at.selection.only->name, key);
  EXPECT_EQ(taken<ShowPanel>(at.commands).at(0).panel, "requests");
}

TEST(TopologyInsides, ACardShowsItsWorkersAndItsMainSettingsAsTheyAreNow) {
  InsidesScene at("retry-storm");
  at.play({{1s, "set servers workers=6"}}, 2s);
  EXPECT_EQ(at.frame_of("servers-1").workers.value().count, 6u);
  EXPECT_TRUE(at.sees("text:6 workers \u00b7 time ~20 ms")) << at.tester.all();
}

struct TopologyInsidesSizes : testing::TestWithParam<std::tuple<int, int, float>> {};
TEST_P(TopologyInsidesSizes, NoWordsAreCutOff) {
  const auto [width, height, scale] = GetParam();
  InsidesScene at("sloppy-quorum-and-hints", width, height, scale);
  at.play({{1s, "pause N2"}}, 3s);
  EXPECT_EQ(at.tester.clipped(), "");
  at.double_click("N1");
  EXPECT_TRUE(at.sees("inside:N1"));
  EXPECT_EQ(at.tester.clipped(), "");
  save_picture(at.stage, "insides-" + std::to_string(width) + "x" + std::to_string(height));
}
INSTANTIATE_TEST_SUITE_P(Sizes, TopologyInsidesSizes,
                         testing::Values(std::tuple{1100, 640, 1.0f}, std::tuple{720, 460, 1.0f},
                                         std::tuple{1900, 1200, 2.0f}));

}  // namespace
}  // namespace window
