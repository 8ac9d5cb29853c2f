// The workbench as a whole: what is visible in a small window, what the stage shows, and what its
// fault menu does.
#include "app/window/shell/workbench.h"

#include <gtest/gtest.h>

#include "app/window/panels/topology/overload.h"
#include "app/window/platform/headless_shell.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/outcome/account.h"
#include "labs/engine/world/simulated.h"
#include "labs/text/strings.h"
#include "tests/app/window/pictures.h"
#include "tests/app/window/playing.h"

namespace window {
namespace {

struct OpenWorkbench {
  OpenWorkbench(int width, int height, float scale = 1) : screen(setup(width, height, scale)) {
    screen.shell().preferences.all_panels = true;
    screen.draw_until_idle();
  }
  static HeadlessShell::Setup setup(int width, int height, float scale) {
    HeadlessShell::Setup s;
    s.width = width;
    s.height = height;
    s.scale = scale;
    s.outside.program = "faultline test";
    return s;
  }
  void open(const std::string& lab, core::Duration until) {
    auto session = lab_session(lab);
    session->run_until(core::kStart + until);
    while (session->status().working || session->status().now < core::kStart + until)
      std::this_thread::sleep_for(1ms);
    screen.shell().open(std::move(session));
    screen.draw_until_idle();
  }
  const TestProbe* find(const std::string& prefix) {
    for (const TestProbe& probe : screen.stage().probes())
      if (probe.name.starts_with(prefix)) return &probe;
    return nullptr;
  }
  void click(const std::string& prefix, int button = 0) {
    const TestProbe* const at = find(prefix);
    ASSERT_NE(at, nullptr) << prefix;
    InputQueue& input = screen.stage().input;
    input.move((at->least.x + at->greatest.x) / 2, (at->least.y + at->greatest.y) / 2);
    input.button(button, true);
    input.button(button, false);
    screen.draw_until_idle();
  }
  HeadlessShell screen;
};

TEST(Workbench, InASmallWindowStagePlotsAndTaskAreAllVisible) {
  OpenWorkbench shown(1280, 800);
  shown.open("raft-losing-the-leader", 2s);
  // Even after the user has dragged the columns across the whole window.
  for (const float column : {0.2f, 0.6f}) {
    shown.screen.shell().preferences.left = shown.screen.shell().preferences.right = column;
    shown.screen.draw_until_idle();
    const TestProbe *const node = shown.find("node:S1"), *const plot = shown.find("area:"),
                           *const goal = shown.find("button:Next step");
    ASSERT_TRUE(node != nullptr && plot != nullptr && goal != nullptr) << column;
    EXPECT_GT(node->least.x, goal->greatest.x);
    EXPECT_LT(node->greatest.x, plot->least.x);
    EXPECT_GT(plot->greatest.x - plot->least.x, 120);
    EXPECT_LT(goal->greatest.y, 800);
    save_picture(shown.screen.stage(), column < 0.5f ? "workbench-1280" : "workbench-1280-dragged");
  }
}

TEST(Workbench, ARightClickLeavesThePlotsWhereTheyAre) {
  OpenWorkbench shown(1280, 800);
  shown.open("raft-losing-the-leader", 2s);
  shown.click("node:S2", 1);
  EXPECT_NE(shown.find("menu:Crash"), nullptr);
  EXPECT_NE(shown.find("plot:"), nullptr);
  shown.click("menu:Show in the inspector");
  EXPECT_EQ(shown.find("plot:"), nullptr) << "it was asked for";
  shown.click("button:Close details");
  EXPECT_NE(shown.find("plot:"), nullptr);
}

TEST(Workbench, HelpAndPreferencesAreInTheTopBar) {
  for (const int width : {1280, 1600}) {
    OpenWorkbench shown(width, 800);
    shown.click("button:Help");
    EXPECT_NE(shown.find("text:Keys"), nullptr);
    shown.screen.stage().input.key(kEscape, true);
    shown.screen.stage().input.key(kEscape, false);
    shown.screen.draw_until_idle();
    shown.click("button:Preferences");
    EXPECT_NE(shown.find("text:Size limit"), nullptr);
  }
}

std::string words_of(const RunView& view) {
  std::string all;
  for (const auto& group : build_legend(view))
    for (const auto& row : group.rows) all += row.words + "\n";
  return all;
}

TEST(StageLegend, SaysWhatThisRunCanShowAndNothingElse) {
  Playing raft("raft-elections"), storm("retry-storm");
  raft.run_to(1s);
  storm.run_to(1s);
  const std::string of_raft = words_of(raft.view()), of_storm = words_of(storm.view());
  for (const char* words :
       {"leader of a past term", "follower", "candidate", "log entry, committed", "timer"})
    EXPECT_NE(of_raft.find(words), std::string::npos) << words << " in\n" << of_raft;
  EXPECT_EQ(of_raft.find("workers"), std::string::npos);
  EXPECT_NE(of_storm.find("workers"), std::string::npos) << of_storm;
  EXPECT_EQ(of_storm.find("leader"), std::string::npos) << of_storm;
}

TEST(StageLegend, OpensOnTheStage) {
  OpenWorkbench shown(1280, 800);
  shown.open("raft-elections", 1s);
  shown.click("button:Legend");
  EXPECT_NE(shown.find("meaning:leader"), nullptr);
  save_picture(shown.screen.stage(), "workbench-legend");
}

// For the first node of a group, with the current settings.
OverloadCommand overload_of(Playing& playing, const std::string& node) {
  const RunView view = playing.view();
  SettingsTracker settings;
  const auto& now = settings.settings_at(view);
  for (const auto& info : view.run.header().nodes)
    if (info.name == node) return overload_command(view, {info.id}, now, settings.initial_values());
  return {};
}

double answered(const RunView& view, const std::string& metric, const std::string& node) {
  for (const auto& info : view.run.header().nodes)
    if (const auto* series = view.line.find(info.id, name_id(view.run, metric));
        info.name == node && series != nullptr) {
      double now = 0, before = 0;
      series->samples.value_at(view.at, now);
      series->samples.value_at(view.at - 1s, before);
      return now - before;
    }
  return -1;
}

TEST(Overload, FillsTheQueueOfANodeWithWorkersAndThenEnds) {
  Playing playing("retry-storm");
  playing.run_to(2s);
  const auto command = overload_of(playing, "servers-1");
  EXPECT_TRUE(command.give.starts_with("send users-1 surge ")) << command.give;
  EXPECT_EQ(command.relax, "");
  playing.want(IssueCommand{command.give});
  playing.run_to(7s);
  const auto* const queue =
      playing.view().line.find(1, name_id(playing.view().run, "request_queue_length"));
  double length = 0;
  ASSERT_NE(queue, nullptr);
  queue->samples.value_at(playing.view().at, length);
  EXPECT_GT(length, 200);
  EXPECT_EQ(overload_of(playing, "servers-1").relax, "send users-1 surge off");
  const double during = answered(playing.view(), "user_requests_total", "users-1");
  playing.want(IssueCommand{"send users-1 surge off"});
  playing.run_to(9s);
  EXPECT_LT(answered(playing.view(), "user_requests_total", "users-1"), during / 2);
  EXPECT_EQ(overload_of(playing, "servers-1").relax, "");
}

TEST(Overload, MultipliesTheRequestsOfANodeWithoutWorkers) {
  Playing playing("raft-elections");
  playing.run_to(2s);
  std::string leader;
  for (const auto& info : playing.view().run.header().nodes)
    if (playing.view().run.name(playing.view().moment.nodes[info.id - 1].spell.role) == "leader")
      leader = info.name;
  const double before = answered(playing.view(), "user_answers_total", "C1");
  const auto command = overload_of(playing, leader);
  playing.want(IssueCommand{command.give});
  playing.run_to(3200ms);
  EXPECT_GT(answered(playing.view(), "user_answers_total", "C1"), before * 5);
}

// Without a window, which would pause where a lab breaks a guarantee on purpose.
bool overloads(const guide::Lab& lab, const std::vector<std::string>& commands,
               const std::string& group) {
  world::SimulatedWorld world(lab.system, lab.seed);
  outcome::Account account(world.nodes());
  world.add_listener(&account);
  world.run_for(4s);
  for (const std::string& command : commands) try {
      if (!command.empty()) world.apply(command);
    } catch (const world::BadCommand&) {}  // A lab's command may need the waits before it.
  for (int second = 0; second < 10; ++second) {
    world.run_for(1s);
    for (const outcome::NodeLoad& node : account.between(world.now() - 1s, world.now()).nodes)
      if (node.group == group && node.is_overloaded()) return true;
  }
  return false;
}

// Each kind is tried in the first lab that has it on a real machine. An idle one then gets what the
// lab asks for in its first step.
TEST(Overload, FillsSomeResourceOfEveryKind) {
  std::set<std::string> untried;
  for (const world::Kind* kind : catalog::kinds())
    if (!kind->descriptor.generates_load()) untried.insert(kind->name);
  for (const catalog::LabFile& file : catalog::lab_files()) {
    const guide::Lab lab = catalog::load_lab(std::string(file.name));
    if (lab.steps.empty()) continue;  // An incident allows only its own actions.
    for (const world::Group& group : lab.system.groups) {
      if (lab.system.machine_of(group).cores == 0 || !untried.contains(group.kind->name)) continue;
      Playing playing(lab.name);
      playing.run_to(4s);
      auto loads = playing.view().line.recent_outcome(playing.view().at).nodes;
      std::erase_if(loads, [&](const outcome::NodeLoad& node) { return node.group != group.name; });
      const outcome::NodeLoad busiest = std::ranges::max(loads, {}, &outcome::NodeLoad::cpu_share);
      const OverloadCommand command = overload_of(playing, busiest.name);
      std::vector<std::string> commands{command.give, command.squeeze};
      if (busiest.cpu_share == 0)
        for (const world::ScriptLine& line : lab.steps.front().commands)
          commands.push_back(world::command_text(line.command));
      const bool is_overloaded = overloads(lab, commands, group.name);
      if (busiest.cpu_share == 0 && !is_overloaded) continue;  // This lab leaves it alone.
      EXPECT_TRUE(is_overloaded) << lab.name << ": " << command.give << "; " << command.squeeze;
      untried.erase(group.kind->name);
    }
  }
  EXPECT_EQ(untried, std::set<std::string>());
}

TEST(Overload, ReachesOnlyTheChosenShardInBothWorlds) {
  for (const bool loopback : {false, true}) {
    session::SessionConfig config;
    config.lab = catalog::load_lab("hot-shard");
    config.loopback = loopback;
    Playing playing(std::make_unique<session::Session>(std::move(config)));
    const auto requests_at = [&](const char* node) {
      return answered(playing.view(), "requests_total", node);
    };
    playing.want(Play{true});
    ASSERT_TRUE(playing.until([&] { return requests_at("S2") > 20; }));
    const std::string command = overload_of(playing, "S2").give;
    playing.want(IssueCommand{command});
    EXPECT_TRUE(playing.until([&] {
      return requests_at("S2") > 150 &&
             requests_at("S2") > 3 * std::max(requests_at("S1"), requests_at("S3"));
    })) << command;
  }
}

TEST(Overload, FromTheMenuOpensTheBreakerOnTheDashboardOfEverythingAtOnce) {
  OpenWorkbench shown(1280, 800);
  Shell& shell = shown.screen.shell();
  shell.preferences.all_panels = false;
  shown.open("everything-at-once", 6s);
  shown.click("tool:Overload");
  shown.click("shard:orders:range 2");
  shell.enqueue(Play{true});
  EXPECT_TRUE(
      eventually([&] { return answered(shell.player()->view(), "breaker_state", "api-1") == 2; },
                 [&] { shown.screen.frame(0.05); }));
  EXPECT_EQ(std::ranges::count_if(shown.screen.stage().probes(),
                                  [](const TestProbe& probe) {
                                    return probe.name.starts_with("area:") &&
                                           probe.greatest.y < 800;
                                  }),
            4);
  save_picture(shown.screen.stage(), "everything-at-once");
}

TEST(StageTooltips, AreSentences) {
  OpenWorkbench shown(1280, 800);
  shown.open("raft-elections", 2s);
  for (const char* thing : {"node:S1", "node:C1", "link:1-2"}) {
    const TestProbe at = *shown.find(thing);
    shown.screen.stage().input.move((at.least.x + at.greatest.x) / 2,
                                    (at.least.y + at.greatest.y) / 2);
    shown.screen.draw_until_idle();
    ASSERT_NE(shown.find("tooltip:"), nullptr) << thing;
    for (const std::string_view line : strings::split(shown.find("tooltip:")->name, '\n'))
      EXPECT_TRUE(line.ends_with('.') || line.starts_with("began ")) << line;
  }
}

TEST(Shards, EachHasALeaderOfItsOwn) {
  session::SessionConfig config;
  config.lab = guide::read_lab("shards",
                               "# Shards\n```system\n[[group]]\nname = \"servers\"\nkind = "
                               "\"raft\"\ncount = 3\nshards = 2\n```\n",
                               catalog::kind_resolver());
  Playing playing(std::make_unique<session::Session>(std::move(config)));
  playing.run_to(2s);
  playing.want(IssueCommand{"crash leader"});
  playing.run_to(4s);
  const RunView view = playing.view();
  TurningPoints points;
  points.catch_up(view.line);
  for (const TurningPoint& point : points.all()) EXPECT_FALSE(point.text.ends_with("both lead"));
  int leaders = 0;
  for (const RoleRow& row :
       role_rows(view.line, "servers", {{core::kStart, view.end}, 0, 1000}, view.end))
    leaders += row.bars.back().kind == RoleBar::Kind::leading ? 1 : 0;
  EXPECT_EQ(leaders, 2) << "neither is outdated by the other's term";
}

}  // namespace
}  // namespace window
