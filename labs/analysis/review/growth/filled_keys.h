// In a week the users write most of their keys, and requests then find rows, pass checks and fan out where
// those of a new system do not. A model with few keys gets to the same state in seconds.
#pragma once
#include "labs/analysis/review/trials/worst_case.h"

namespace review {

// Returns whether any users had more keys than that, or were more people.
bool limit_keys_and_users(world::System& system, double most);

// Nullopt unless requests do more in that state than they have done in the trial.
std::optional<WorstCase> with_filled_keys(Runner& runner, const Design& design,
                                          const ActionCounts& measured);

// With the values that requests extend at the size that they have after a week, as initial data. Nullopt if none gets large.
std::optional<WorstCase> with_grown_values(const Design& design, const LoadResult& usual);

}  // namespace review
