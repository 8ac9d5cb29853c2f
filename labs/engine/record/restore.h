// Makes a recording from the plain tables of a file whose blocks this program cannot read. It has commands, roles,
// metrics and tallies, so summaries, plots and comparisons work on it as on any other. It has no messages, no single
// operations and no states of nodes, and its times are exact only to kTableInterval.
#pragma once
#include <memory>

#include "labs/engine/record/run_file.h"

namespace record {

// The file is untrusted. Throws BadRun or StoreError.
std::shared_ptr<Recording> restore_from_tables(Database& db, RunHeader header, core::Time end);

}  // namespace record
