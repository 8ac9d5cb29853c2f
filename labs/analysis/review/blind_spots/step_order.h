// Harm that comes from the order of a handler's steps, although no store loses a write.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"

namespace review {

// A fault seldom strikes at the very moment of such a write.
std::optional<BlindSpot> stored_fallback(const world::System& system);

// A row that a handler uses as a lock, and that nothing removes within that time if its node dies.
std::optional<BlindSpot> abandoned_claim(const world::System& system, core::Duration patience);

// Requests that take locks in different orders may meet only once in days.
std::optional<BlindSpot> possible_deadlock(const world::System& system);

}  // namespace review
