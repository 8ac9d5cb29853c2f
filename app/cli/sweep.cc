// `faultline sweep LAB`: runs a grid of settings over many seeds on all cores. Results go to a
// folder from which an interrupted sweep resumes. Exit 0 means that every run completed; the table
// shows their outcomes.
#include "labs/analysis/sweep/sweep.h"

#include <iostream>

#include "app/cli/interrupt_guard.h"
#include "app/cli/many_runs.h"
#include "app/cli/text/summary.h"
#include "app/cli/text/sweep_table.h"
#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "app/version.h"
#include "labs/analysis/sweep/grid.h"
#include "labs/engine/catalog/labs.h"
#include "labs/text/format.h"
#include "mechanisms/core/text.h"

namespace cli {
namespace {

sweep::Grid make_grid(const SweepArguments& a, const guide::Lab& lab) {
  sweep::Grid grid;
  grid.program = app::program_version();
  grid.lab = lab.name;
  grid.lab_text = lab.text;
  if (!sweep::parse_seed_range(a.seeds, grid.first_seed, grid.last_seed))
    throw sweep::BadSweep("--seeds takes A..B, not `" + a.seeds + "`");
  if (!a.length.empty()) core::parse(a.length, grid.until);
  for (const auto& setting : a.settings) grid.axes.push_back(sweep::parse_axis(setting));
  return grid;
}

int execute_sweep(const SweepArguments& a, const cluster::Options& options) {
  if (a.keep == "all" && !options.machines.is_local())
    throw sweep::BadSweep(
        "run files are recorded on this machine, so with --keep all, --on would save no time");
  const guide::Lab lab = catalog::load_lab(a.lab);
  const sweep::PreparedSweep prepared(make_grid(a, lab), lab);
  const sweep::Grid& grid = prepared.grid;
  const auto figures = sweep::select_figures(a.metrics, lab);
  sweep::KeepPolicy keep{};
  core::parse(a.keep, keep);
  sweep::ResultsFolder folder(a.record, grid, sweep::parse_shard(a.shard), a.force);
  if (!a.json) {
    std::cout << escape_line(grid.program + "  sweep " + grid.lab) << "  "
              << strings::format_integer(grid.cell_count()) << " cells of "
              << strings::format_integer(grid.seed_count()) << " seeds";
    if (!folder.shard().covers_all_runs())
      std::cout << ", shard " << folder.shard().part << " of " << folder.shard().of;
    std::cout << std::endl;
  }
  const InterruptGuard interruptible;
  ProgressLine ticker;
  const bool complete =
      cluster::run_sweep(prepared, folder, keep, options,
                         [&](const sweep::Progress& progress) { ticker.print(progress); });
  ProgressLine::clear();
  const auto cells = sweep::summarize(grid, folder.result_lines(), figures);
  std::cout << (a.json ? sweep_json(grid, cells, figures)
                       : "\n" + sweep_table(grid, cells, figures));
  if (!complete) {
    std::cerr << "faultline: stopped with " << folder.finished_run_count() << " of "
              << folder.total_runs() << " runs done; repeat the command to resume\n";
    return kInterrupted;
  }
  if (!a.json) std::cout << "\nresults are in " << escape_line(folder.path()) << "\n";
  return kValid;
}

}  // namespace

int run_sweep_command(const SweepArguments& arguments) {
  return with_machines(arguments.machines, [&](const cluster::Options& options) {
    return execute_sweep(arguments, options);
  });
}

}  // namespace cli
