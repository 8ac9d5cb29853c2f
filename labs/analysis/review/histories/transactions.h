// From transactions to single keys, and from single keys to whole requests.
#pragma once
#include "labs/analysis/review/histories/ledger.h"

namespace review {

// Each step becomes an access with the times of its transaction, so that the checkers of single keys can judge it.
Accesses split_transactions(const Accesses& calls);

// To its user, a request is one transaction, however many calls its handlers make. So each of these has all
// that one request has read and written before its answer. Other calls stay by themselves.
Accesses requests_as_transactions(const Ledger& ledger, const world::System& system);

}  // namespace review
