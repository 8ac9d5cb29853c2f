// What handlers can get wrong above a store that keeps all its promises.
#pragma once
#include "labs/analysis/review/trials/search.h"

namespace review {

// These two make no run if no handler could have the flaw. A finding's `store` is the handler's group.
//
// One request adds to a counter or a list twice, because a call was retried or a message came again.
Finding search_doubled_effects(Runner& runner, const Design& design, bool shrinks);
// Two requests read the same value, and each then writes as if the other had not.
Finding search_lost_updates(Runner& runner, const Design& design, bool shrinks);

// Only the runs that could have broken the rule are counted.
Finding search_broken_rule(Runner& runner, const Design& design, const check::Rule& rule,
                           bool shrinks);

}  // namespace review
