// The growth that a soak has shown. It corrects the one that is computed from the handlers.
#pragma once
#include "labs/analysis/review/runs/census.h"
#include "labs/analysis/review/trials/soak.h"

namespace review {

// If nothing were deleted, and all new keys went to it.
bool could_fill_a_node(const world::System& system, const Inflows& inflows);
// From a census of that length, under the usual load.
void add_growth(const Design& design, const Census& census, core::Duration length, Soak& soak);

}  // namespace review
