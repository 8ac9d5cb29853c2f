// Executes a sweep's remaining runs in parallel. Threads suffice: worlds share no state, and a mechanism's failed CHECK is caught
// at the step boundary and recorded as a crash of that node. Any other exception is a bug in the program; it ends the sweep and
// names the run.
#pragma once
#include <functional>

#include "labs/analysis/sweep/folder.h"

namespace sweep {

// Which runs keep a run file for later inspection.
enum class Keep : std::uint8_t { failed, all, none };
constexpr auto names(Keep) { return std::array<std::string_view, 3>{"failed", "all", "none"}; }

struct Progress {
  std::uint64_t done = 0, wanted = 0, failed = 0;  // `failed` counts only this invocation's runs.
};
struct Options {
  unsigned jobs = 1;
  Keep keep = Keep::failed;
  std::function<bool()> go_on = [] { return true; };                   // Called often, from many threads.
  std::function<void(const Progress&)> told = [](const Progress&) {};  // Called by one thread at a time.
};

// Returns false if `go_on` cancelled it; finished runs remain in the folder. A run that did not pass is repeated in order to
// record it, and must give the same result. Throws record::StoreError, and std::runtime_error for a bug.
bool do_all(const Prepared& sweep, Folder& folder, const Options& options);

}  // namespace sweep
