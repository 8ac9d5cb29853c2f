// `faultline export RUN --format png`: renders a run's space-time diagram, or plots of the named metrics, on a light background
// suitable for print.
#include <iostream>

#include "app/cli/cli.h"
#include "app/cli/text/plain.h"
#include "app/window/platform/off_screen.h"
#include "labs/output/exports/output.h"
#include "labs/output/exports/svg.h"

namespace cli {
namespace {

constexpr int kWidth = 1600, kLanesHead = 130, kOneLane = 72, kPlotHead = 60, kOnePlot = 125, kMost = 4000;

// In the format that the window uses to save a lab's plots.
std::vector<std::string> layout_of(const std::string& metrics, const record::Recording& recording) {
  std::vector<std::string> layout;
  if (metrics.empty()) return layout;
  timeline::Timeline line(recording);
  while (!line.catch_up(std::chrono::milliseconds(100))) {}
  for (const auto& spec : exports::plots_named(metrics, line)) layout.push_back(charts::text_of(spec));
  return layout;
}

}  // namespace

int export_picture(const ExportArguments& a, std::shared_ptr<const record::Recording> recording) {
  exports::Output out(a.out, a.force, false);
  const auto layout = layout_of(a.metric, *recording);
  window::OffScreen::Setup setup;
  setup.width = kWidth, setup.theme = "light";
  const auto parts =
      static_cast<int>(std::min<std::size_t>(1000, layout.empty() ? recording->header().nodes.size() : layout.size()));
  setup.height = std::min(kMost, layout.empty() ? kLanesHead + kOneLane * parts : kPlotHead + kOnePlot * parts);
  window::OffScreen screen(std::move(setup));
  window::Shell& shell = screen.shell();
  if (!layout.empty()) shell.preferences.plots[recording->header().lab] = layout;
  shell.only(layout.empty() ? "space-time" : "plots");
  const core::Time end = recording->end();
  shell.open(std::make_unique<session::Session>(recording));
  window::Selection& selection = shell.selection();
  core::Duration from{}, to = end - core::kStart;
  if (!a.from.empty()) core::parse(a.from, from);
  if (!a.to.empty()) core::parse(a.to, to);
  selection.follow = false;
  selection.from = core::kStart + from, selection.to = core::kStart + std::max(to, from + core::Duration(1000));
  // Seek to the end of the range so that all of it is drawn.
  shell.want(window::Seek{std::min(end, selection.to)});
  screen.settle_all();
  out.write(window::png_of(screen.stage().picture()));
  out.finish();
  std::cout << "image written to " << plain_line(a.out) << "\n";
  return kValid;
}

}  // namespace cli
