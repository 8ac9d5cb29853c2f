// Every lab is walked from its first page to its summary, and then through its challenges; every
// incident with each of its causes.
#include "app/window/shell/keys.h"
#include "labs/engine/catalog/labs.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"
#include "tests/app/walk/visitor.h"

namespace window {
namespace {

// No other button may take the place of the one that was clicked.
void click_and_check_the_spot(Visitor& visitor, const std::string& name) {
  visitor.click(name);
  for (const TestProbe& probe : visitor.probes()) {
    if (!probe.name.starts_with("button:") || probe.name == name) continue;
    const bool is_in_task = &probe > &visitor.probes()[visitor.find("guide text")];
    EXPECT_FALSE(is_in_task && ImRect(probe.least, probe.greatest).Contains(ImGui::GetMousePos()))
        << name << " became " << probe.name;
  }
}

// Clicks the commands in the text. If they are not all there, or need timing, it asks for help.
void act(Visitor& visitor, const guide::LabStep& step) {
  const auto chip = [](const world::ScriptLine& line) {
    return "command:" + world::command_text(line.command);
  };
  const auto is_clickable = [&](const world::ScriptLine& line) {
    return line.wait == core::Duration{} && visitor.sees(chip(line));
  };
  if (!std::ranges::all_of(step.commands, is_clickable))
    return visitor.click("button:Do it for me");
  for (const world::ScriptLine& line : step.commands) visitor.scroll_and_click(chip(line));
}

void walk_steps(Visitor& visitor, const guide::Lab& lab) {
  visitor.want(SetSpeed{20});
  if (visitor.sees("button:Start")) visitor.click("button:Start");
  for (const guide::LabStep& step : lab.steps) {
    SCOPED_TRACE(step.title);
    for (const guide::Question& ask : step.asks) {
      visitor.click("radio:" + ask.choices.front().text);
      click_and_check_the_spot(visitor, "button:Lock it in");
    }
    if (visitor.sees("moment:Predict")) visitor.fail("cannot answer in " + step.title);
    act(visitor, step);
    const std::string next = &step == &lab.steps.back() ? "button:Finish" : "button:Next step";
    visitor.watch_for(next);
    EXPECT_EQ(visitor.view().status.guide.detour, "");
    visitor.click(next);
  }
  EXPECT_TRUE(visitor.sees("button:All labs"));
}

// Each of these returns false if the command is not for one node or one group.
bool open_node_menu(Visitor& visitor, const world::NodeSelector& who, const std::string& tab) {
  if (who.size() != 1 || !visitor.sees("node:" + who[0])) return false;
  visitor.click("node:" + who[0], 1);
  visitor.click("choice:" + tab);
  return true;
}

bool use_control(Visitor& visitor, const world::LifecycleCommand& command) {
  if (command.wipe || !open_node_menu(visitor, command.who, "Life")) return false;
  visitor.click("menu:" + strings::capitalize(std::string(core::name_of(command.what))));
  return true;
}

bool use_control(Visitor& visitor, const world::NodeCommand& command) {
  if (!open_node_menu(visitor, command.who, "Send a command")) return false;
  visitor.click("field:request");
  visitor.type(command.words);
  visitor.click("button:Send");
  return true;
}

bool use_control(Visitor&, const auto&) { return false; }

// ChallengeByControls proves that a control exists for each of those that are typed here.
void give(Visitor& visitor, const world::Command& command) {
  if (std::holds_alternative<world::MarkCommand>(command)) return;  // It only lets time pass.
  const std::size_t before = visitor.view().status.own_commands;
  if (!std::visit([&](const auto& any) { return use_control(visitor, any); }, command)) {
    visitor.click("button:Find");
    visitor.type(world::command_text(command));
    visitor.press({kEnter});
  }
  visitor.press({kEscape});
  if (visitor.view().status.own_commands == before)
    visitor.fail("could not give " + world::command_text(command));
}

void walk_challenge(Visitor& visitor, const guide::Challenge& challenge) {
  visitor.want(StopAtViolation{false});
  visitor.click("button:Start");
  core::Duration time{};
  for (const world::ScriptLine& line : challenge.solution) {
    visitor.run_to(time += line.wait);
    if (!visitor.sees("challenge:won")) give(visitor, line.command);
  }
  if (!challenge.bugs.empty()) {
    visitor.click("radio:" +
                  challenge.bugs[guide::bug_for_seed(challenge, visitor.view().seed)].text);
    visitor.click("button:This is the bug");
  }
  if (!visitor.sees("challenge:won")) visitor.run_to(challenge.time);
  EXPECT_TRUE(visitor.sees("challenge:won")) << challenge.title;
}

void walk_incident(Visitor& visitor, const guide::Challenge& incident) {
  std::set<std::string> causes;
  for (std::size_t i = 0; i < incident.bugs.size(); ++i) {
    click_and_check_the_spot(visitor, i == 0 ? "button:Take the page" : "button:Take another page");
    const std::uint64_t seed = visitor.view().seed;
    const guide::Bug& cause = incident.bugs[guide::bug_for_seed(incident, seed)];
    causes.insert(cause.text);
    visitor.run_to(guide::solution_of(incident, seed).front().wait);
    for (const std::string& leak :
         std::vector<std::string>{"cause:", "chip:", "cut:", "wrong:", cause.text})
      EXPECT_FALSE(visitor.sees_part(leak)) << leak;
    for (const guide::IncidentAction& action : incident.actions)
      EXPECT_FALSE(visitor.probes()[visitor.find("button:" + action.label)].clipped)
          << action.label;
    click_and_check_the_spot(visitor, "button:" + cause.remedy);
    visitor.run_to(incident.time);
    EXPECT_TRUE(visitor.sees("challenge:won") && visitor.sees("cause:" + cause.text)) << cause.text;
  }
  EXPECT_EQ(causes.size(), incident.bugs.size());
}

struct MouseWalk : testing::TestWithParam<std::string> {};

TEST_P(MouseWalk, ReachesTheEnd) {
  const guide::Lab lab = catalog::load_lab(GetParam());
  // Each challenge is reached from the lab's summary.
  for (std::size_t i = 0; i < std::max<std::size_t>(lab.challenges.size(), 1); ++i) {
    Visitor visitor(lab.name);
    if (lab.is_incident()) return walk_incident(visitor, lab.challenges[i]);
    walk_steps(visitor, lab);
    if (lab.challenges.empty()) return;
    visitor.scroll_and_click([&] {
      std::size_t found = visitor.find("button:Try it");
      for (std::size_t n = 0; n < i; ++n) found = visitor.find("button:Try it", found + 1);
      return found;
    });
    walk_challenge(visitor, lab.challenges[i]);
  }
}

std::vector<std::string> course_names() {
  std::vector<std::string> names;
  for (const auto& file : catalog::lab_files()) names.emplace_back(file.name);
  return names;
}

INSTANTIATE_TEST_SUITE_P(, MouseWalk, testing::ValuesIn(course_names()),
                         [](const auto& lab) { return strings::replace_all(lab.param, "-", "_"); });

}  // namespace
}  // namespace window
