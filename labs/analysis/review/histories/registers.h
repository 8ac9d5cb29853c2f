// Each key of a store can be linearizable while the users still get wrong answers, because a handler reads
// the wrong key, or its keys in the wrong order. So this history has only what users have sent and been told.
//
// If one endpoint saves the user's value and another answers with it, then together they are a register for
// each of the users' keys, whatever lies between them.
#pragma once
#include "labs/analysis/review/histories/ledger.h"

namespace review {

// The requests of those endpoints, as puts and gets. One history for each endpoint that reads.
std::vector<Accesses> register_histories(const Ledger& ledger, const world::System& system);

}  // namespace review
