// Whether requests that overlap can act as no order of them would. Such a race may happen only once for
// each key, as when a name is claimed, so a search with a few keys soon has no chance to see it.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"

namespace review {

// Only `serializable` asks for that.
std::optional<BlindSpot> gap_in_isolation(const world::System& system, Consistency required);

// A request that is refused must have no effect, but a counter with a limit counts it all the same.
std::optional<BlindSpot> visible_refusal(const world::System& system, Consistency required);

}  // namespace review
