// One run of a sweep, in its own world, and its line in the result file.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "labs/analysis/sweep/grid.h"
#include "labs/guide/figures.h"

namespace sweep {

struct RunOutcome {
  std::uint64_t run = 0;               // Its number in the grid.
  bool violated = false;               // An invariant was violated, even if the lab expects that.
  std::string why_not;                 // Why it did not pass; empty: it passed.
  core::Duration length{};             // By the world's clock.
  std::uint64_t digest = 0;            // Over all events: equal for equal runs.
  std::vector<guide::Figure> figures;  // Only the numeric ones.
  bool passed() const { return why_not.empty(); }
};

// What is the same for all runs of a sweep.
struct PreparedSweep {
  PreparedSweep(Grid the_grid, guide::Lab the_lab)
      : grid(std::move(the_grid)), lab(std::move(the_lab)), systems(systems_per_cell(grid, lab)) {}
  Grid grid;
  guide::Lab lab;
  std::vector<world::System> systems;  // Of each cell.
};

// Runs the lab with its own commands, as `faultline run` does. `record`: the run file to keep, or
// empty. Returns false, with no outcome, if `go_on` cancelled it. A run that the world rejects
// entirely counts as not passed. Throws record::StoreError.
bool execute_run(const PreparedSweep& sweep, std::uint64_t run, const std::string& record,
                 const std::function<bool()>& go_on, RunOutcome& outcome);

// One line of JSON, including the newline:
//   {"cell":1,"seed":7,"settings":["raft.pre_vote=off"],"passed":true,"violated":false,"why":"",
//    "length_s":12.3,"digest":"0123456789abcdef","figures":{"operations ok":104}}
// Cells are numbered from 1 there.
std::string format_result_line(const Grid& grid, const RunOutcome& outcome);
// Throws BadSweep.
RunOutcome parse_result_line(const Grid& grid, const std::string& line);

}  // namespace sweep
