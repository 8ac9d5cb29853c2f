// A store without a leader has no failover. It loses a write if all the nodes that have confirmed it die
// before the others have a copy, which follows from its quorum and from where its nodes are.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"

namespace review {

std::optional<BlindSpot> loss_of_write_quorum(const world::System& system,
                                              const Requirements::Survival& required);

}  // namespace review
