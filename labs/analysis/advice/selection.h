// Chooses architectures by labs/course/design/selection.toml, and turns each into a design of the right size.
#pragma once
#include "labs/analysis/advice/advice.h"
#include "labs/analysis/advice/needs.h"

namespace advice {

// Two or three, not reviewed yet. Their texts have a title and a system.
std::vector<Candidate> select_candidates(const Needs& needs);

}  // namespace advice
