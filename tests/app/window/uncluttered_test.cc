// In every lab at 1280x800, when it opens, at the end of each step and throughout each challenge or
// incident, in both layouts: no text or toast covers other text, and no plot is empty. In the
// lab's own layout, the frames, nodes and lines are as stage_geometry.h demands.
#include "app/window/platform/headless_shell.h"
#include "tests/app/window/pictures.h"
#include "tests/app/window/playing.h"
#include "tests/app/window/stage_geometry.h"

namespace window {
namespace {

const std::string kToast =
    "Restarted with a longer election timeout and replayed your commands up to 00:12.000.";

// The box of a line of text has some room above and below its letters.
bool texts_collide(const TestProbe& a, const TestProbe& b) {
  return std::min(a.greatest.x, b.greatest.x) - std::max(a.least.x, b.least.x) > 1 &&
         std::min(a.greatest.y, b.greatest.y) - std::max(a.least.y, b.least.y) > 4;
}

std::string clutter_in(const std::vector<TestProbe>& probes) {
  std::string clutter;
  std::vector<const TestProbe*> texts;
  for (const TestProbe& probe : probes) {
    if (probe.name.starts_with("empty plot:")) clutter += "\n  " + probe.name;
    const bool is_text = probe.name.starts_with("text:") || probe.name.starts_with("moment at ") ||
                         probe.name == "said:" + kToast;
    if (!is_text) continue;
    for (const TestProbe* other : texts)
      if (texts_collide(probe, *other))
        clutter += "\n  " + probe.name + " covers " + other->name + " at " +
                   std::to_string(std::lround(probe.least.x)) + "," +
                   std::to_string(std::lround(probe.least.y));
    texts.push_back(&probe);
  }
  return clutter;
}

struct Uncluttered : testing::TestWithParam<std::string> {
  static HeadlessShell::Setup small_window() {
    HeadlessShell::Setup setup;
    setup.width = 1280;
    setup.height = 800;
    return setup;
  }
  void look(const std::string& moment) {
    for (const bool all_panels : {false, true}) {
      screen.shell().preferences.all_panels = all_panels;
      screen.draw_until_idle();
      screen.shell().enqueue(ShowToast{kToast});
      for (int i = 0; i < 2; ++i) screen.stage().frame([&] { screen.shell().draw(0); });
      EXPECT_TRUE(screen.stage().find("said:" + kToast));
      const std::string name = GetParam() + "-" + moment + (all_panels ? "-all" : "");
      std::string clutter = clutter_in(screen.stage().probes());
      if (!all_panels)
        clutter += stage_flaws(screen.shell().workbench().topology, screen.stage().probes());
      screen.shell().enqueue(ShowToast{});
      if (clutter.empty()) continue;
      ADD_FAILURE() << name << clutter;
      save_picture(screen.stage(), name);
    }
  }
  // Left alone, so that its alerts fire and it ends with a verdict.
  void look_at_challenge(std::size_t which, core::Duration length) {
    screen.shell().enqueue(StartChallenge{which});
    screen.draw_until_idle();
    auto& run = const_cast<session::Session&>(screen.shell().player()->session());
    for (const int halves : {0, 1, 2}) {
      run.run_until(core::kStart + length * halves / 2);
      while (run.status().working) std::this_thread::sleep_for(1ms);
      look("challenge-" + std::to_string(which + 1) + "-" + std::to_string(halves));
    }
  }
  HeadlessShell screen{small_window()};
};

TEST_P(Uncluttered, NoTextIsCoveredAndNoPlotIsEmpty) {
  auto owned = lab_session(GetParam());
  session::Session& run = *owned;
  screen.shell().preferences.stop_at_violation = false;
  screen.shell().open(std::move(owned));
  look("start");
  const auto rest = [&] {
    while (run.status().working) std::this_thread::sleep_for(1ms);
    return run.status().guide;
  };
  const std::size_t steps = screen.shell().player()->view().lab.steps.size();
  for (std::size_t step = 0; step < steps; ++step) {
    ASSERT_TRUE(eventually([&] { return rest().step == step; }));
    run.stop_at_violation(false);
    run.pause_when_step_done(true);
    run.run_step_commands();
    for (auto guide = rest(); !guide.step_done && (!guide.over || guide.doing); guide = rest())
      run.run_until(run.status().now + 1s);
    look(std::to_string(step + 1));
    screen.shell().enqueue(GuideNext{});
    screen.shell().enqueue(Play{false});
    screen.draw_until_idle();
  }
  const std::vector<guide::Challenge> challenges = screen.shell().player()->view().lab.challenges;
  for (std::size_t i = 0; i < challenges.size(); ++i) look_at_challenge(i, challenges[i].time);
}

std::vector<std::string> names_of_all_labs() {
  std::vector<std::string> names;
  for (const auto& file : catalog::lab_files()) names.emplace_back(file.name);
  return names;
}
INSTANTIATE_TEST_SUITE_P(Labs, Uncluttered, testing::ValuesIn(names_of_all_labs()),
                         [](const auto& lab) {
                           std::string name = lab.param;
                           std::ranges::replace(name, '-', '_');
                           return name;
                         });

}  // namespace
}  // namespace window
