// A lab from its first question to its summary, with a real mouse on a real 1280x800 window. The
// test clicks only what is visible, and never scrolls. The system tier walks three labs, and the
// long one all of them.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "labs/engine/catalog/labs.h"
#include "tests/support/trials.h"
#include "tests/system/screen/screen.h"

namespace window {
namespace {

class Walker {
 public:
  explicit Walker(const std::string& lab) : screen_({"open", lab}, with_small_window(home_)) {}

  void read_intro(const guide::Lab& lab) {
    if (!lab.steps[0].asks.empty()) click("button:Start");
  }
  void predict(const guide::LabStep& step) {
    for (const auto& ask : step.asks) {
      click("radio:" + ask.choices.front().text);
      click("button:Lock it in");
    }
    wait([](const Seen& s) { return !s.has("moment:Predict"); });
  }
  // At full speed the run pauses by itself after each step.
  void choose_full_speed() {
    click("button:Pause");
    if (!screen_.wait_for("button:Play")) return;
    const auto slider = screen_.seen().boxes.at("slider:speed");
    screen_.click(slider.right - 1, slider.y());
  }
  // Clicks the commands in the text. If they are not all there, or need timing, it asks for help.
  void act(const guide::LabStep& step) {
    if (step.commands.empty() || !wait([](const Seen& s) { return s.has("moment:Act"); })) return;
    const auto chip = [](const world::ScriptLine& line) {
      return "command:" + world::command_text(line.command);
    };
    const Seen seen = settled();
    const auto clickable = [&](const world::ScriptLine& line) {
      return line.wait == core::Duration{} && seen.has(chip(line)) &&
             seen.boxes.at(chip(line)).y() < seen.boxes.at("task").top;
    };
    if (!std::all_of(step.commands.begin(), step.commands.end(), clickable))
      return click("button:Do it for me");
    for (const auto& line : step.commands) click(chip(line));
  }
  // A broken promise pauses the run, too.
  void watch() {
    wait([&](const Seen& s) {
      const bool done = s.number("step_done") == 1, paused = s.number("playing") == 0;
      if (done != paused) {
        // "Do it for me" resumes the run by itself, a frame later.
        const Seen later = settled();
        if (later.number("step_done") == s.number("step_done"))
          press(later, done ? "button:Pause" : "button:Play");
      }
      return done && paused;
    });
  }
  void go_on(std::size_t next, bool last) {
    click(last ? "button:Finish" : "button:Next step");
    wait([&](const Seen& s) { return s.number("step") == static_cast<double>(next); });
  }
  bool resolves_incident(const guide::Challenge& incident, std::uint64_t seed) {
    click("button:Take the page");
    wait([&](const Seen& s) {
      return std::ranges::any_of(incident.alerts,
                                 [&](const auto& alert) { return s.has("alert:" + alert.goal); });
    });
    click("button:" + incident.bugs[guide::bug_for_seed(incident, seed)].remedy);
    choose_full_speed();
    click("button:Play");
    return screen_.wait_for("challenge:won");
  }
  bool sees_the_summary() { return screen_.wait_for("button:All labs"); }

 private:
  static constexpr int kWidth = 1280, kHeight = 800;

  static std::string with_small_window(const program::Folder& home) {
    std::filesystem::create_directories(home / "config/faultline");
    std::ofstream(home / "config/faultline/preferences.json")
        << "{\"width\": " << kWidth << ", \"height\": " << kHeight << "}";
    return home.path();
  }
  bool wait(const std::function<bool(const Seen&)>& is_so) {
    return !testing::Test::HasFailure() && screen_.wait(is_so);
  }
  // Each move of the mouse takes a frame.
  Seen settled() {
    for (const int x : {10, 11, 12, 13}) screen_.move(x, 10);
    return screen_.seen();
  }
  void click(const std::string& name) {
    if (wait([&](const Seen& s) { return s.has(name) && s.number("height") == kHeight; }))
      screen_.click(name);
    else ADD_FAILURE() << "could not click " << name;
  }
  // The top bar's button may toggle at any moment, so do not wait for it.
  void press(const Seen& seen, const std::string& name) {
    if (seen.has(name)) screen_.click(seen.boxes.at(name).x(), seen.boxes.at(name).y());
  }

  program::Folder home_;
  Screen screen_;
};

struct LabWalk : testing::TestWithParam<std::string> {};

TEST_P(LabWalk, TheMouseAloneReachesTheEnd) {
  if (!Screen::available()) GTEST_SKIP() << "no Xvfb or xdotool here";
  const guide::Lab lab = catalog::load_lab(GetParam());
  Walker walker(lab.name);
  if (lab.is_incident()) {
    EXPECT_TRUE(walker.resolves_incident(lab.challenges[0], lab.seed));
    return;
  }
  walker.read_intro(lab);
  for (std::size_t i = 0; i < lab.steps.size(); ++i) {
    walker.predict(lab.steps[i]);
    if (i == 0) walker.choose_full_speed();
    walker.act(lab.steps[i]);
    walker.watch();
    walker.go_on(i + 1, i + 1 == lab.steps.size());
    ASSERT_FALSE(HasFailure()) << "stuck in step " << i + 1 << ": " << lab.steps[i].title;
  }
  EXPECT_TRUE(walker.sees_the_summary());
}

std::vector<std::string> labs_to_walk() {
  if (!long_run()) return {"first-retry", "the-herd", "four-nodes-or-five"};
  std::vector<std::string> all;
  for (const auto& file : catalog::lab_files()) all.emplace_back(file.name);
  return all;
}
INSTANTIATE_TEST_SUITE_P(Labs, LabWalk, testing::ValuesIn(labs_to_walk()), [](const auto& lab) {
  std::string name = lab.param;
  std::replace(name.begin(), name.end(), '-', '_');
  return name;
});

}  // namespace
}  // namespace window
