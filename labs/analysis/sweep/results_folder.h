// A sweep's folder: `sweep.json` describes the sweep, `results.jsonl` has one line per finished
// run, and `runs/` has the run files that were kept, as CELL-SEED.run.
//
// 1. A line is in the file before append() returns, so a killed sweep loses only the runs in
//    progress.
// 2. A torn last line is dropped when the folder is reopened, and finished runs are not repeated.
// 3. finish() sorts the lines, so the same grid and shard produce the same bytes, regardless of
//    order, parallelism or restarts.
// 4. Only one process at a time writes to a folder.
// 5. Other files in the folder are left alone, and no link in it is written or deleted through.
#pragma once
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "labs/analysis/sweep/sweep_run.h"

namespace sweep {

class ResultsFolder {
 public:
  // Creates or resumes the folder. Throws BadSweep if it holds something else or a different sweep,
  // or is in use; throws record::StoreError if it cannot be written. With `replace`, a different
  // sweep is deleted instead.
  ResultsFolder(std::string path, Grid grid, Shard shard, bool replace = false);
  ~ResultsFolder();
  ResultsFolder(const ResultsFolder&) = delete;
  ResultsFolder& operator=(const ResultsFolder&) = delete;

  const std::string& path() const { return path_; }
  const Shard& shard() const { return shard_; }
  bool has(std::uint64_t run) const { return lines_.contains(run); }
  std::size_t finished_run_count() const { return lines_.size(); }
  std::uint64_t total_runs() const;  // Runs of the shard.
  // By the runs' numbers.
  const std::map<std::uint64_t, std::string>& result_lines() const { return lines_; }
  std::string run_file(std::uint64_t run) const;

  // From any thread.
  void append(const RunOutcome& outcome) {
    append(outcome.run, format_result_line(grid_, outcome));
  }
  void append(std::uint64_t run, const std::string& line);
  // Completes the file, merging in lines from other folders of the same grid. Throws BadSweep if a
  // run has two different results.
  void finish(const std::map<std::uint64_t, std::string>& others = {});

 private:
  void create_or_validate(bool replace);
  void read_results();

  std::string path_;
  Grid grid_;
  Shard shard_;
  int lock_ = -1, results_ = -1;
  std::mutex mutex_;
  std::map<std::uint64_t, std::string> lines_;
};

// The path of a kept run's file.
std::string run_file(const std::string& folder, const Grid& grid, std::uint64_t run);

// A folder opened for reading. A torn last line is omitted. Throws BadSweep, which names the
// folder.
struct SweepResults {
  Grid grid;
  Shard shard;
  std::map<std::uint64_t, std::string> lines;
};
SweepResults read_sweep_results(const std::string& path);

// The union of several folders of one sweep, without duplicates. Throws BadSweep if they are from
// different sweeps, or a run has two different results.
SweepResults merge_folders(const std::vector<std::string>& folders);

// The runs of the full grid that a cell lacks.
struct MissingRuns {
  std::uint64_t cell = 0, runs = 0;
};
std::vector<MissingRuns> find_missing_runs(const SweepResults& stored);

}  // namespace sweep
