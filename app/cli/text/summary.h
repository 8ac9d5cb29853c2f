// Output shared by run, show and export: a run's origin, the command that reproduces it, and its
// totals.
#pragma once
#include <string>

#include "labs/engine/record/event.h"
#include "labs/guide/lab_state.h"

namespace cli {

// faultline 0.1.0  lab raft-elections  simulated  seed 1  raft.voters=1
std::string format_run_header(const record::RunHeader& header);
// What users and subscribers got: the sentences of outcome::summarize(), and then their figures.
std::string format_summary(const guide::LabState& facts);
// How much there was of time, events and messages.
std::string format_counts(const guide::LabState& facts, std::uint64_t events);
// again: faultline run raft-elections --seed 1 --set raft.voters=1
std::string rerun_command(const std::string& lab, const record::RunHeader& header);
// True if the lab is identical to a built-in one, so its name is enough to reproduce the run.
bool is_catalog_lab(const record::RunHeader& header);

}  // namespace cli
