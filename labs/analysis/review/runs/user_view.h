// Users see answers, and not stores. An answer may come from a cache of whole answers, from a fallback,
// or from a second store that holds a copy. These make reads of the original key of all that.
#pragma once
#include "labs/analysis/review/runs/ledger.h"

namespace review {

// If an endpoint answers with the value of a key, then each of its answers is a read of that key, even
// one for which no store was asked.
void add_unaudited_answers(const Ledger& ledger, const world::System& system, Accesses& accesses);
// A key is a copy of another if it only ever gets that one's values, by the same request or by a timer.
// Its reads then count as reads of the original.
void merge_copies(const Ledger& ledger, Accesses& accesses);

// A value with fixed text around it, such as a rendered page, is a copy too. This removes that text.
void unwrap_values(const world::System& system, Accesses& accesses);

}  // namespace review
