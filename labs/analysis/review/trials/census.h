// Growth is computed from the handlers (growth.h), which trusts their deletes to work and their keys to
// spread evenly. Where a node would fill up without either, a run counts the keys that really stay.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// Why the computed growth cannot be trusted, and what to do. Empty if it can.
std::string gap_in_census(Runner& runner, const Design& design, const LoadResult& usual);

}  // namespace review
