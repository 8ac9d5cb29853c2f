// The weaker promises for counters and sets. The usual checkers must know which write a read has
// seen, and a sum does not tell. But if a value only grows, a user must never see less than before.
#pragma once
#include "labs/analysis/check/promise.h"
#include "labs/analysis/review/histories/ledger.h"

namespace review {

// Moves out the accesses of all keys that anything adds to or inserts into.
Accesses take_growing_values(Accesses& accesses);
// The first read that breaks the promise in this way, or null. For convergence, the reads after the
// event `quiet` must agree.
const Access* find_step_back(const Accesses& accesses, check::Promise promise, std::uint64_t quiet);
// Whether the promise is kept if there is no such read.
bool step_back_decides(const Accesses& accesses, check::Promise promise);

}  // namespace review
