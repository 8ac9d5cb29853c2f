// The keys and values of a system's requests may later be others than any run has had.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// Empty unless that may overturn what this soak of the usual load has shown.
std::string gap_in_inputs(const Design& design, const LoadResult& soak);

}  // namespace review
