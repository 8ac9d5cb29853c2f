// A week in fast motion. Each slow timer runs as often as it would in that time, in the real order and with its
// real `{tick}`, under a light load. That shows whatever its steps add up to, without any rule for each of them.
#pragma once
#include "labs/analysis/review/trials/soak.h"

namespace review {

// Goes on from the end of that soak, as far as is affordable, and adds what is then in doubt. Timers outrun the
// users here, so nothing counts as a miss. `trial` is that of the usual load.
void add_week_of_jobs(Experiment& experiment, const Design& design, const LoadResult& trial,
                      Soak& soak);

}  // namespace review
