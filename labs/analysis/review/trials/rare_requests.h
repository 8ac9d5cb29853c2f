// Requests that are too rare for the steady state to judge. A plain run with enough of them would take
// hours, so the two things that they depend on are tried apart. They meet the queues of the full load
// while they are more frequent, and cold caches and closed connections while the other load is light.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// Goes on from that steady state, and keeps the worst stretch.
void add_rare_requests(const Experiment& warm, const Design& design, LoadResult& all);

// Sent more often, a rare request finds its value in a cache and never fails at what lies behind. So each
// cached one is also sent with TTLs that are shorter in proportion. The worse of its two samples counts.
void add_failures_of_misses(const Experiment& warm, const Design& design, LoadResult& calm);

// A light load that leaves rare requests at their rate, or gives them one that a long run can judge.
Pace pace_for_rare_requests(const Experiment& experiment);

// One request of a rare kind may hold a worker for long. Each kind that a run of that length would
// hardly meet is sent once under the full load, and its harm to the others is weighted by its rate.
Doubt gap_in_rare_requests(const Design& design, const LoadResult& load, core::Duration length);

}  // namespace review
