// Users see answers, and not stores. An answer may come from a cache of whole answers, from a fallback,
// or from a second store that holds a copy. These make reads of the original key of all that.
#pragma once
#include "labs/analysis/review/histories/ledger.h"

namespace review {

// If an endpoint answers with the value of a key, then each of its answers is a read of that key, even
// one for which no store was asked.
void add_unaudited_answers(const Ledger& ledger, const world::System& system, Accesses& accesses);
// A key is a copy of another if it only ever gets that one's values, by the same request or by a timer.
// Its reads then count as reads of the original.
void merge_copies(const Ledger& ledger, Accesses& accesses);

// A value with fixed text around it, such as a rendered page, is a copy too. This removes that text.
void unwrap_values(const world::System& system, Accesses& accesses);

// A read of a copy whose handlers only pass the user's value on, with a value that its original never
// had. Equal values would not show it as a copy. Null if there is none.
const Access* find_garbled_copy(const world::System& system, const Accesses& accesses);

}  // namespace review
