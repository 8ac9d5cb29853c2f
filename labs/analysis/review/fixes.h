// Searches for a change that meets a missed requirement. Remedies for the causes are applied and run;
// if none is enough, the best stays and the search goes on with the causes that are left. A change is reviewed
// against all requirements before it is offered.
#pragma once
#include "labs/analysis/review/verdicts.h"

namespace review {

// Empty if nothing that was tried comes closer. One that breaks any of the `kept` is a last resort.
std::optional<Fix> find_fix(Examination& original, const Judgment& missed,
                            const std::vector<Topic>& kept);
// For the budget: takes away the nodes that are needed least, as long as the `kept` stay met.
std::optional<Fix> find_saving(Examination& original, const std::vector<Topic>& kept);

}  // namespace review
