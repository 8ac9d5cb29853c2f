// Fills the plain tables of a run file from its events. Requests and subscriptions come from an account of its
// own, so the tables say what every screen says.
#pragma once
#include "labs/engine/record/plain_tables.h"

namespace outcome {

// For record::RunStore::Options. The recording must outlive it.
std::unique_ptr<record::TableSource> make_table_builder(const record::Recording& recording);

}  // namespace outcome
