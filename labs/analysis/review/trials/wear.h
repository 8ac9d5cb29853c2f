// What a system becomes after more writes than a soak can afford. Its data depends only on the writes, so
// a run that leaves out most reads gets there sooner: keys are deleted, values grow, and counters drift. Slow timers are started several times.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// Large values under new keys make a store rewrite its disk again and again, which takes time without
// events. This is as many events a second as would take that time.
double cost_of_new_data(const world::System& system);
// How long the usual load may run for the price of so many events.
core::Duration time_for_new_data(const Design& design, double events);

// Goes on from the end of a soak, and measures that state. Nullopt if it would be much the same.
std::optional<LoadResult> measure_worn(Experiment& experiment, const Design& design,
                                       const LoadResult& soak);

// A pause that grows with the data, such as that for a snapshot, passes any limit in time. Empty unless
// such pauses also take a larger share of the time than the requirements leave.
std::string gap_in_pauses(const Experiment& experiment, const Design& design);

// Starts each slow timer that writes as often as it runs in a week, as far as that is affordable. The load is
// light, so this suits only rules about stored values.
void run_week_of_jobs(Experiment& experiment, const Design& design);

}  // namespace review
