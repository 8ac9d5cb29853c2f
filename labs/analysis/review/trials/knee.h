// The highest rate that a system holds, and what gives way above it.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// Adds points to the curve until the knee lies between two near ones. They are short runs, but a
// verdict quotes the knee, and so that gets a soak.
void find_knee(Runner& runner, const Design& design, LoadTest& test);

// How long a trial lasts follows from its utilization. But where each request takes longer when there are more of them,
// as with a batch of writes, the knee is nearer than that says, and slow spells are rare and long.
Doubt gap_in_hidden_knee(Runner& runner, const Design& design, const LoadResult& load);
// A node that is far less busy than under a lighter load has two regimes, and that run has stayed in the better
// one. So its times are rough.
void mark_lucky_points(const Requirements& required, std::vector<LoadPoint>& curve);

}  // namespace review
