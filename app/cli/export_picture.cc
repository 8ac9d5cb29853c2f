// `faultline export RUN --format png`: renders a run's space-time diagram, or plots of the named
// metrics, on a light background suitable for print.
#include <iostream>

#include "app/cli/cli.h"
#include "app/cli/text/terminal_escape.h"
#include "app/window/platform/headless_shell.h"
#include "labs/output/exports/atomic_output.h"
#include "labs/output/exports/svg.h"

namespace cli {
namespace {

constexpr int kWidth = 1600, kLanesHead = 130, kOneLane = 72, kPlotHead = 150, kOnePlot = 140,
              kMax = 4000;

// In the format that the window uses to save a lab's plots.
std::vector<std::string> plot_specs_for_metrics(const std::string& metrics,
                                                const record::Recording& recording) {
  std::vector<std::string> layout;
  if (metrics.empty()) return layout;
  timeline::Timeline line(recording);
  while (!line.catch_up(std::chrono::milliseconds(100))) {}
  for (const auto& spec : exports::parse_plot_list(metrics, line))
    layout.push_back(charts::text_of(spec));
  return layout;
}

}  // namespace

int export_picture(const ExportArguments& a, std::shared_ptr<const record::Recording> recording) {
  exports::AtomicOutput out(a.out, {.replace = a.force, .inputs = {a.path}});
  const auto layout = plot_specs_for_metrics(a.metric, *recording);
  window::HeadlessShell::Setup setup;
  setup.width = kWidth;
  setup.theme = "light";
  const auto parts = static_cast<int>(std::min<std::size_t>(
      1000, layout.empty() ? recording->header().nodes.size() : layout.size()));
  setup.height =
      std::min(kMax, layout.empty() ? kLanesHead + kOneLane * parts : kPlotHead + kOnePlot * parts);
  window::HeadlessShell screen(std::move(setup));
  window::Shell& shell = screen.shell();
  if (!layout.empty()) shell.preferences.plots[recording->header().lab] = layout;
  shell.show_only_panel(layout.empty() ? "space-time" : "plots");
  const core::Time end = recording->end();
  shell.open(std::make_unique<session::Session>(recording));
  window::Selection& selection = shell.selection();
  core::Duration from{}, to = end - core::kStart;
  if (!a.from.empty()) core::parse(a.from, from);
  if (!a.to.empty()) core::parse(a.to, to);
  selection.follow = false;
  selection.from = core::kStart + from;
  selection.to = core::kStart + std::max(to, from + core::Duration(1000));
  // Seek to the end of the range so that all of it is drawn.
  shell.enqueue(window::Seek{std::min(end, selection.to)});
  screen.draw_until_idle();
  out.write(window::encode_png(screen.stage().picture()));
  out.finish();
  std::cout << "image written to " << escape_line(a.out) << "\n";
  return kValid;
}

}  // namespace cli
