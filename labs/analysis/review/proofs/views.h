// A view is a key that a subscriber writes, because some row has changed. The checkers pair it with
// that row only if it is a plain copy of a user's value. So it must follow from the handlers that it converges:
// each change of the row reaches the view's key for that very row, and in order. Or else a timer renews it.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"

namespace review {

std::optional<BlindSpot> diverging_view(const world::System& system, Consistency required);
// For a view that a timer writes, from a list of the keys that have changed.
std::optional<BlindSpot> diverging_polled_view(const world::System& system, Consistency required);

}  // namespace review
