// Nodes that serve requests: the stage shows a newcomer what is wrong, and where.
#include "app/window/panels/topology/detours.h"
#include "app/window/panels/topology/topology.h"
#include "labs/engine/catalog/templates.h"
#include "labs/guide/system_toml.h"
#include "tests/app/window/panels/scene.h"
#include "tests/app/window/playing.h"
#include "tests/app/window/tester.h"

namespace window {
namespace {

struct TopologyCards : testing::Test {
  Playing playing{"cascade-and-recovery"};
  HeadlessUi stage{960, 680};
  Topology panel;
  Selection selection;
  ActionQueue commands;
  Tester tester{stage, [this] { panel.draw(playing.view(), selection, commands); }};

  void after(std::initializer_list<const char*> given, core::Duration end) {
    playing.run_to(2s);
    for (const char* command : given) playing.want(IssueCommand{command});
    playing.run_to(end);
    tester.frame(2);
  }
  const DrawnNode& node(const std::string& name) const {
    for (const auto& item : panel.drawing().nodes)
      if (item.name.starts_with(name)) return item;
    throw std::out_of_range(name);
  }
  const DrawnFlow& flow(const std::string& from, const std::string& to) const {
    const auto nodes = playing.view().run.header().nodes;
    const auto id = [&](const std::string& name) {
      return std::find_if(nodes.begin(), nodes.end(),
                          [&](const auto& info) { return info.name == name; })
          ->id;
    };
    for (const auto& item : panel.drawing().flows)
      if (item.both && item.from == id(from) && item.to == id(to)) return item;
    throw std::out_of_range(from + " > " + to);
  }
};

// Returns whether any line has a corner.
bool expect_no_line_through_a_card(Playing& playing, const std::string& name) {
  playing.run_to(1s);
  bool has_detour = false;
  for (const auto& [width, height] : {std::pair{1400, 800}, std::pair{760, 480}}) {
    HeadlessUi stage{width, height};
    Topology panel;
    Selection selection;
    ActionQueue commands;
    Tester(stage, [&] { panel.draw(playing.view(), selection, commands); }).frame(2);
    const Drawing& drawing = panel.drawing();
    std::vector<Route> lines(drawing.links.begin(), drawing.links.end());
    lines.insert(lines.end(), drawing.flows.begin(), drawing.flows.end());
    std::set<std::string> crossed;
    for (const Route& line : lines) {
      has_detour = has_detour || !line.corners.empty();
      for (const DrawnNode& card : drawing.nodes)
        line.for_each_leg([&](Point a, Point b) {
          // The two directions run side by side, so one may graze the corner that both go around.
          if (card.card &&
              enters_box(a, b, grown({card.at - card.half, card.at + card.half}, -4.5f)))
            crossed.insert(card.name);
        });
    }
    EXPECT_EQ(crossed, std::set<std::string>{}) << name << " at a width of " << width;
  }
  return has_detour;
}

TEST(TopologyLines, RunThroughNoCardOfAnyTemplate) {
  for (const catalog::Template& item : catalog::templates()) {
    Playing playing{std::string(item.name)};
    expect_no_line_through_a_card(playing, std::string(item.name));
  }
}

TEST(TopologyOverview, NoLineRunsThroughACard) {
  // The line from `a` to `db` passes three columns.
  session::SessionConfig config;
  config.lab = catalog::load_lab("shop");
  config.lab.system = guide::parse_system_toml(R"(group = [
      {kind = "users", to = ["a"]},
      {name = "a", kind = "service", to = ["b", "db"]},
      {name = "b", kind = "service", to = ["c"]},
      {name = "c", kind = "service", to = ["d"]},
      {name = "d", kind = "service", to = ["db"]},
      {name = "db", kind = "raft", count = 3}])",
                                               catalog::kind_resolver());
  Playing playing(std::make_unique<session::Session>(config));
  EXPECT_TRUE(expect_no_line_through_a_card(playing, "the chain"));
}

TEST_F(TopologyCards, NothingIsRedInAHealthySystem) {
  after({}, 4s);
  for (const auto& item : panel.drawing().nodes) {
    EXPECT_TRUE(item.card) << item.name;
    EXPECT_EQ(item.trouble, "") << item.name;
  }
  EXPECT_TRUE(panel.drawing().switches.empty());
  EXPECT_GT(flow("U1", "P1").rate, 50);
  EXPECT_EQ(flow("U1", "P1").lost, 0);
  ASSERT_TRUE(node("S1").workers);
  EXPECT_EQ(node("S1").workers->count, 16u);
}

TEST_F(TopologyCards, AnOverloadAndItsEffectsAreVisible) {
  after({"set users.rate=300", "crash C1"}, 7s);
  EXPECT_NE(node("U1").trouble.find("/s fail"), std::string::npos) << node("U1").trouble;
  EXPECT_NE(node("S1").trouble.find("cache timeouts"), std::string::npos) << node("S1").trouble;
  EXPECT_EQ(node("C1").look, DrawnNode::Appearance::down);
  EXPECT_GT(flow("S1", "C1").lost, 0.9 * flow("S1", "C1").rate) << "nobody answers";
  EXPECT_GT(flow("U1", "P1").again, 0);
  ASSERT_FALSE(panel.drawing().switches.empty());
  EXPECT_TRUE(tester.sees("legend:requests"));
  EXPECT_TRUE(tester.sees("legend:failed"));
}

struct CardsOfAGroup : testing::TestWithParam<int> {};
INSTANTIATE_TEST_SUITE_P(Sizes, CardsOfAGroup, testing::Values(2, 6, 20));

TEST_P(CardsOfAGroup, CardsDoNotOverlap) {
  Playing playing(
      lab_session("cascade-and-recovery", {"services.count=" + std::to_string(GetParam())}));
  playing.run_to(1s);
  HeadlessUi stage(700, 420);
  Topology panel;
  Selection selection;
  ActionQueue commands;
  Tester(stage, [&] { panel.draw(playing.view(), selection, commands); }).frame(2);
  const auto& nodes = panel.drawing().nodes;
  for (std::size_t i = 0; i < nodes.size(); ++i)
    for (std::size_t j = i + 1; j < nodes.size(); ++j)
      EXPECT_FALSE(overlap({nodes[i].at - nodes[i].half, nodes[i].at + nodes[i].half},
                           {nodes[j].at - nodes[j].half, nodes[j].at + nodes[j].half}))
          << nodes[i].name << " and " << nodes[j].name;
}

}  // namespace
}  // namespace window
