// Every letter that is drawn is legible: it has enough contrast with its background, and is large
// enough. This is checked on the rendered picture, panel by panel, not against a hand-kept list of
// colors.
#include <map>

#include "app/window/platform/headless_shell.h"
#include "tests/app/window/letters.h"
#include "tests/app/window/pictures.h"
#include "tests/app/window/playing.h"

namespace window {
namespace {

constexpr double kMin = 4.5;  // WCAG 2.1, 1.4.3.
constexpr float kSmallest = 12;

std::unique_ptr<session::Session> broken(const std::string& lab,
                                         const std::vector<std::string>& commands) {
  auto session = lab_session(lab);
  session->stop_at_violation(false);
  const auto until = [&](core::Duration at) {
    session->run_until(core::kStart + at);
    while (session->status().working || session->status().now < core::kStart + at)
      std::this_thread::sleep_for(1ms);
  };
  until(2s);
  for (const auto& command : commands) {
    const auto before = session->status().own_commands;
    session->submit(world::parse_command(command));
    while (session->status().own_commands == before) std::this_thread::sleep_for(1ms);
  }
  until(5s);
  return session;
}

// Illegible text, once per part of the window. `below` is what a dialog covers and dims.
std::string faults_in(const HeadlessUi& stage, const std::vector<TestProbe>& below = {}) {
  std::map<std::string, std::string> all;
  for (const Letter& letter : letters_of(stage)) {
    if (std::any_of(below.begin(), below.end(),
                    [&](const TestProbe& probe) { return probe.name == letter.part_of; }))
      continue;
    char words[120] = "";
    const double found = contrast(letter.ink, letter.ground);
    if (found < kMin)
      std::snprintf(words, sizeof words, "contrast %.2f, #%06x on #%06x", found,
                    letter.ink & 0xffffffu, letter.ground & 0xffffffu);
    else if (letter.size > 0 && letter.size < kSmallest * stage.scale - 0.01f)
      std::snprintf(words, sizeof words, "%.1f px", static_cast<double>(letter.size));
    if (words[0] != '\0')
      all.try_emplace(letter.part_of, std::string(words) + " at " +
                                          std::to_string(static_cast<int>(letter.least.x)) + "," +
                                          std::to_string(static_cast<int>(letter.least.y)));
  }
  std::string faults;
  for (const auto& [part, words] : all) faults += "\n  " + part + ": " + words;
  return faults;
}

struct Legible : testing::TestWithParam<const char*> {
  static HeadlessShell::Setup setup(const char* theme, int width, int height) {
    HeadlessShell::Setup s;
    s.width = width;
    s.height = height;
    s.theme = theme;
    s.outside.program = "faultline test";
    return s;
  }
};

TEST_P(Legible, EveryLetterOfTheWorkbench) {
  struct Broken {
    const char* lab;
    std::vector<std::string> commands;
  };
  const Broken scenes[] = {
      {"raft-losing-the-leader", {"isolate leader", "skew S2 +180ms", "delay S3 20ms"}},
      {"cascade-and-recovery", {"set users.rate=300", "crash C1"}},
      {"sloppy-quorum-and-hints", {"isolate N3"}}};
  HeadlessShell screen(setup(GetParam(), 1600, 1000));
  for (const Broken& scene : scenes) {
    screen.shell().show_only_panel("");
    screen.shell().open(broken(scene.lab, scene.commands));
    for (const bool all_panels : {false, true}) {
      screen.shell().preferences.all_panels = all_panels;
      screen.draw_until_idle();
      EXPECT_EQ(faults_in(screen.stage()), "") << scene.lab << ", " << GetParam();
    }
  }
}

TEST_P(Legible, EveryLetterOfEachPanelAndDialog) {
  HeadlessShell screen(setup(GetParam(), 900, 640));
  screen.draw_until_idle();
  EXPECT_EQ(faults_in(screen.stage()), "") << "gallery, " << GetParam();
  screen.shell().open(broken("raft-losing-the-leader", {"isolate leader"}));
  screen.shell().select_node("S1");
  for (const char* panel : {"plots", "events", "inspector", "settings", "checks", "requests"}) {
    screen.shell().show_only_panel(panel);
    screen.draw_until_idle();
    EXPECT_EQ(faults_in(screen.stage()), "") << panel << ", " << GetParam();
  }
  const std::vector<TestProbe> below = screen.stage().probes();
  for (const char* dialog : {"palette", "help", "preferences", "export", "what if", "sweep"}) {
    screen.shell().enqueue(OpenDialog{dialog});
    screen.draw_until_idle();
    EXPECT_EQ(faults_in(screen.stage(), below), "") << dialog << ", " << GetParam();
    screen.stage().input.key(kEscape, true);
    screen.stage().input.key(kEscape, false);
    screen.draw_until_idle();
  }
}

TEST_P(Legible, EveryLetterOfTheLargeInsidesTheKeyHistoryAndTheCanvas) {
  HeadlessShell screen(setup(GetParam(), 1280, 800));
  const auto click = [&](const std::string& prefix, int times) {
    const auto& probes = screen.stage().probes();
    const auto at = std::find_if(probes.begin(), probes.end(), [&](const TestProbe& probe) {
      return probe.name.starts_with(prefix);
    });
    ASSERT_NE(at, probes.end()) << prefix;
    screen.stage().input.move((at->least.x + at->greatest.x) / 2,
                              (at->least.y + at->greatest.y) / 2);
    for (int i = 0; i < times; ++i) {
      screen.stage().input.button(0, true);
      screen.stage().input.button(0, false);
    }
    screen.draw_until_idle();
  };
  screen.shell().open(broken("sloppy-quorum-and-hints", {"isolate N3"}));
  screen.draw_until_idle();
  click("node:N1", 2);
  click("picture:key:N1:", 1);
  screen.stage().input.move(0, 0);
  screen.draw_until_idle();
  save_picture(screen.stage(), "key-history");
  ASSERT_NE(screen.stage().find("button:Back to the request"), nullptr);
  EXPECT_EQ(faults_in(screen.stage()), "") << "insides and key history, " << GetParam();
  screen.shell().enqueue(OpenDialog{"edit"});
  screen.draw_until_idle();
  click("box:", 1);
  EXPECT_EQ(faults_in(screen.stage()), "") << "canvas, " << GetParam();
}

TEST_P(Legible, EveryLetterOfTheDesignPage) {
  for (const int width : {1280, 640}) {
    HeadlessShell screen(setup(GetParam(), width, 800));
    for (const std::string& design : {std::string(), source_path("tests/app/one-service.md")}) {
      screen.shell().enqueue(OpenDesign{design});
      screen.draw_until_idle();
      EXPECT_EQ(faults_in(screen.stage()), "") << width << ", " << GetParam();
      for (const TestProbe& probe : screen.stage().probes())
        EXPECT_FALSE(probe.clipped) << probe.name;
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Themes, Legible, testing::Values("dark", "light", "high contrast"),
                         [](const auto& theme) {
                           std::string name = theme.param;
                           std::erase(name, ' ');
                           return name;
                         });

}  // namespace
}  // namespace window
