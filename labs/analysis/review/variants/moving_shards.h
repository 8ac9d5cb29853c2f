// A store that splits its shards spreads them over all its nodes as it grows. The trials see it young, when a whole
// region of it may have nothing to do yet.
#pragma once
#include "labs/analysis/review/trials/worst_case.h"

namespace review {

// Variants in which the first shards begin in each of the store's other places. Empty if no region is idle.
std::vector<WorstCase> with_moved_shards(const Design& design, const LoadResult& usual);

// Empty unless a split may part the keys of a transaction.
std::string gap_in_splits(const world::System& system);

}  // namespace review
