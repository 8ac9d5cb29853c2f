// A key may stand for the deal of the hour or the report of the day. All its calls go to one shard, and after the
// next change to another. The trials meet only a few of those shards.
#pragma once
#include "labs/analysis/review/trials/worst_case.h"

namespace review {

// Variants in which such keys stay where they do most harm. Empty if it makes no difference where they are.
std::vector<WorstCase> with_pinned_keys(Runner& runner, const Design& design);

}  // namespace review
