// A gateway may send a few requests along a route that no short run takes. In these variants, all take it.
#pragma once
#include "labs/analysis/review/trials/worst_case.h"

namespace review {

std::vector<WorstCase> with_rare_routes(const Design& design, const LoadResult& usual);

}  // namespace review
