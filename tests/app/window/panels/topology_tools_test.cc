// The fault tools: each can be picked, dragged or called by its key, and its fault is a chip.
#include "tests/app/window/panels/stage_scene.h"

namespace window {
namespace {

using Commands = std::vector<std::string>;

std::unique_ptr<session::Session> showcase_session(bool is_loopback) {
  session::SessionConfig config;
  config.lab = catalog::load_lab("everything-at-once");
  config.lab.system.disk.files = false;
  config.loopback = is_loopback;
  return std::make_unique<session::Session>(config);
}

struct FaultTools : testing::TestWithParam<bool>, StageScene {
  FaultTools() : StageScene(showcase_session(GetParam())) {
    EXPECT_TRUE(eventually([&] { return shards_have_leaders(); }, [&] { run_for(500ms); }));
  }
  bool shards_have_leaders() const {
    return !panel.drawing().frames.empty() && frame("orders").shards.size() == 2 &&
           std::ranges::count(frame("orders").shards, core::kNobody, &DrawnShard::leader) == 0;
  }
  Commands drag(const std::string& tool, const std::string& target) {
    tester.drag({tester.center("tool:" + tool), tester.center(target)});
    return apply_gestures();
  }
};
INSTANTIATE_TEST_SUITE_P(, FaultTools, testing::Bool(),
                         [](const auto& world) { return world.param ? "loopback" : "simulated"; });

TEST_P(FaultTools, EachIsDraggedOntoItsTargetAndHealRemovesThemAll) {
  EXPECT_EQ(drag("Skew", "node:cache-1"), Commands{"skew cache-1 +5s"});
  EXPECT_EQ(drag("Slow", "node:api-2"), Commands{"slow api-2 10ms"});
  EXPECT_EQ(drag("Partition", "node:catalog-3"), Commands{"isolate catalog-3"});
  EXPECT_EQ(drag("Crash", "node:api-1"), Commands{"crash api-1"});
  EXPECT_EQ(drag("Slow", "line:users>api"), Commands{"delay users-1 <-> api-1 api-2 api-3 200ms"});
  const Commands overload = drag("Overload", "shard:orders:range 2");
  ASSERT_EQ(overload.size(), 1u);
  EXPECT_TRUE(overload[0].ends_with(" on orders/2")) << overload[0];
  for (const char* chip : {"cache-1:clock 5 s ahead", "api-2:slow", "api-1:crashed",
                           "users-1:+200 ms", "orders-1:overload"})
    EXPECT_NE(probe(std::string("chip:") + chip), "") << chip << tester.all();

  tester.key({kH});
  tester.click(ImVec2{200, 440});
  EXPECT_EQ(apply_gestures().size(), 6u);
  EXPECT_EQ(probe("chip:") + probe("cut:"), "");
}

struct FaultToolsOnce : FaultTools {};
INSTANTIATE_TEST_SUITE_P(, FaultToolsOnce, testing::Values(false));

TEST_P(FaultToolsOnce, APickedToolShowsWhatItWillHitAndEscapePutsItDown) {
  tester.click("tool:Crash");
  tester.move(tester.center("header:catalog"));
  EXPECT_TRUE(tester.sees("preview:Crash all of catalog")) << tester.all();
  tester.click("line:users>api");
  EXPECT_TRUE(apply_gestures().empty());
  EXPECT_NE(probe("preview:A line cannot crash"), "") << tester.all();
  tester.key({kEscape});
  tester.click("node:api-1");
  EXPECT_TRUE(apply_gestures().empty());
  EXPECT_NE(selection.node, core::kNobody);
}

TEST_P(FaultToolsOnce, AChipIsAdjustedAndRemovedWhereItIs) {
  drag("Skew", "node:cache-1");
  tester.click(probe("chip:cache-1:"));
  const ImVec2 track = tester.center("track:Skew");
  tester.drag({tester.center("slider:Skew"), {track.x - 60, track.y}});
  const Commands adjusted = apply_gestures();
  ASSERT_EQ(adjusted.size(), 1u);
  EXPECT_TRUE(adjusted[0].starts_with("skew cache-1 -")) << adjusted[0];
  tester.key({kEscape});
  tester.click(probe("remove:cache-1:"));
  EXPECT_EQ(apply_gestures(), Commands{"skew cache-1 off"});
  EXPECT_EQ(probe("chip:"), "");
}

TEST_P(FaultToolsOnce, AStrokeAcrossALineCutsAllItsLinks) {
  const Point middle = line("api", "catalog").at(0.8f);
  tester.key({kX});
  tester.drag({to_imvec(middle - Point{0, 14}), to_imvec(middle + Point{0, 14})});
  EXPECT_EQ(apply_gestures(),
            Commands{"partition api-1 api-2 api-3 | catalog-1 catalog-2 catalog-3"});
  EXPECT_TRUE(line("api", "catalog").is_broken);
  tester.click("heal:0");
  apply_gestures();
  EXPECT_FALSE(line("api", "catalog").is_broken);
}

TEST_P(FaultToolsOnce, AnOverloadHitsOnlyTheChosenShard) {
  for (const std::size_t chosen : {0u, 1u}) {
    run_for(6s);
    drag("Overload", "shard:orders:range " + std::to_string(chosen + 1));
    run_for(700ms);
    EXPECT_EQ(frame("orders").shards[chosen].health, Health::failing) << chosen;
    EXPECT_EQ(frame("orders").shards[1 - chosen].health, Health::normal) << chosen;
    tester.click(probe("remove:"));
    EXPECT_EQ(apply_gestures(), Commands{"send users-1 surge off"});
  }
}

TEST(FaultToolsInRegions, ReachAWholeRegion) {
  StageScene scene("local-quorums");
  scene.run_for(1s);
  for (const auto& [tool, command] :
       {std::pair{"Slow", "delay eu-west-1 <-> rest 200ms"}, {"Partition", "isolate eu-west-1"}}) {
    scene.tester.drag({scene.tester.center(std::string("tool:") + tool),
                       scene.tester.center(scene.probe("frame:eu-west-1:"))});
    EXPECT_EQ(scene.apply_gestures(), Commands{command});
  }
}

}  // namespace
}  // namespace window
