// Executes many runs in parallel, one thread each, since worlds share no state.
#pragma once
#include <cstddef>
#include <functional>

#include "labs/analysis/compare/figures.h"

namespace compare {

// Calls work(0) .. work(count - 1) in any order. `told` is called on the caller's thread; if it
// throws, no more work is started. `stopped` tells long-running work that it was cancelled.
// Exceptions from `work` propagate once all threads have finished.
void parallel_for(
    std::size_t count, unsigned jobs,
    const std::function<void(std::size_t which, const std::function<bool()>& stopped)>& work,
    const Progress& progress);

}  // namespace compare
