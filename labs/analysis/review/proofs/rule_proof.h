// Whether the handlers keep a business rule, whatever the order of the requests, and wherever a crash
// cuts one short.
//
// A search can show that a rule is broken, but not that it is kept: the one bad order may be too rare, or
// begin only once a stock has run out. So a rule is met only if it also has a proof. The proof takes for
// granted that each call of a store is atomic, which is what the search tries.
//
// A sound design may have no proof. The result then names the step at which the argument fails.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"

namespace review {

// The systems are the versions of a design that may serve side by side. Nullopt if there is a proof.
std::optional<BlindSpot> gap_in_proof(const std::vector<const world::System*>& versions,
                                      const world::Rule& rule);

}  // namespace review
