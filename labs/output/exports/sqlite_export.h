// A run or a sweep as an ordinary SQLite database, with typed and indexed tables and nothing compressed.
#pragma once
#include "labs/analysis/sweep/results_folder.h"
#include "labs/output/exports/atomic_output.h"

namespace exports {

// The tables `runs`, `settings` and `figures`. Throws sweep::BadSweep or record::StoreError.
void write_sweep_database(const sweep::SweepResults& results, AtomicOutput& out);

}  // namespace exports
