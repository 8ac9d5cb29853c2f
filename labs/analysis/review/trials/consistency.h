// Searches for a history that breaks the required consistency.
#pragma once
#include "labs/analysis/review/doubt.h"
#include "labs/analysis/review/trials/search.h"

namespace review {

Finding search_consistency(Runner& runner, const Design& design, std::size_t runs, bool shrinks);
// Why some requests of the users are not guaranteed to be linearizable.
std::vector<std::string> doubts_about_linearizability(const world::System& system);

// Nothing declares that one endpoint shows a copy of what another does. But if both give the same answer after
// hundreds of requests, then that is likely, and a fault must not part them for good.
Doubt gap_between_answers(Runner& runner, const Design& design);

}  // namespace review
