// What the window shows of TLS, tokens, the attacker, releases and logs.
#include "app/window/panels/inspector/inspector.h"
#include "app/window/panels/subject/subject_panel.h"
#include "app/window/panels/topology/topology.h"
#include "labs/analysis/subject/scene.h"
#include "labs/analysis/subject/telemetry.h"
#include "tests/app/window/playing.h"
#include "tests/app/window/tester.h"

namespace window {
namespace {

struct Operating : Playing {
  using Playing::Playing;
  void command(const std::string& line) {
    want(IssueCommand{line});
    rest();
    run_to(view().at - core::kStart + 1s);
    tester.frame(2);
  }
  std::function<void()> draw;
  ActionQueue actions;
  HeadlessUi stage{900, 900};
  Tester tester{stage, [this] { draw_in_place(draw); }};
};

TEST(Production, PadlocksAppearWhenTlsIsTurnedOn) {
  Operating run("certificate-expired");
  Topology topology;
  run.draw = [&] { topology.draw(run.view(), run.selection, run.actions); };
  run.command("set authority.tls=off");
  EXPECT_FALSE(run.tester.sees("padlock:1-3"));
  run.command("set authority.tls=server");
  EXPECT_TRUE(run.tester.sees("padlock:1-3")) << run.tester.all();
  EXPECT_TRUE(run.tester.sees("text:covers users, web"));
}

TEST(Production, AForgedTokenIsShownBesideTheRealOne) {
  Operating run("alg-none");
  SubjectPanel panel;
  run.draw = [&] {
    panel.show({{.what = "tokens users", .words = "Tokens"}}, run.view());
    panel.draw(run.view(), run.selection);
  };
  run.run_to(1s);
  run.command("steal users-1 alg-none");
  for (const std::string tile : {"alg:RS256", "alg:none", "sub:mallory", "signature:empty"})
    EXPECT_TRUE(run.tester.sees("tile:" + tile)) << run.tester.all();
}

TEST(Production, TheAttackerStaysHiddenUntilAnAttackBegins) {
  Operating run("alg-none");
  SubjectPanel panel;
  run.draw = [&] {
    panel.show({}, run.view());
    panel.draw(run.view(), run.selection);
  };
  run.command("steal users-1 token");
  run.tester.click("button:Hide");
  run.command("steal users-1 off");
  EXPECT_FALSE(run.tester.sees("board:The attacker"));
  run.command("steal users-1 token");
  EXPECT_TRUE(run.tester.sees("board:The attacker"));
}

TEST(Production, TheAttackersAttemptsAreListedNewestFirst) {
  Operating run("stolen-token");
  run.draw = [] {};
  run.command("steal users-1 token");
  const std::vector<std::string> no_keys;
  for (core::Duration at = 2s; at < 9s; at += 500ms) {
    run.run_to(at);
    const RunView view = run.view();
    subject::Scene scene{view.run, view.moment, core::kStart, no_keys};
    for (const record::NodeInfo& node : view.run.header().nodes)
      scene.nodes.emplace_back().row.node = node.id;
    const subject::Board board = subject::attacker_builder()(scene);
    ASSERT_EQ(board.rows.size(), 3u);
    EXPECT_TRUE(std::ranges::is_sorted(board.rows, std::greater{}, &subject::Row::note));
  }
}

TEST(Production, ABudgetThatBurnsIsNotRoundedUpToAll) {
  const core::Picture picture{.objectives = {{.good = 0.9, .budget_left = 0.999}}};
  EXPECT_EQ(subject::objectives_board(picture).rows.at(0).tiles.back().text, ">99 %");
}

TEST(Production, AVersionIsDescribedAndReleasedInTheMenu) {
  Operating run("the-canary-that-lied");
  Topology topology;
  run.draw = [&] { topology.draw(run.view(), run.selection, run.actions); };
  run.command("set orders.release.strategy=rolling");
  run.tester.click("node:orders-2", 1);
  for (const char* item : {"menu:Release a new version", "value:errors"}) {
    run.tester.click(item);
    run.tester.frame(3);
  }
  run.tester.key({kCtrl, kA});
  run.tester.type("40");
  run.tester.key({kEnter});
  run.tester.frame(3);
  run.tester.click("choice:canary");
  run.tester.click("menu:Release version 2");
  std::vector<std::string> commands;
  for (const IssueCommand& given : taken<IssueCommand>(run.actions))
    commands.push_back(given.command);
  EXPECT_EQ(commands, (std::vector<std::string>{"set orders.versions.2.errors=0.4",
                                                "set orders.release.strategy=canary",
                                                "set orders.version=2"}));
}

TEST(Production, TheInspectorSaysWhyACanaryWasRolledBack) {
  Operating run("the-canary-that-lied");
  Inspector inspector;
  run.draw = [&] { inspector.draw(run.view(), run.selection, run.actions); };
  run.command("set orders.version=2");
  run.run_to(10s);
  for (const record::NodeInfo& node : run.view().run.header().nodes) {
    run.selection.node = node.id;
    run.tester.frame(2);
    EXPECT_EQ(run.tester.sees("picture:canary v2 is rolled back: its latency is higher"),
              node.group == "orders")
        << node.name;
    EXPECT_EQ(run.tester.sees("row:error rate"), node.name == "orders-1") << node.name;
  }
}

TEST(Production, TheInspectorSearchesACollectorsLogs) {
  Operating run("find-it-in-the-logs");
  Inspector inspector;
  run.draw = [&] { inspector.draw(run.view(), run.selection, run.actions); };
  run.run_to(2s);
  for (const record::NodeInfo& node : run.view().run.header().nodes)
    if (node.group == "monitoring") run.selection.node = node.id;
  run.tester.frame(2);
  const auto search = [&](const std::string& query) {
    run.tester.click("field:search logs");
    run.tester.key({kCtrl, kA});
    run.tester.type(query);
    run.tester.key({kEnter});
    return taken<IssueCommand>(run.actions);
  };
  EXPECT_TRUE(search("color=red").empty());
  const auto commands = search("node=payment-1 latency<1s");
  ASSERT_EQ(commands.size(), 1u);
  run.command(commands[0].command);
  EXPECT_GE(std::ranges::count(run.stage.probes(), "row:payment-1", &TestProbe::name), 10);
}

}  // namespace
}  // namespace window
