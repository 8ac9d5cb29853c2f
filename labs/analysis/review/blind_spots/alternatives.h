// A proxy may send the same request to several groups. One of them may be a standby that no search reaches, and
// what it leaves undone is in no ledger. So their ways through the system are compared.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"

namespace review {

// They use different stores, and one of those is written.
std::optional<BlindSpot> choice_between_stores(const world::System& system);
// One of them confirms a request without the write that another makes.
std::optional<BlindSpot> choice_not_to_write(const world::System& system);

}  // namespace review
