// A timer that deletes old rows keeps a disk from filling only as long as its node is up.
#pragma once
#include "labs/analysis/review/design.h"

namespace review {

// Empty unless a store is full before the only node with its cleanup has been repaired.
std::string gap_in_cleanups(const Design& design);

}  // namespace review
