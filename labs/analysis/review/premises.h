// What a verdict takes for granted, as sentences that follow it.
#pragma once
#include "labs/analysis/review/examination.h"

namespace review {

// What a load that is met takes for granted, as sentences that each begin with a space.
std::string premises_of_load(Examination& examination);
std::string premise_of_peak_length(const Requirements& required);

}  // namespace review
