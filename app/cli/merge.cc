// `faultline merge FOLDER..`: merges the results of a sweep's shards, as if one machine had run
// them all.
#include <iostream>

#include "app/cli/cli.h"
#include "app/cli/text/sweep_table.h"
#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/record/run_file.h"
#include "labs/output/exports/atomic_output.h"
#include "labs/text/format.h"

namespace cli {
namespace {

int run_merge(const MergeArguments& a) {
  if (exports::holds_input(a.out, a.folders))
    return report_error(
        kCannotWrite, "cannot write " + a.out + ": it would replace an input; choose another name");
  const sweep::SweepResults stored = sweep::merge_folders(a.folders);
  const sweep::Grid& grid = stored.grid;
  const guide::Lab lab = guide::read_lab(grid.lab, grid.lab_text, catalog::kind_resolver());
  const auto figures = sweep::select_figures(a.metrics, lab);
  sweep::ResultsFolder whole(a.out, grid, {}, a.force);
  whole.finish(stored.lines);
  const auto cells = sweep::summarize(grid, whole.result_lines(), figures);
  std::cout << (a.json ? sweep_json(grid, cells, figures) : sweep_table(grid, cells, figures));
  const auto lacking = sweep::find_missing_runs({grid, {}, whole.result_lines()});
  for (const auto& [cell, runs] : lacking) {
    std::string line = "faultline: cell " + std::to_string(cell + 1);
    for (const auto& setting : grid.settings_of(cell)) line += " " + setting;
    std::cerr << escape_line(line) << " is missing " << strings::format_integer(runs) << " of "
              << strings::format_integer(grid.seed_count()) << " runs\n";
  }
  return lacking.empty() ? kValid : kUnknown;
}

}  // namespace

int merge_sweeps(const MergeArguments& arguments) {
  try {
    return run_merge(arguments);
  } catch (const guide::BadLab& bad) {
    return report_error(kBadData, bad.what());
  } catch (const sweep::BadSweep& bad) {
    return report_error(kBadData, bad.what());
  } catch (const record::StoreError& error) {
    return report_error(kCannotWrite, error.what());
  }
}

}  // namespace cli
