// Executes a sweep's remaining runs in parallel. Threads suffice: worlds share no state, and a
// mechanism's failed CHECK is caught at the step boundary and recorded as a crash of that node. Any
// other exception is a bug in the program; it ends the sweep and names the run.
#pragma once
#include <functional>

#include "labs/analysis/sweep/results_folder.h"

namespace sweep {

// Which runs keep a run file for later inspection.
enum class KeepPolicy : std::uint8_t { failed, all, none };
constexpr auto names(KeepPolicy) {
  return std::array<std::string_view, 3>{"failed", "all", "none"};
}

inline bool keeps_file(KeepPolicy policy, const RunOutcome& outcome) {
  return policy == KeepPolicy::all || (policy == KeepPolicy::failed && !outcome.passed());
}

struct Progress {
  std::uint64_t done = 0, wanted = 0, failed = 0;  // `failed` counts only this invocation's runs.
};
struct Options {
  unsigned jobs = 1;
  KeepPolicy keep = KeepPolicy::failed;
  std::function<bool()> go_on = [] { return true; };  // Called often, from many threads.
  // Called by one thread at a time.
  std::function<void(const Progress&)> told = [](const Progress&) {};
  // By run: those that another machine has done, and that only remain to be recorded.
  std::map<std::uint64_t, std::uint64_t> digests{};
};

// Returns false if `go_on` cancelled it; finished runs remain in the folder. A run that did not
// pass is repeated in order to record it, and must give the same result. Throws record::StoreError,
// and std::runtime_error for a bug.
bool run_sweep(const PreparedSweep& sweep, ResultsFolder& folder, const Options& options);

}  // namespace sweep
