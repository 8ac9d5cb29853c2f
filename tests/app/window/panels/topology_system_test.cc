// A system on the stage: frames and lines that can be read, and that show what is wrong, and where.
#include "app/window/panels/topology/tools/active_faults.h"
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
  const std::string flaws = stage_flaws(scene.panel, scene.stage.probes()) + scene.tester.clipped();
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

TEST(SystemGeometry, RandomSystemsCanBeReadInRegions) {
  session::SessionConfig config;
  config.lab = catalog::load_lab("shop");
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    config.lab.system = systems::parse(systems::RandomSystem(seed).text);
    core::Rng rng(seed);
    for (world::Group& group : config.lab.system.groups)
      for (std::uint64_t i = rng.below(2); i < 2 && group.owner.empty(); ++i)
        group.place.push_back({static_cast<core::Region>(1 + rng.below(2 + seed % 4))});
    expect_readable(std::make_unique<session::Session>(config), "regions-" + std::to_string(seed));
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
  EXPECT_EQ(stage_flaws(panel, stage.probes()), "");
  EXPECT_TRUE(apply_gestures().empty());
}

const DrawnFrame& frame_in(const StageScene& scene, const std::string& container,
                           const std::string& name) {
  const std::vector<DrawnFrame>& frames = scene.panel.drawing().frames;
  for (const DrawnFrame& frame : frames)
    if (frame.name == name && frame.parent && frames[*frame.parent].name == container) return frame;
  throw std::out_of_range(name + " in " + container);
}

TEST(Regions, HoldTheFramesOfTheirNodesAndShareOneLine) {
  StageScene scene("the-region-is-gone");
  scene.run_for(4s);
  EXPECT_EQ(frame_in(scene, "Virginia", "app").note, "app-1");
  EXPECT_EQ(frame_in(scene, "Tokyo", "app").note, "app-2");
  const DrawnConnection& line = scene.line("Virginia", "Oregon");
  EXPECT_EQ(line.label, "73 ms");
  EXPECT_EQ(line.carried.at(0).first, "users \u2192 app");
  EXPECT_NEAR(line.carried.at(0).second, 50, 10);

  const Point middle = line.at(0.5f);
  scene.tester.drag({to_imvec(middle - Point{0, 30}), to_imvec(middle + Point{0, 30})});
  scene.apply_gestures();
  EXPECT_TRUE(scene.line("Virginia", "Oregon").is_broken);
  EXPECT_FALSE(scene.line("Virginia", "Tokyo").is_broken);
}

TEST(Regions, ALineIsRedIfItsRepliesComeTooLate) {
  StageScene scene("the-region-is-gone");
  scene.run_for(4s);
  scene.give("delay users <-> app-1 400ms");
  scene.run_for(5s);
  EXPECT_EQ(scene.line("Virginia", "Oregon").health, Health::failing);
  EXPECT_EQ(frame_in(scene, "Virginia", "app").health, Health::normal);
}

TEST(SystemStage, APublisherHasNoLineToTheSubscribers) {
  StageScene scene("slow-subscriber");
  scene.run_for(1s);
  EXPECT_THROW(scene.line("publisher", "dashboard"), std::out_of_range);
}

TEST(SystemStage, AFrameIsNotBlamedForALossyLine) {
  StageScene scene("retry-storm");
  scene.give("loss users <-> servers 60%");
  scene.run_for(4s);
  EXPECT_NE(scene.line("users", "servers").health, Health::normal);
  EXPECT_EQ(scene.frame("servers").status.find("fail"), std::string::npos);
}

std::unique_ptr<session::Session> session_of(const std::string& system) {
  session::SessionConfig config;
  config.lab = catalog::load_lab("shop");
  config.lab.system = systems::parse(system);
  return std::make_unique<session::Session>(config);
}

TEST(SystemStage, ALockTakesTheBlameForTheCallThatItDelays) {
  StageScene scene(session_of(R"(group = [
{ kind = "users", to = ["api"], settings = { rate = 40, keys = { hot = "k1", hot_share = 0.3 } } },
{ name = "api", kind = "service", settings.workers = 100, on.pay = "locks.acquire {key}; bank.charge" },
{ name = "bank", kind = "service", settings.workers = 200, on.charge = "wait 100ms" },
{ name = "locks", kind = "coordination", count = 3 }])"));
  for (int second = 1; second <= 20; ++second) {
    scene.run_for(1s);
    EXPECT_EQ(scene.frame("bank").health, Health::normal) << second;
  }
  ASSERT_NE(scene.line("api", "bank").health, Health::normal);
  EXPECT_NE(scene.line("api", "locks").health, Health::normal);
  EXPECT_NE(scene.frame("locks").health, Health::normal);
  EXPECT_NE(scene.probe("text:calls take"), "") << scene.tester.all();
}

TEST(SystemStage, ACallerTakesTheBlameForItsFullBulkhead) {
  StageScene scene(session_of(R"(group = [
{ kind = "users", to = ["api"], settings.rate = 220 },
{ name = "api", kind = "service", on.view = "rates.quote", settings = { workers = 500, to.rates = { use_bulkhead = true, bulkhead = { calls = 2, wait = "1s" } } } },
{ name = "rates", kind = "service", settings.workers = 200, on.quote = "wait 20ms" }])"));
  scene.run_for(8s);
  ASSERT_NE(scene.line("api", "rates").health, Health::normal);
  EXPECT_EQ(scene.frame("rates").health, Health::normal);
  EXPECT_TRUE(scene.tester.sees("text:waits for a bulkhead slot")) << scene.tester.all();
}

TEST(SystemStage, ACallerTakesTheBlameForItsQueue) {
  StageScene scene(session_of(R"(group = [
{ kind = "users", to = ["api"], settings.rate = 50 },
{ name = "api", kind = "service", on.report = "pdf.render", settings = { workers = 10, hold_workers = true } },
{ name = "pdf", kind = "service", settings.workers = 200, on.render = "wait 300ms" }])"));
  scene.run_for(10s);
  EXPECT_EQ(scene.frame("api").health, Health::failing);
  EXPECT_EQ(scene.frame("pdf").health, Health::degraded);
  EXPECT_TRUE(scene.frame("pdf").status.starts_with("calls take 30")) << scene.frame("pdf").status;
}

TEST(SystemStage, AGroupWithASlowNetworkHasOneChipAndTakesTheBlame) {
  StageScene scene("shop");
  scene.run_for(2s);
  scene.give("delay payment 400ms");
  scene.run_for(4s);
  EXPECT_EQ(scene.frame("payment").health, Health::failing);
  EXPECT_EQ(scene.frame("orders").health, Health::normal);
  EXPECT_TRUE(scene.tester.sees("wrong:payment slow: +400 ms:since 2.00 s")) << scene.tester.all();
  const RunView view = scene.playing.view();
  const std::vector<ActiveFault> faults = active_faults(view, scene.panel.cluster_layout());
  ASSERT_EQ(faults.size(), 1u);
  scene.give(faults[0].removal.at(0));
  scene.run_for(100ms);
  EXPECT_TRUE(active_faults(scene.playing.view(), scene.panel.cluster_layout()).empty());
}

TEST(SystemStage, WhereRoutesPartEachLineNamesItsOwn) {
  StageScene scene("shop");
  scene.run_for(1s);
  EXPECT_EQ(scene.line("gateway", "orders").carried.at(0).first, "checkout");
  EXPECT_TRUE(scene.tester.sees("text:checkout")) << scene.tester.all();
  EXPECT_TRUE(scene.line("users", "gateway").carried.empty());
}

TEST(Regions, ShowHowTheirOwnUsersFare) {
  StageScene scene("data-that-may-not-leave");
  scene.run_for(3s);
  scene.give("crash servers-1 servers-2 servers-3 routers-1");
  scene.run_for(5s);
  EXPECT_EQ(frame_in(scene, "Frankfurt", "servers").health, Health::failing);
  EXPECT_EQ(frame_in(scene, "Virginia", "servers").health, Health::normal);
  EXPECT_EQ(frame_in(scene, "Frankfurt", "users").figures.at(0).health, Health::failing);
  EXPECT_EQ(frame_in(scene, "Virginia", "users").figures.at(0).value, "100 %");
  EXPECT_NE(scene.probe("headline:").find("users in Frankfurt"), std::string::npos)
      << scene.probe("headline:");
}

TEST(Cells, TheirLinesAddUpToTheOutcome) {
  StageScene scene("one-cell-falls");
  scene.run_for(2s);
  scene.give("delay app-5 app-6 2s");
  scene.run_for(4s);
  const RunView view = scene.playing.view();
  const outcome::Outcome& recent = view.line.recent_outcome(view.at);
  double rate = 0, failed = 0;
  for (const std::string cell : {"Cell 1", "Cell 2", "Cell 3", "Cell 4"}) {
    const DrawnConnection& line = scene.line("router", cell);
    rate += line.rate;
    failed += line.rate * line.failed_share;
    EXPECT_EQ(line.failed_share, cell == "Cell 3" ? 1 : 0) << cell;
  }
  EXPECT_NEAR(rate, recent.per_second(recent.find_connection("router", "app")->calls), 0.01);
  EXPECT_NEAR(failed, recent.per_second(recent.find_connection("router", "app")->failed), 0.01);
}

TEST(SystemStage, TheStatusLineNamesOnlyTheNodesWhoseLinksAreFaulty) {
  StageScene scene("shop");
  scene.run_for(1s);
  scene.give("delay orders-1 orders-2 <-> payment 20ms");
  scene.run_for(100ms);
  EXPECT_NE(scene.probe("wrong:").find("orders-2"), std::string::npos) << scene.probe("wrong:");
  EXPECT_TRUE(scene.line("orders", "payment").has_link_fault);
}

TEST(SystemStage, BesideItsDetailsEachFrameOfTheShopKeepsAFigure) {
  StageScene scene(lab_session("shop"), 940, 520);
  scene.run_for(3s);
  EXPECT_NE(scene.probe("text:100 %"), "") << scene.tester.all();
  for (const DrawnFrame& frame : scene.panel.drawing().frames)
    EXPECT_GE(frame.box.height(), diagram::kStripHeight);
  EXPECT_EQ(stage_flaws(scene.panel, scene.stage.probes()), "");
}

TEST(Cells, OnlyTheOneThatFailsTurnsRed) {
  StageScene scene("one-cell-falls");
  scene.run_for(2s);
  scene.tester.drag({scene.tester.center("tool:Crash"),
                     to_imvec(scene.frame("Cell 3").box.least + Point{50, 12})});
  EXPECT_EQ(scene.apply_gestures(), std::vector<std::string>{"crash app-5 app-6 db-3"});
  scene.run_for(3s);
  for (const std::string cell : {"Cell 1", "Cell 2", "Cell 3", "Cell 4"}) {
    const Health expected = cell == "Cell 3" ? Health::failing : Health::normal;
    EXPECT_EQ(scene.line("router", cell).health, expected) << cell;
    EXPECT_EQ(frame_in(scene, cell, "app").health, expected) << cell;
  }
}

TEST(SystemStage, AGoalAboutSuccessReadsTheFigureOnTheStage) {
  StageScene scene("retry-storm");
  scene.give("loss users <-> servers 60%");
  scene.run_for(4s);
  const RunView view = scene.playing.view();
  guide::LabState state(view.run.header().nodes);
  for (record::NameId id = 1; id < view.run.names(); ++id) state.on_name(id, view.run.name(id));
  view.run.visit(0, view.run.size(), [&](const record::Event& event, core::BytesView body) {
    state.on_event(event, body);
  });
  state.advance_time(view.at);
  const auto success = guide::evaluate_operand(
      guide::parse_condition_line("success of users-1 > 95", 1).left, state);
  EXPECT_LT(success.value(), 90);
  EXPECT_EQ(scene.frame("users").figures.at(0).value, std::to_string(std::lround(*success)) + " %");
}

TEST(Cells, AreLeftOutWhereThereIsNoRoomForThem) {
  StageScene scene(lab_session("one-cell-falls"), 560, 200);
  scene.run_for(1s);
  EXPECT_EQ(scene.panel.drawing().frames.size(), 4u);
  EXPECT_EQ(stage_flaws(scene.panel, scene.stage.probes()), "");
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
