// `faultline sweep LAB`: runs a grid of settings over many seeds on all cores. Results go to a
// folder from which an interrupted sweep resumes. Exit 0 means that every run completed; the table
// shows their outcomes.
#include "labs/analysis/sweep/sweep.h"

#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <iostream>
#include <thread>

#include "app/cli/cli.h"
#include "app/cli/interrupt_guard.h"
#include "app/cli/text/summary.h"
#include "app/cli/text/sweep_table.h"
#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "app/version.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/record/run_file.h"
#include "labs/text/format.h"
#include "mechanisms/core/text.h"

namespace cli {
namespace {

// Shows progress on a terminal.
class SweepProgressPrinter {
 public:
  ~SweepProgressPrinter() {
    if (talk_) std::fprintf(stderr, "\r%70s\r", "");
  }
  void print_progress(const sweep::Progress& progress) {
    if (!talk_ || Clock::now() - last_printed_ < std::chrono::milliseconds(100)) return;
    last_printed_ = Clock::now();
    ++begun_;
    if (begun_ == 1) {
      began_ = last_printed_;
      first_ = progress.done;
    }
    const double passed = std::chrono::duration<double>(last_printed_ - began_).count();
    const double left = progress.done > first_
                            ? passed * static_cast<double>(progress.wanted - progress.done) /
                                  static_cast<double>(progress.done - first_)
                            : 0;
    std::fprintf(stderr, "\r%s of %s runs, %s failed, %.0f s left    ",
                 strings::format_integer(progress.done).c_str(),
                 strings::format_integer(progress.wanted).c_str(),
                 strings::format_integer(progress.failed).c_str(), left);
  }

 private:
  using Clock = std::chrono::steady_clock;
  const bool talk_ = ::isatty(STDERR_FILENO) != 0;
  Clock::time_point last_printed_{}, began_{};
  std::uint64_t begun_ = 0, first_ = 0;
};

sweep::Grid make_grid(const SweepArguments& a, const guide::Lab& lab) {
  sweep::Grid grid;
  grid.program = app::program_version();
  grid.lab = lab.name;
  grid.lab_text = lab.text;
  if (!parse_seed_range(a.seeds, grid.first_seed, grid.last_seed))
    throw sweep::BadSweep("--seeds takes A..B, not `" + a.seeds + "`");
  if (!a.length.empty()) core::parse(a.length, grid.until);
  for (const auto& setting : a.settings) grid.axes.push_back(sweep::parse_axis(setting));
  return grid;
}

int execute_sweep(const SweepArguments& a) {
  const guide::Lab lab = catalog::load_lab(a.lab);
  const sweep::PreparedSweep prepared(make_grid(a, lab), lab);
  const sweep::Grid& grid = prepared.grid;
  const auto figures = sweep::select_figures(a.metrics, lab);
  sweep::Options options;
  core::parse(a.keep, options.keep);
  options.jobs = a.jobs > 0 ? a.jobs : std::max(1u, std::thread::hardware_concurrency());
  sweep::ResultsFolder folder(a.record, grid, sweep::parse_shard(a.shard));
  if (!a.json) {
    std::cout << escape_line(grid.program + "  sweep " + grid.lab) << "  "
              << strings::format_integer(grid.cell_count()) << " cells of "
              << strings::format_integer(grid.seed_count()) << " seeds";
    if (!folder.shard().covers_all_runs())
      std::cout << ", shard " << folder.shard().part << " of " << folder.shard().of;
    std::cout << std::endl;
  }
  const InterruptGuard interruptible;
  bool complete = false;
  {
    SweepProgressPrinter ticker;
    options.go_on = [] { return !interrupted; };
    options.told = [&](const sweep::Progress& progress) { ticker.print_progress(progress); };
    complete = sweep::run_sweep(prepared, folder, options);
  }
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
  try {
    return execute_sweep(arguments);
  } catch (const guide::BadLab& bad) {
    return report_error(kUsage, bad.what());
  } catch (const sweep::BadSweep& bad) {
    return report_error(kUsage, bad.what());
  } catch (const record::StoreError& error) {
    return report_error(kCannotWrite, error.what());
  }
}

}  // namespace cli
