// A handler's own put or delete can destroy a write that was confirmed. To the store that is just a later
// write, so neither a read back nor a checker objects. Each one must therefore be shown to be harmless: in
// any order of parallel steps, with a crash after any step, and with any other request in between.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"

namespace review {

std::vector<BlindSpot> harmful_overwrites(const world::System& system);

// The first of them whose key some user reads.
std::optional<BlindSpot> visible_overwrite(const world::System& system, Consistency required);

}  // namespace review
