// Where a call or a message can happen again: by a retry, by a second delivery, or by a fan-out.
#pragma once
#include "labs/analysis/review/runs/data_uses.h"

namespace review {

// The lengths of those beginnings of the path that end in such a hop.
std::vector<std::size_t> repeats_of(const world::System& system, const std::vector<Hop>& path);
// The first call on that path whose caller gives up on an attempt, and makes a new one. Null if there is none.
const Hop* first_retry(const world::System& system, const std::vector<Hop>& path);

}  // namespace review
