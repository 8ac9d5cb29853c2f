// A comparison in three sentences: what was changed, what clients noticed, and which metrics moved
// most.
#pragma once
#include <string>
#include <vector>

#include "labs/analysis/compare/run_comparison.h"

namespace compare {

// For one run against the baseline, both named by their letters. Empty for the baseline itself, and
// if one of the two cannot be read.
std::vector<std::string> summarize(const RunComparison& compared, std::size_t run);

}  // namespace compare
