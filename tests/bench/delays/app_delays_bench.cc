// How long the program keeps a person waiting: with a thousand saved runs, during a long check, and
// when app/run has nothing to build.
#include <filesystem>
#include <stdexcept>

#include "app/library/library.h"
#include "app/window/pages/runs_page.h"
#include "app/window/panels/checks.h"
#include "app/window/platform/headless_ui.h"
#include "imgui.h"
#include "mechanisms/core/codec.h"
#include "tests/app/window/panels/scene.h"
#include "tests/bench/delays/timing.h"
#include "tests/labs/engine/record/made_run.h"
#include "tests/support/paths.h"
#include "tests/support/program.h"

namespace bench {
namespace {

// One panel that fills a window without a display.
class TimedPanel {
 public:
  explicit TimedPanel(std::function<void()> draw) : draw_(std::move(draw)) { settle(); }

  void frame() {
    const double spent = elapsed_ms([&] {
      stage.frame([&] {
        ImGui::SetNextWindowPos({0, 0});
        ImGui::SetNextWindowSize(ImGui::GetIO().DisplaySize);
        ImGui::Begin("panel", nullptr, ImGuiWindowFlags_NoDecoration | ImGuiWindowFlags_NoMove);
        draw_();
        ImGui::End();
      });
    });
    longest_frame_ms = std::max(longest_frame_ms, spent);
  }
  void settle() {
    while (stage.input.has_pending()) frame();
    for (int i = 0; i < 3; ++i) frame();
  }
  void click(const std::string& name) {
    const window::TestProbe* const probe = stage.find(name);
    if (probe == nullptr) throw std::runtime_error(name + " is not on the screen");
    stage.input.move((probe->least.x + probe->greatest.x) / 2,
                     (probe->least.y + probe->greatest.y) / 2);
    settle();
    stage.input.button(0, true);
    stage.input.button(0, false);
    settle();
  }

  window::HeadlessUi stage{1200, 600};
  double longest_frame_ms = 0;

 private:
  std::function<void()> draw_;
};

void measure_thousand_runs(Report& report) {
  const record::Folder folder;
  library::Library saved({folder / "data", folder / "config"});
  std::filesystem::create_directories(folder / "data/runs");
  record::Recording recording(record::made_header());
  record::tell_names(recording);
  record::tell(recording, 0, 10);
  record::RunStore(recording, folder / "a.run").finish();
  for (int i = 0; i < 1000; ++i)
    std::filesystem::copy_file(folder / "a.run",
                               folder / ("data/runs/run-" + std::to_string(i) + ".run"));
  const auto list = [&] {
    saved.rescan_runs();
    saved.wait();
    saved.poll();
  };
  report.add({"listing 1,000 runs", elapsed_ms(list), "ms", ""});
  report.add({"listing 1,000 runs from the cache", elapsed_ms(list), "ms", "<= 1000"});
  const std::string last = saved.runs().at(999).path;
  report.add({"finding one of them", fastest_ms(5, [&] { saved.find(last); }), "ms", "<= 0.5"});

  window::RunsPage page;
  window::ActionQueue actions;
  TimedPanel panel([&] { page.draw(saved.runs(), actions); });
  panel.click("title:Name");
  panel.click("field:search runs");
  for (const unsigned char letter : std::string("run")) panel.stage.input.push_character(letter);
  panel.settle();
  report.add({"frame of 1,000 runs, sorted and searched", fastest_ms(5, [&] { panel.frame(); }),
              "ms", "<= 16"});
}

void measure_long_check(Report& report) {
  window::Scene scene(
      "# Checks\n\n```system\n[[group]]\nname = \"servers\"\nkind = \"raft\"\ncount = 3\n\n"
      "[[group]]\nname = \"clients\"\nkind = \"users\"\nto = [\"servers\"]\n```\n");
  record::Event event;
  event.node = 4;
  for (std::uint64_t id = 1; id <= 30'000; ++id) {
    event.at += std::chrono::milliseconds(1);
    event.kind = record::EventKind::invoke;
    scene.add(event, {},
              core::encode(core::Invocation{
                  id, 1, core::Function::put, std::to_string(id % 10), std::to_string(id), {}}));
    event.kind = record::EventKind::complete;
    scene.add(event, {}, core::encode(core::Completion{id, core::Outcome::ok, {}}));
  }
  window::ChecksPanel checks;
  TimedPanel panel([&] { checks.draw(scene.view(), scene.selection, scene.commands); });
  panel.longest_frame_ms = 0;  // The first frame also builds the fonts.
  panel.click("choice:all");
  panel.click("button:Check now");
  if (!eventually([&] { return panel.stage.find("verdict:linearizable") != nullptr; },
                  [&] { panel.frame(); }))
    throw std::runtime_error("the Checks panel shows no verdict");
  report.add({"longest frame while 30,000 operations are checked", panel.longest_frame_ms, "ms",
              "<= 500"});
}

void measure_app_run(Report& report) {
  // In any other build, app/run would start to compile.
  std::error_code ignored;
  if (!std::filesystem::equivalent(faultline_path(), source_path("build/faultline"), ignored))
    return;
  program::How how;
  how.time = std::chrono::minutes(5);
  const double starting = fastest_ms(2, [&] {
    const program::Ran ran = program::run({source_path("app/run"), "labs"}, how);
    if (ran.code != 0) throw std::runtime_error("app/run failed: " + ran.err);
  });
  report.add({"app/run with nothing to build", starting, "ms", "<= 2000"});
}

}  // namespace

void app_delays_bench(Report& report) {
  measure_thousand_runs(report);
  measure_long_check(report);
  measure_app_run(report);
}

}  // namespace bench
