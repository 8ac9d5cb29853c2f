// A plain run that goes on after the steady state, and knows nothing of handlers or kinds. Whatever keeps
// rising in it is a reason for doubt: the keys on a node, a gauge that should be low, or the work that a
// request takes.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// What has not settled, and what to do. Empty if all has.
std::string gap_in_soak(const Design& design, const LoadResult& usual);

}  // namespace review
