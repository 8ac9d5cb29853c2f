// What a store without a leader keeps follows from its quorums, and from where its nodes are.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"

namespace review {

bool is_leaderless(const world::Group& store);

// Whether that read asks at least one of the nodes that have confirmed that write.
bool quorums_overlap(const world::System& system, const DataUse& write, const DataUse& read);

// Its connection may leave out some of the nodes that hold its key.
bool asks_all_copies(const world::System& system, const DataUse& read);

// A write is lost if all the nodes that have confirmed it die before the others have a copy.
std::optional<BlindSpot> loss_of_write_quorum(const world::System& system,
                                              const Requirements::Survival& required);

// Quorums that overlap are no help if the newer write has the older timestamp.
std::optional<BlindSpot> write_behind_slow_clock(const world::System& system,
                                                 core::Duration clock_error);

}  // namespace review
