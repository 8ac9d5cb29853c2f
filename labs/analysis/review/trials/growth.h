// Data that grows until something is full. That takes too long to run, so it is computed from the
// handlers, under the usual load.
#pragma once
#include "labs/analysis/review/diagnosis.h"

namespace review {

// One for each disk, memory, value or quota that is full within a week.
Causes diagnose_growth(const Design& design, const LoadResult& usual);
// Why growth may overturn what a run has shown, and what to do. Empty if it does not.
std::string gap_in_growth(const Design& design, const LoadResult& usual);
// What the stores gain in that many seconds, with all copies.
double bytes_added(const Design& design, const LoadResult& usual, double length);

}  // namespace review
