// A step with a condition may be rare in a trial and common a week later, once counters have risen and
// keys have filled. A verdict stands only if the trial has seen such a step as often as it will ever
// run, or if the verdict is the same when the step always runs.
#pragma once
#include "labs/analysis/review/runs/experiment.h"

namespace review {

using Branches = std::map<ActionId, handlers::Action>;

Branches unsettled_branches(Runner& runner, const Design& design, const ActionCounts& measured);
Design with_branches_taken(const Design& design, const Branches& branches);

}  // namespace review
