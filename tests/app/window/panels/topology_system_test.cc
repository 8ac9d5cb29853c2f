// A system on the stage: frames and lines that can be read, and that show what is wrong, and where.
#include "labs/engine/catalog/templates.h"
#include "tests/app/window/panels/stage_scene.h"
#include "tests/app/window/pictures.h"
#include "tests/app/window/stage_geometry.h"
#include "tests/labs/systems/random_system.h"

namespace window {
namespace {

void expect_readable(std::unique_ptr<session::Session> session, const std::string& name) {
  StageScene scene(std::move(session));
  scene.run_for(100ms);
  const std::string flaws =
      system_flaws(scene.panel, scene.stage.probes()) + scene.tester.clipped();
  EXPECT_EQ(flaws, "") << name;
  if (!flaws.empty()) save_picture(scene.stage, "system-" + name);
}

TEST(SystemGeometry, EveryTemplateCanBeRead) {
  for (const catalog::Template& item : catalog::templates())
    expect_readable(lab_session(std::string(item.name)), std::string(item.name));
}

TEST(SystemGeometry, RandomSystemsCanBeRead) {
  session::SessionConfig config;
  config.lab = catalog::load_lab("shop");
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    config.lab.system = systems::parse(systems::RandomSystem(seed).text);
    expect_readable(std::make_unique<session::Session>(config), std::to_string(seed));
  }
}

TEST(SystemGeometry, FramesCloseWhereTheRoomIsShortAndTextDoesNotShrink) {
  std::size_t open_before = 3;
  for (const auto& [width, height] : {std::pair{1280, 500}, {860, 420}, {620, 300}, {400, 480}}) {
    StageScene scene(lab_session("everything-at-once"), width, height);
    scene.run_for(1s);
    const auto open = static_cast<std::size_t>(
        std::ranges::count(scene.panel.drawing().frames, true, &DrawnFrame::is_open));
    EXPECT_TRUE(width == 1280 ? open == 3 : width == 400 || open <= open_before) << width;
    open_before = open;
    EXPECT_EQ(scene.panel.camera().zoom, 1) << width;
    EXPECT_EQ(frame_flaws(scene.panel.drawing(), scene.stage.probes()), "") << width;
  }
}

struct Showcase : testing::Test, StageScene {
  Showcase() : StageScene("everything-at-once") {}
};

TEST_F(Showcase, IsHealthyFromItsFirstFrame) {
  for (int i = 0; i < 60; ++i) {
    run_for(i == 0 ? 1ms : 100ms);
    SCOPED_TRACE(i);
    EXPECT_EQ(probe("headline:") + probe("wrong:") + probe("sign:"), "");
    for (const DrawnFrame& drawn : panel.drawing().frames)
      EXPECT_EQ(drawn.health, Health::normal) << drawn.name;
    for (const DrawnConnection& drawn : panel.drawing().connections)
      EXPECT_EQ(drawn.health, Health::normal);
  }
  EXPECT_EQ(frame("users").figures.at(0).value, "100 %");
  EXPECT_NEAR(line("users", "api").rate, 400, 60);
}

TEST_F(Showcase, OnlyTheFrameWhereAFailureStartsIsRed) {
  run_for(3s);
  give("pause orders");
  run_for(4s);
  for (const DrawnFrame& drawn : panel.drawing().frames)
    EXPECT_EQ(drawn.health == Health::failing, drawn.name == "orders") << drawn.name;
  EXPECT_EQ(line("api", "orders").health, Health::failing) << "although no message is lost";
  EXPECT_NE(line("users", "api").health, Health::normal);
  EXPECT_EQ(line("api", "cache").health, Health::normal);
  EXPECT_NE(frame("users").figures.at(0).value, "100 %");
  EXPECT_NE(probe("headline:").find("order"), std::string::npos) << tester.all();
  EXPECT_NE(probe("sign:api>orders:breaker"), "") << tester.all();
}

TEST_F(Showcase, ALineFansOutOnlyWhereItsNodesDiffer) {
  run_for(3s);
  EXPECT_TRUE(line("users", "api").branches.empty());
  give("partition users | api-2");
  run_for(100ms);
  ASSERT_EQ(line("users", "api").branches.size(), 3u);
  for (const std::size_t i : {0u, 1u, 2u})
    EXPECT_EQ(line("users", "api").branches[i].is_broken, i == 1);
  EXPECT_FALSE(line("users", "api").is_broken);
}

TEST_F(Showcase, ADoubleClickClosesAndOpensAFrameAndItsHeaderMovesIt) {
  run_for(1s);
  for (int click = 0; click < 2; ++click) tester.click("header:catalog");
  tester.frame(2);
  EXPECT_FALSE(tester.sees("node:catalog-1"));
  tester.move({300, 30});
  stage.frame([] {}, 1);  // The next click is not a third one.
  tester.frame(2);
  for (int click = 0; click < 2; ++click) tester.click("group:catalog");
  tester.frame(2);
  ASSERT_TRUE(tester.sees("node:catalog-1"));
  const Point before = frame("api").box.least, header = to_point(tester.center("header:api"));
  tester.drag({to_imvec(header), to_imvec(header + Point{0, -90})});
  tester.frame();
  EXPECT_NEAR(frame("api").box.least.y, before.y - 90, 1);
  EXPECT_EQ(system_flaws(panel, stage.probes()), "");
  EXPECT_TRUE(apply_gestures().empty());
}

TEST(SystemStage, ASubscriberThatFallsBehindIsSeen) {
  StageScene scene("shop");
  scene.run_for(3s);
  scene.give("pause mail");
  scene.run_for(12s);
  EXPECT_NE(scene.line("events", "mail").health, Health::normal);
  EXPECT_NE(scene.frame("mail").health, Health::normal);
  EXPECT_NE(scene.probe("headline:").find("ail"), std::string::npos) << scene.tester.all();
}

}  // namespace
}  // namespace window
