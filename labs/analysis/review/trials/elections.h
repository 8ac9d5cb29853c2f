// Chance decides which node wins an election, and the other trials see only one winner. That matters if
// the candidates are in several regions.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// Empty unless a leader in another region would overturn that verdict at the usual load.
std::string gap_in_elections(Runner& runner, const Design& design, Topic topic);

}  // namespace review
