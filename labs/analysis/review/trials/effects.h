// Searches for a run in which one of the world's checks of effects (labs/engine/world/effects/) finds
// something. A finding's `store` is the group in which that has shown.
#pragma once
#include "labs/analysis/review/trials/search.h"

namespace review {

// For one of world::hazards_of() the system.
Finding search_hazard(Runner& runner, const Design& design, core::Weakness hazard, bool shrinks);
// Only the runs that could have broken the rule are counted.
Finding search_broken_rule(Runner& runner, const Design& design, const world::Rule& rule,
                           bool shrinks);

}  // namespace review
