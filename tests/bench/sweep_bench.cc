// The speedup of a sweep from a second core: 200 seeds on two threads compared with one. The runs
// are interleaved and the median ratio is reported, so machine noise affects both equally.
#include <chrono>

#include "app/version.h"
#include "labs/analysis/sweep/sweep.h"
#include "labs/engine/catalog/labs.h"
#include "tests/bench/bench.h"
#include "tests/bench/scratch.h"

namespace bench {
namespace {

const int kTurns = scaled(3);

double seconds_with(const sweep::PreparedSweep& sweep, unsigned jobs) {
  const Scratch scratch;
  const auto began = std::chrono::steady_clock::now();
  sweep::ResultsFolder folder(scratch.path + "/sweep", sweep.grid, {});
  sweep::Options options;
  options.jobs = jobs;
  options.keep = sweep::KeepPolicy::none;
  sweep::run_sweep(sweep, folder, options);
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
}

}  // namespace

void sweep_bench(Report& report) {
  const guide::Lab lab = catalog::load_lab("raft-elections");
  sweep::Grid grid;
  grid.program = app::program_version();
  grid.lab = lab.name;
  grid.lab_text = lab.text;
  grid.last_seed = scaled(200);
  const sweep::PreparedSweep prepared(grid, lab);
  std::vector<double> one, two, ratio;
  for (int turn = 0; turn < kTurns; ++turn) {
    one.push_back(seconds_with(prepared, 1));
    two.push_back(seconds_with(prepared, 2));
    ratio.push_back(two.back() / one.back());
  }
  report.add({"200 seeds, one job", median(one), "s", ""});
  report.add({"200 seeds, two jobs", median(two), "s", ""});
  report.add({"two jobs / one job", median(ratio), "", "<= 0.55"});
}

}  // namespace bench
