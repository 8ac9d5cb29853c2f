// Work that is lost between two steps of a handler, although no store loses a write.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"

namespace review {

std::vector<BlindSpot> losses_between_steps(const world::System& system);

// A fault seldom strikes at the very moment of such a write.
std::optional<BlindSpot> stored_fallback(const world::System& system);

}  // namespace review
