// No checker has a model of a scan. But a scan is also a read of each key in its range: it has found that key,
// or it has not. As such reads, a list that lacks a user's new comment breaks the same promises as a get.
#pragma once
#include "labs/analysis/review/histories/ledger.h"

namespace review {

// Adds those reads, for the scans that handlers have made for users. A scan can have a thousand keys, so it
// gets only the likeliest to be missing: the newest few, and the newest of its own user.
void add_scanned_keys(const Ledger& ledger, Accesses& accesses);

}  // namespace review
