// An `add` needs two whole numbers: its amount, and what its key holds. With text in place of either, it fails or
// ends its handler, and it does so again in every attempt. That text may be written only after weeks.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"

namespace review {

// The first `add` of a handler that may meet text which another step has written.
std::optional<BlindSpot> text_in_number(const world::System& system);

}  // namespace review
