// Sweeps and searches for bugs, on this machine or on others. The results are the same bytes.
#pragma once
#include "app/library/cluster/batch.h"
#include "labs/analysis/fuzz/search.h"
#include "labs/analysis/sweep/sweep.h"

namespace cluster {

// As sweep::run_sweep(). The run files that are kept are recorded on this machine, by running those again.
bool run_sweep(const sweep::PreparedSweep& prepared, sweep::ResultsFolder& folder,
               sweep::KeepPolicy keep, const Options& options,
               const std::function<void(const sweep::Progress&)>& on_progress);

struct SearchListener {
  std::function<void(std::uint64_t done)> on_progress;
  // In the order of the seeds, and by one thread at a time.
  std::function<void(std::uint64_t seed, const check::FuzzResult&)> on_result;
};
// Until the search is complete, the results of other machines are kept below `folder`. False: cancelled.
bool run_search(const check::Search& search, std::uint64_t first_seed, std::uint64_t last_seed,
                const std::string& folder, const Options& options, const SearchListener& listener);

Runner prepare_runner(const Batch& batch);  // For run_job().

}  // namespace cluster
