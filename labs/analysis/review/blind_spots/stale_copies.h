// A copy in a store never expires. A checker finds each of the two keys consistent by itself, while the
// users go on reading the old value.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"

namespace review {

// For a copy that a request makes, and that some write of its original can leave behind.
std::optional<BlindSpot> stale_copy(const world::System& system, Consistency required);

}  // namespace review
