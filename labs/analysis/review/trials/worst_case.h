// Some work is rare in a trial and common a week later: a step whose condition holds once counters have
// risen and keys have filled, or a flush that is put off. A verdict stands only if it is the same
// for the design in which all such work is done at once.
#pragma once
#include "labs/analysis/review/runs/experiment.h"

namespace review {

struct WorstCase {
  Design design;
  std::string gap;  // What to say if a requirement is not met there.
};
// Nullopt if the trial has seen all work as often as it will ever run.
std::optional<WorstCase> worst_case_of(Runner& runner, const Design& design,
                                       const ActionCounts& measured);

}  // namespace review
