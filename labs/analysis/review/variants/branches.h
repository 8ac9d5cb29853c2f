// Variants in which conditional steps always run, or never do.
#pragma once
#include "labs/analysis/review/trials/worst_case.h"

namespace review {

using Branches = std::map<ActionId, handlers::Action>;

// Leaves those steps with only that condition. Returns their list, in words.
std::string set_conditions(const Branches& branches, const std::string& unless,
                           world::System& system);

// The parts of those steps that are worth a variant, since one step may undo what two others do together. Of up to
// four steps, that is every part. Of more, it is each step alone and all but each. The whole is not among them.
std::vector<Branches> parts_of(const Branches& branches);

// One slow message breaks a rule about lag. It may meet all conditional waits at once, and find the caches of the
// `rare` steps cold. Nullopt if there is no such rule, or if the trials have seen that.
std::optional<WorstCase> with_slowest_path(const Design& design, const Branches& rare);

}  // namespace review
