// A crash or a pause does harm only at certain steps, and random faults seldom meet those. So one or two
// requests are sent to an idle system, again and again, and each time a subscriber or a timer is interrupted at
// another step (Yang et al., MoDist, 2009). Once all is repaired, the run must end as it does without a fault.
//
// The run without a fault is the only judge. So these trials also find flaws that no proof has a name for.
#pragma once
#include "labs/analysis/review/trials/search.h"

namespace review {

// Users must come to read the same values, whether a node crashes after a step, is cut off before it, or pauses
// before a write while a later request passes it.
Finding search_wrong_answers(Runner& runner, const Design& design);

// If a node restarts after any step, each write must still be made, and each timer must finish again.
Finding search_lost_writes(Runner& runner, const Design& design);
Finding search_stopped_timers(Runner& runner, const Design& design);

}  // namespace review
