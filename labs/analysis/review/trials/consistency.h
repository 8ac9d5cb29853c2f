// Searches for a history that breaks the required consistency.
#pragma once
#include "labs/analysis/review/trials/search.h"

namespace review {

Finding search_consistency(Runner& runner, const Design& design, std::size_t runs, bool shrinks);
// Why some requests of the users are not guaranteed to be linearizable.
std::vector<std::string> doubts_about_linearizability(const world::System& system);

}  // namespace review
