// The traffic between servers that a run lacks, because its values have not yet grown for a week.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// For one second of the usual load. It leaves out what goes to the users, which answer_bytes() has.
Usage grown_traffic(const Design& design, const LoadResult& usual);

}  // namespace review
