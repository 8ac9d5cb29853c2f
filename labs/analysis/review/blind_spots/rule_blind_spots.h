// Ways to break a business rule that a search is unlikely to meet, and that the handlers show.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"

namespace review {

std::optional<BlindSpot> rule_blind_spot(const world::System& system, const world::Rule& rule,
                                         const ActionCounts& counts);

}  // namespace review
