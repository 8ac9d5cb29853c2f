// The verdict on a budget: the bill of the usual load, and what may come on top of it.
#pragma once
#include "labs/analysis/review/judgment.h"

namespace review {

Judgment judge_budget(Examination& examination);

// These begin with "But". `messages` is as in LoadResult::unbilled.
std::string gap_in_bill(const std::string& messages);
std::string gap_in_later_costs(Examination& examination,
                               const Soak& soak);  // Empty if there is none.

std::string premises_of_budget(Examination& examination);

}  // namespace review
