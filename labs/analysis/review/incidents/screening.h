// A full trial is too costly for every node, link and pair, and a role does not tell which of them holds the
// key that everyone needs. So each of those faults gets a few seconds, and the worst get a full trial.
#pragma once
#include "labs/analysis/review/incidents/faults.h"

namespace review {

// For each title, adds the fault that does most harm, if that is far more than those in the list do.
void add_worst_victims(Runner& runner, const Baseline& baseline, FaultType type,
                       std::vector<Fault>& faults);

}  // namespace review
