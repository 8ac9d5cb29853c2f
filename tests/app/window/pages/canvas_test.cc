// The canvas by mouse: building a system, fixing errors, undoing and running.
#include "app/window/pages/canvas/canvas.h"

#include <gtest/gtest.h>

#include "app/window/pages/canvas/live_edit.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"
#include "tests/app/window/panels/scene.h"
#include "tests/app/window/pictures.h"
#include "tests/app/window/playing.h"
#include "tests/app/window/tester.h"
#include "tests/support/program.h"

namespace window {
namespace {

struct Building {
  explicit Building(int width = 1600, int height = 1000, float scale = 1)
      : stage(width, height), tester(stage, [this] {
          ImGui::SetCursorPos(px(340, 8));
          ImGui::Dummy({1, 1});
          if (!canvas.is_open()) return;
          canvas.draw_header(commands);
          ImGui::SetCursorPos({0, px(44)});
          ImGui::BeginChild("place", {0, 0}, false, ImGuiWindowFlags_NoScrollbar);
          const auto view = playing != nullptr ? std::optional(playing->view()) : std::nullopt;
          canvas.draw(labs, view ? &*view : nullptr, commands);
          ImGui::EndChild();
        }) {
    stage.scale = scale;
    canvas.save = [this](const std::string& text, const SavedLab&) {
      saved.push_back(text);
      return std::string("/tmp/system.md");
    };
    canvas.kept = DraftStore(folder / "drafts");
    canvas.open();
    tester.frame(2);
  }
  ImVec2 on_sheet(float across, float down) {
    const TestProbe* const sheet = stage.find("sheet");
    return {sheet->least.x + (sheet->greatest.x - sheet->least.x) * across,
            sheet->least.y + (sheet->greatest.y - sheet->least.y) * down};
  }
  void put(const std::string& kind, float across, float down) {
    tester.drag({tester.center("part:" + kind), on_sheet(across, down)});
  }
  void pull(const std::string& from, const std::string& to) {
    tester.drag({tester.center("out:" + from), tester.center("box:" + to)});
  }
  std::size_t nodes() const {
    std::size_t count = 0;
    for (const auto& group : canvas.draft.system.groups) count += group.count;
    return count;
  }
  std::vector<guide::Lab> labs{catalog::load_lab("cascade-and-recovery")};
  const Playing* playing = nullptr;  // The run behind the canvas.
  program::Folder folder;
  std::vector<std::string> saved;
  ActionQueue commands;
  SystemCanvas canvas;
  HeadlessUi stage;
  Tester tester;
};

TEST(Canvas, AMachineSaysItsLimitsAndIsResetToItsSize) {
  Building b;
  const world::MachineSpec& machine = b.canvas.draft.system.machine;
  b.tester.click("fold:machine");
  EXPECT_NE(b.tester.all().find("500 MB/s"), std::string::npos) << b.tester.all();
  b.tester.click("choice:ideal");
  EXPECT_EQ(machine, world::ideal_machine());
  for (const char* nothing : {"0 cores", "0 bytes"})
    EXPECT_EQ(b.tester.all().find(nothing), std::string::npos) << b.tester.all();

  b.tester.click("choice:huge");
  EXPECT_FALSE(b.tester.sees("reset:cores")) << "only the size was changed";
  for (const auto& [name, typed] : {std::pair{"cores", "6"}, {"disk bandwidth", "40 MB/s"}}) {
    b.tester.click(std::string("value:") + name);
    b.tester.type(typed);
    b.tester.key({kEnter});
  }
  EXPECT_EQ(machine.cores, 6u);
  EXPECT_EQ(machine.disk_bandwidth, 40'000'000u);
  b.tester.click("reset:cores");
  EXPECT_EQ(machine.cores, 128u);
}

TEST(Canvas, ALoginAndASidecarNeedOneLineEachFromTheService) {
  Building b;
  b.tester.click("template:Empty");
  float down = 0;
  for (const std::string kind : {"users", "service", "auth-server", "sidecar"}) {
    b.tester.click("field:search mechanisms");
    b.tester.key({kCtrl, kA});
    b.tester.type(std::string(catalog::find_kind(kind)->descriptor.title));
    b.tester.key({kEnter});
    down += 0.17f;
    b.put(kind, down, down);
  }
  b.pull("users", "service");
  b.pull("service", "auth-server");
  b.pull("service", "sidecar");
  const world::System& system = b.canvas.draft.system;
  EXPECT_EQ(system.find("users")->to, (std::vector<std::string>{"service", "auth-server"}));
  EXPECT_EQ(system.find("sidecar")->to, std::vector<std::string>{"service"});
  EXPECT_EQ(validation_error(b.canvas.draft), "");
}

// Users call a proxy, which has two services behind it.
void draw_two_services(Building& b) {
  b.tester.click("template:Empty");
  Draft& draft = b.canvas.draft;
  add_group(draft, *catalog::find_kind("users"), {0, 0});
  connect(draft, 0, add_group(draft, *catalog::find_kind("proxy"), {250, 0}));
  for (const float y : {0.0f, 120.0f})
    connect(draft, 1, add_group(draft, *catalog::find_kind("service"), {500, y}));
  b.tester.frame(3);
}

TEST(Canvas, TwoServicesBehindAProxyAreMendedByAButton) {
  for (const std::string fix : {"Turn on one pool", "Route by path"}) {
    Building b;
    draw_two_services(b);
    EXPECT_NE(validation_error(b.canvas.draft), "");
    b.tester.click("button:" + fix);
    EXPECT_EQ(validation_error(b.canvas.draft), "") << fix;
  }
}

TEST(Canvas, RoutingByPathAddsUsersWhoAskForThatPath) {
  Building b;
  draw_two_services(b);
  b.tester.click("button:Route by path");
  const auto& groups = b.canvas.draft.system.groups;
  EXPECT_EQ(find_setting_override(groups.front().settings, "header.path"), nullptr);
  EXPECT_EQ(groups.back().to, std::vector<std::string>{"proxy"});
  EXPECT_EQ(groups.back().settings, (world::SettingValues{{"header.path", "/service2"}}));
}

TEST(Canvas, UnusedMonitoringAndLoginAreConnectedByAButton) {
  Building b;
  draw_two_services(b);
  b.tester.click("button:Turn on one pool");
  Draft& draft = b.canvas.draft;
  const std::size_t collector = add_group(draft, *catalog::find_kind("collector"), {250, 240});
  const std::size_t auth = add_group(draft, *catalog::find_kind("auth-server"), {0, 240});
  for (const std::string fix : {"button:Monitor everything", "button:Require a login"}) {
    b.tester.frame(3);
    b.tester.click(fix);
  }
  for (std::size_t i = 0; i < collector; ++i) {
    EXPECT_TRUE(is_connected(draft.system, i, collector)) << i;
    EXPECT_EQ(is_connected(draft.system, i, auth), i < 2) << "only the users and the proxy";
  }
  EXPECT_EQ(validation_error(draft), "");
  EXPECT_TRUE(diagnose_unused(draft).empty());
}

TEST(Canvas, ARouteIsAddedAndRemovedInTheProperties) {
  Building b;
  draw_two_services(b);
  b.tester.click("box:proxy");
  b.tester.click("button:Add a route");
  b.tester.click("menu:To service2");
  const world::SettingValues& settings = b.canvas.draft.system.groups[1].settings;
  EXPECT_EQ(settings, (world::SettingValues{{"route.service2", "service2 path /service2"}}));
  EXPECT_EQ(validation_error(b.canvas.draft), "");
  b.tester.click("button:Remove the route");
  EXPECT_TRUE(settings.empty());
}

TEST(Canvas, APadlockMarksTheLinesThatUseTls) {
  Building b;
  draw_two_services(b);
  Draft& draft = b.canvas.draft;
  const auto is_locked = [&](const std::string& line) {
    b.tester.frame();
    return b.tester.sees("padlock:" + line);
  };
  EXPECT_FALSE(is_locked("users>proxy"));
  const std::size_t authority = add_group(draft, *catalog::find_kind("ca"), {0, 200});
  EXPECT_TRUE(is_locked("proxy>service"));
  connect(draft, authority, 0);
  connect(draft, authority, 1);
  EXPECT_TRUE(is_locked("users>proxy"));
  EXPECT_FALSE(is_locked("proxy>service"));
  draft.system.groups[authority].settings = {{"tls", "off"}};
  EXPECT_FALSE(is_locked("users>proxy"));
}

TEST(Canvas, SecurityAndMonitoringHaveTheirOwnPlaceOnTheShelf) {
  Building b(1600, 2000);
  const float heading = b.tester.center("text:SECURITY").y;
  for (const std::string kind : {"auth-server", "ca", "collector"})
    EXPECT_GT(b.tester.center("part:" + kind).y, heading) << kind;
}

TEST(Canvas, ACellRouterDividesTheBoxesBehindIt) {
  Building b;
  const auto fill = [&](const std::string& field, const std::string& text) {
    b.tester.click(field);
    b.tester.key({kCtrl, kA});
    b.tester.type(text);
    b.tester.key({kEnter});
  };
  b.tester.click("template:Empty");
  float down = 0;
  for (const std::string kind : {"users", "cell-router", "service", "database"}) {
    fill("field:search mechanisms", std::string(catalog::find_kind(kind)->descriptor.title));
    down += 0.17f;
    b.put(kind, down, down);
  }
  b.pull("users", "cell-router");
  b.pull("cell-router", "service");
  b.tester.click("box:cell-router");
  fill("value:cells", "3");
  b.pull("service", "database");
  const world::System& system = b.canvas.draft.system;
  EXPECT_EQ(system.find("database")->cells, 3u) << "it joins the cells of its caller";
  b.tester.click("box:cell-router");
  fill("value:cells", "4");
  std::vector<std::size_t> cells;
  for (const world::Group& group : system.groups) cells.push_back(group.cells);
  EXPECT_EQ(cells, (std::vector<std::size_t>{1, 1, 4, 4}));
  EXPECT_EQ(validation_error(b.canvas.draft), "");
}

TEST(Canvas, BoxesAndNodesAreDraggedIntoRegions) {
  Building b;
  b.tester.click("template:Empty");
  b.put("raft", 0.5f, 0.3f);
  for (const char* region : {"menu:Add Ireland", "menu:Add Tokyo"}) {
    b.tester.click("button:Regions");
    b.tester.click(region);
  }
  const auto drag = [&](const std::string& from, const std::string& to) {
    b.tester.frame(2);
    b.tester.drag({b.tester.center(from), b.tester.center(to)});
  };
  const auto spots = b.canvas.draft.spots;
  drag("box:raft", "frame:eu-west-1:");
  EXPECT_EQ(b.canvas.draft.spots, spots);
  drag("placed:raft:eu-west-1b", "frame:ap-northeast-1c:");
  EXPECT_NE(
      lab_text(b.canvas.draft).find(R"(place = ["eu-west-1a", "ap-northeast-1c", "eu-west-1c")"),
      std::string::npos);
  EXPECT_TRUE(b.tester.sees("text:204 ms")) << b.tester.all();
}

TEST(Canvas, PlacesAndCellsSurviveInAKeptDraft) {
  const guide::Lab lab = catalog::load_lab("data-that-may-not-leave");
  const program::Folder folder;
  Draft draft = make_draft(lab, "Mine", 1, lab.system);
  draft.id = "1";
  DraftStore(folder / "drafts").autosave(draft);
  EXPECT_EQ(guide::format_system_toml(DraftStore(folder / "drafts").all().at(0).system),
            guide::format_system_toml(lab.system));
}

TEST(Canvas, ASystemOfEightNodesIsBuiltAndRunByMouseAlone) {
  Building b;
  b.tester.click("template:Empty");
  ASSERT_TRUE(b.canvas.draft.system.groups.empty());
  b.put("users", 0.15f, 0.3f);
  b.put("service", 0.45f, 0.3f);
  b.put("raft", 0.8f, 0.3f);
  ASSERT_EQ(b.nodes(), 8u) << b.tester.all();
  b.pull("users", "service");
  b.pull("service", "raft");
  EXPECT_TRUE(b.tester.sees("line:users>service") && b.tester.sees("line:service>raft"));
  save_picture(b.stage, "canvas-six");
  b.tester.click("button:Run");
  EXPECT_TRUE(b.saved.empty());
  EXPECT_FALSE(b.canvas.is_open());
  const auto lab = guide::read_lab("x", program::text_of(wanted<OpenLab>(b.commands).at(0).lab),
                                   catalog::kind_resolver());
  EXPECT_EQ(lab.system.groups[1].to, std::vector<std::string>{"raft"});
}

TEST(Canvas, HandlersAndSubscriptionsAreMadeWithTheMouse) {
  Building b(1600, 1400);
  b.tester.click("template:Empty");
  b.put("users", 0.12f, 0.2f);
  b.put("service", 0.4f, 0.2f);
  b.put("raft", 0.75f, 0.1f);
  b.put("queue", 0.75f, 0.3f);
  b.put("service", 0.85f, 0.5f);
  b.pull("users", "service");
  b.pull("service", "raft");
  b.pull("service", "queue");
  b.pull("queue", "service2");
  EXPECT_EQ(validation_error(b.canvas.draft), "") << "it works without handlers";
  b.tester.click("box:service");
  b.tester.click("button:Add an endpoint");
  b.tester.frame(2);
  b.tester.type("order");
  b.tester.click("button:Add");
  EXPECT_TRUE(b.tester.sees("text:service cannot work like this")) << b.tester.all();
  const auto choose = [&](const std::string& opener, const std::string& entry) {
    b.tester.click(opener);
    b.tester.frame(2);
    b.tester.click("menu:" + entry);
    b.tester.frame(2);
  };
  choose("add step:order", "Write row:{id} to raft");
  choose("add step:order", "Publish to queue: events");
  EXPECT_TRUE(b.tester.sees("text:A write's message can be lost")) << b.tester.all();
  choose("step:Publish to queue: events", "Through an outbox");
  EXPECT_TRUE(b.tester.sees("text:Every write is followed by its message")) << b.tester.all();
  save_picture(b.stage, "canvas-handlers");
  EXPECT_EQ(validation_error(b.canvas.draft), "");
  EXPECT_TRUE(
      program::has(lab_text(b.canvas.draft),
                   R"(on.order = ["raft.put row:{id}", "queue.publish events via outbox"])"));
}

TEST(Canvas, AnInvalidConnectionSaysWhyAndOneClickFixesIt) {
  Building b;
  b.tester.click("template:Empty");
  add_group(b.canvas.draft, *catalog::find_kind("producer"), {-300, -100});
  b.put("raft", 0.7f, 0.3f);
  b.pull("producer", "raft");
  EXPECT_TRUE(b.tester.sees("text:These two cannot talk to each other")) << b.tester.all();
  save_picture(b.stage, "canvas-refused");
  b.tester.click("button:Run");
  EXPECT_TRUE(wanted<OpenLab>(b.commands).empty()) << "it cannot run";
  b.tester.click("button:Add Users");
  EXPECT_TRUE(b.tester.sees("line:users>raft") && !b.tester.sees("line:producer>raft"))
      << b.tester.all();
  b.tester.click("button:Run");
  EXPECT_EQ(wanted<OpenLab>(b.commands).size(), 1u);
}

TEST(Canvas, ABoxWithoutALineSaysSoAndOneClickConnectsIt) {
  Building b;
  b.tester.click("template:Empty");
  b.put("users", 0.2f, 0.3f);
  b.tester.frame(2);
  EXPECT_TRUE(b.tester.sees("text:users is not connected")) << b.tester.all();
  EXPECT_EQ(b.tester.clipped(), "");
  save_picture(b.stage, "canvas-unconnected");
  b.tester.click("button:Add Service");
  EXPECT_TRUE(b.tester.sees("line:users>service")) << b.tester.all();
  EXPECT_FALSE(b.tester.sees("text:users is not connected"));
}

TEST(Canvas, ADanglingConnectionSuggestsTargets) {
  Building b;
  b.tester.click("template:Empty");
  b.put("users", 0.2f, 0.3f);
  b.tester.drag({b.tester.center("out:users"), b.on_sheet(0.6f, 0.3f)});
  b.tester.frame(2);
  EXPECT_TRUE(b.tester.sees("menu:Raft cluster"));
  EXPECT_FALSE(b.tester.sees("menu:Gossip")) << "users do not speak with it";
  b.tester.click("menu:Service");
  EXPECT_TRUE(b.tester.sees("line:users>service")) << b.tester.all();
}

TEST(Canvas, BoxesAndLinesAreMovedRemovedAndRestored) {
  Building b;
  const auto text = [&] { return lab_text(b.canvas.draft); };
  const std::string first = text();
  const BoxPosition spot = b.canvas.draft.spots[0];
  const ImVec2 at = b.tester.center("box:users");
  b.tester.drag({at, {at.x, at.y + 60}});
  EXPECT_GT(b.canvas.draft.spots[0].y, spot.y + 20);
  b.tester.click("button:Undo");
  EXPECT_EQ(b.canvas.draft.spots[0], spot) << "a drag is one change";
  b.tester.click("line:users>balancer");
  b.tester.key({kDelete});
  EXPECT_FALSE(b.tester.sees("line:users>balancer"));
  b.tester.key({kCtrl, kZ});
  EXPECT_EQ(text(), first);
  b.tester.click("box:cache", 1);
  b.tester.frame(2);
  b.tester.click("menu:Remove");
  EXPECT_FALSE(b.tester.sees("box:cache"));
  b.tester.click("button:Undo");
  EXPECT_EQ(text(), first);
  b.tester.click("button:Redo");
  EXPECT_FALSE(b.tester.sees("box:cache"));
  b.tester.click("fold:templates");
  b.tester.click("template:Raft cluster");
  b.tester.key({kCtrl, kZ});
  EXPECT_TRUE(b.tester.sees("box:balancer")) << "a template takes nothing away for good";
}

TEST(Canvas, TheSelectedBoxIsConfiguredOnTheRight) {
  Building b(1600, 1600);
  b.tester.click("box:shop");
  EXPECT_TRUE(b.tester.sees("text:Every request is answered exactly once")) << b.tester.all();
  save_picture(b.stage, "canvas-chosen");
  b.tester.click("button:Lab: A bad afternoon");
  EXPECT_EQ(wanted<OpenLab>(b.commands).at(0).lab, "cascade-and-recovery");
  b.tester.click("fold:All settings");
  b.tester.click("switch:drop late");
  EXPECT_NE(lab_text(b.canvas.draft).find("drop_late"), std::string::npos) << b.tester.all();
  b.tester.click("switch:drop late");
  EXPECT_EQ(lab_text(b.canvas.draft).find("drop_late"), std::string::npos)
      << "as by default: not written down";
}

TEST(Canvas, AShortRunTellsWhetherTheDrawingHoldsAfterEachChange) {
  Building b;
  const auto page_with_store_time = [&](const std::string& time) {
    b.canvas.draft.system = catalog::system_from_template(
        *std::ranges::find(catalog::templates(), "sharded-store", &catalog::Template::name));
    for (world::Group& group : b.canvas.draft.system.groups)
      if (group.kind->has_local_store) group.settings = {{"time", time}};
    b.canvas.draft.spots.resize(b.canvas.draft.system.groups.size());
    b.tester.frame();
    EXPECT_TRUE(eventually([&] { return !b.canvas.capacity.busy(); }));
    b.tester.frame(2);
    return b.tester.all();
  };
  EXPECT_NE(page_with_store_time("1ms").find("verdict:It holds"), std::string::npos)
      << b.tester.all();
  EXPECT_NE(page_with_store_time("900ms").find("verdict:No. "), std::string::npos)
      << b.tester.all();
  EXPECT_NE(b.tester.all().find("100 % busy"), std::string::npos) << b.tester.all();
}

TEST(Canvas, ASettingThatIsChangedReachesTheLiveRun) {
  Playing playing("cache-stampede");
  Building b;
  playing.run_to(500ms);
  b.playing = &playing;
  b.canvas.edit_running_system(playing.view(), core::kNobody, b.labs);
  b.tester.frame(2);
  b.tester.click("box:store");
  if (!b.tester.sees("switch:drop late")) b.tester.click("fold:All settings");
  b.tester.click("switch:drop late");
  b.tester.frame(2);
  for (const IssueCommand& give : wanted<IssueCommand>(b.commands)) playing.want(give);
  playing.rest();
  playing.run_to(600ms);
  EXPECT_EQ(find_setting_override(current_system(playing.view()).groups[0].settings, "drop_late"),
            nullptr)
      << "back to the default, which is on";
  EXPECT_NE(find_setting_override(playing.view().lab.system.groups[0].settings, "drop_late"),
            nullptr);
}

TEST(Canvas, AChangedSystemTakesOverTheRunWithItsCommandsAtTheirTimes) {
  Playing playing("cache-stampede");
  Building b;
  playing.run_to(300ms);
  playing.want(IssueCommand{"set users.rate=50"});
  playing.rest();
  playing.run_to(600ms);
  const std::size_t nodes = playing.view().run.header().nodes.size();
  b.playing = &playing;
  b.canvas.edit_running_system(playing.view(), core::kNobody, b.labs);
  const std::size_t added = copy_group(b.canvas.draft, 2);
  const std::string name = b.canvas.draft.system.groups[added].name;
  b.tester.frame(2);
  save_picture(b.stage, "canvas-apply");
  b.tester.click("button:Apply");
  playing.want(wanted<ReplaceSystem>(b.commands).at(0));
  playing.rest();
  const RunView view = playing.view();
  EXPECT_EQ(view.run.header().nodes.size(), nodes + 1);
  EXPECT_EQ(view.run.header().nodes.back().group, name);
  EXPECT_EQ(view.at, core::kStart + 600ms);
  EXPECT_EQ(session::to_script(session::commands_of(view.run)), "at 300ms set users.rate=50\n");
  EXPECT_EQ(*find_setting_override(view.lab.system.groups[2].settings, "rate"), "200")
      << "until the command changes it";
  EXPECT_EQ(*find_setting_override(current_system(view).groups[2].settings, "rate"), "50");
}

TEST(Canvas, ATemplateStartsANewRunInsteadOfChangingTheOldOne) {
  Playing playing("cache-stampede");
  Building b;
  playing.run_to(300ms);
  b.playing = &playing;
  b.canvas.edit_running_system(playing.view(), core::kNobody, b.labs);
  b.tester.frame(2);
  b.tester.click("fold:templates");
  b.tester.click("template:Raft cluster");
  EXPECT_EQ(b.tester.all().find("Measured: "), std::string::npos);
  b.tester.click("button:Run");
  EXPECT_EQ(wanted<OpenLab>(b.commands).size(), 1u);
}

TEST(Canvas, AnUnwritableFileIsReportedAndNothingIsOpened) {
  Building b;
  b.canvas.save = [](const std::string&, const SavedLab&) -> std::string {
    throw std::runtime_error("the disk is full");
  };
  b.canvas.kept = DraftStore("/proc/none");
  b.tester.click("button:Save as lab");
  b.tester.click("button:Run");
  ASSERT_EQ(wanted<ShowToast>(b.commands).size(), 2u);
  EXPECT_NE(wanted<ShowToast>(b.commands)[0].text.find("the disk is full"), std::string::npos);
  EXPECT_TRUE(wanted<OpenLab>(b.commands).empty());
}

TEST(Canvas, NothingIsClippedAtAnySizeAndScale) {
  const std::tuple<int, int, float> sizes[] = {
      {1600, 1000, 1.0f}, {1280, 800, 1.0f}, {1600, 1000, 2.0f}, {2560, 1440, 2.0f}};
  for (const auto& [width, height, scale] : sizes) {
    Building b(width, height, scale);
    const std::string name =
        std::to_string(width) + "x" + std::to_string(height) + " at " + std::to_string(scale);
    EXPECT_EQ(b.tester.clipped(), "") << name;
    b.tester.click("box:shop");
    EXPECT_EQ(b.tester.clipped(), "") << name;
  }
}

}  // namespace
}  // namespace window
