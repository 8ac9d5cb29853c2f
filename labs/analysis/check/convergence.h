// Eventual convergence: once writes stop and have had time to propagate, all reads of a key return
// the same value. There is no bound on how long that takes, so the history must mark when enough
// time has passed: `mark quiet` in a run, History::quiet().
//
// For each process and key, the check uses the last read that began after all writes to the key had
// ended, and after the mark if there is one. These reads must agree, including siblings. The result
// is unknown if they disagree and there is no mark, or if no key was read by two processes in that
// period. Lost writes do not violate this promise.
#pragma once
#include <vector>

#include "labs/analysis/check/linearizability.h"

namespace check {

struct ConvergenceResult {
  Verdict::Answer answer{};
  // Two reads that differ, and the writes that they may have seen.
  std::vector<std::size_t> operations;
  std::string reason;  // Why the result is unknown.
};
ConvergenceResult check_convergence(const History& history, Model model);

}  // namespace check
