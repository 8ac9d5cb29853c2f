// Requests arrive at random, so once in a week many more come at once than any run has seen, or several for
// the same key. Users hardly notice that, unless it leaves the system stuck. But a rule about messages allows
// no exception, and one refusal by a limiter, one aborted transaction or one wait for a lock can break it. So
// those moments are staged.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// The most arrivals within `window` that are worth a trial, if each of `streams` gets `rate` a second for
// `horizon`. All times are in seconds.
int densest_arrivals(double rate, double window, double horizon, double streams = 1);

// Whether one of the bursts is as long as that period, at that rate.
bool has_burst_for(double period, double rate);

// `load` must hold. It lasts that many seconds in a week.
Doubt gap_in_coincidences(Runner& runner, const Design& design, const LoadResult& load,
                          double horizon);
// `steady` has just ended, and that state lasts for `horizon` seconds.
Doubt gap_after_bursts(Experiment warm, const Design& design, const LoadResult& steady,
                       double horizon);

}  // namespace review
