#include "tests/labs/scenarios/scenario.h"

#include <sstream>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/wiring.h"
#include "labs/guide/condition.h"
#include "labs/guide/system_toml.h"

namespace {

// A part in single quotes may contain spaces.
std::vector<std::string> split_group(const std::string& line) {
  std::vector<std::string> words(1);
  bool is_quoted = false;
  for (const char c : line) {
    if (c == '\'') is_quoted = !is_quoted;
    else if (c != ' ' || is_quoted) words.back() += c;
    else words.emplace_back();
  }
  std::erase(words, "");
  return words;
}

world::System system_of(std::initializer_list<std::string> groups) {
  world::System system;
  std::vector<std::string> settings{"link.delay=1ms"};
  for (const std::string& line : groups) {
    const auto words = split_group(line);
    system.groups.push_back({words[0], catalog::find_kind(words[1]), std::stoul(words[2]), {}, {}});
    for (std::size_t i = 3; i < words.size(); ++i) {
      if (words[i][0] == '>') system.groups.back().to.push_back(words[i].substr(1));
      else settings.push_back(words[0] + "." + words[i]);
    }
  }
  world::connect_groups(system);
  guide::apply_settings(system, settings);
  EXPECT_EQ(world::find_wiring_error(system, catalog::kinds()).message, "");
  return system;
}

}  // namespace

template <class World>
ScenarioIn<World>::ScenarioIn(std::initializer_list<std::string> groups, std::uint64_t seed)
    : world(system_of(groups), seed), facts(world.nodes()) {
  world.add_listener(&facts);
  world.run_for({});
}

template <class World>
ScenarioIn<World>& ScenarioIn<World>::run(std::string script) {
  std::replace(script.begin(), script.end(), ';', '\n');
  facts.begin_step();
  for (const world::ScriptLine& line : world::parse_script(script + "\nmark done")) {
    world.run_for(line.wait);
    world.apply(line.command);
  }
  return *this;
}

template <class World>
testing::AssertionResult ScenarioIn<World>::shows(const std::string& conditions) const {
  std::istringstream all(conditions);
  std::string unmet;
  for (std::string item; std::getline(all >> std::ws, item, ';');)
    if (const guide::ConditionState state =
            guide::evaluate(guide::parse_condition_line(item, 1), facts);
        !state.holds)
      unmet += item + " (now " + state.now + ") ";
  return unmet.empty() ? testing::AssertionSuccess()
                       : testing::AssertionFailure() << unmet << facts.violation();
}

template <class World>
testing::AssertionResult ScenarioIn<World>::reaches(const std::string& conditions) {
  const core::Time limit = world.now() + std::chrono::seconds(30);
  while (!shows(conditions) && world.now() < limit) world.run_for(std::chrono::milliseconds(50));
  return shows(conditions);
}

template <class World>
double ScenarioIn<World>::value(const std::string& term) const {
  return guide::evaluate_operand(guide::parse_condition_line(term + " == 0", 1).left, facts)
      .value();
}

template <class World>
core::Picture ScenarioIn<World>::picture(const std::string& node) const {
  const core::NodeId id = facts.find(node)->id;
  core::Bytes insides;
  world.node(id)->insides("", insides);
  return world.kind(id).picture(insides, true);
}

template class ScenarioIn<world::SimulatedWorld>;
template class ScenarioIn<world::LoopbackWorld>;
