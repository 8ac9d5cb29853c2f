// Every lab is walked from its first page to its summary, and then through its challenges; every
// incident with each of its causes.
#include "labs/engine/catalog/labs.h"
#include "labs/text/strings.h"
#include "tests/app/walk/hands.h"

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

// No hand can give a command at a set fraction of a second after another.
bool needs_split_second_timing(const std::vector<world::ScriptLine>& script) {
  return std::ranges::any_of(script, [&](const world::ScriptLine& line) {
    return &line != &script.front() && !std::holds_alternative<world::MarkCommand>(line.command) &&
           line.wait > core::Duration{} && line.wait < std::chrono::seconds(1);
  });
}

// The place in the text that gives this command when clicked; empty if there is none.
std::string chip_for(Visitor& visitor, const world::Command& command) {
  const std::string prefix = "command:";
  for (const TestProbe& probe : visitor.probes())
    if (probe.name.starts_with(prefix) &&
        world::parse_command(probe.name.substr(prefix.size())) == command)
      return probe.name;
  return "";
}

// Clicks the commands that are in the text, and uses controls and menus for the others.
void act(Visitor& visitor, const guide::LabStep& step) {
  if (needs_split_second_timing(step.commands)) return visitor.click("button:Do it for me");
  for (const world::ScriptLine& line : step.commands) {
    const core::Time due = visitor.view().status.now + line.wait;
    // The run pauses by itself when the goals are met, and at a violation.
    for (int i = 0; i < 3 && visitor.view().status.now < due; ++i)
      visitor.run_to(due - core::kStart);
    const std::string chip = chip_for(visitor, line.command);
    if (!chip.empty()) visitor.scroll_and_click(chip);
    else give_by_hand(visitor, line.command);
  }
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

void walk_challenge(Visitor& visitor, const guide::Challenge& challenge) {
  visitor.want(StopAtViolation{false});
  visitor.click("button:Start");
  core::Duration time{};
  for (const world::ScriptLine& line : challenge.solution) {
    visitor.run_to(time += line.wait);
    if (!visitor.sees("challenge:won")) give_by_hand(visitor, line.command);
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
