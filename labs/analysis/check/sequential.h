// Sequential consistency (Lamport: How to Make a Multiprocessor Computer That Correctly Executes
// Multiprocess Programs, 1979): is there a single order of all operations, preserving each
// process's order, in which one copy of the object would return the same results? Real time is
// ignored, so an operation may be ordered after one that another process started later. It is not
// local: all keys must fit into one order.
//
// The problem is NP-complete (Gibbons and Korach: Testing Shared Memories, 1997). The search
// advances through the processes (Wing and Gong's algorithm, with per-process positions as the
// frontier). A matching read is taken immediately; a write is postponed while a pending read needs
// the value that it would permanently overwrite; dead-end positions and states are memoized.
#pragma once
#include <string>

#include "labs/analysis/check/object_model.h"

namespace check {

// `kept`, `broken`, or `unknown` with a reason.
Verdict find_sequential_order(const History& history, Model model, const SearchLimits& limits,
                              TimeBudget& work);

}  // namespace check
