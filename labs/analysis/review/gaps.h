// A verdict is "met" only if its runs have left nothing out.
#pragma once
#include "labs/analysis/review/examination.h"

namespace review {

// What the runs have left out that could overturn this verdict, and what to do. Empty if nothing.
Doubt gap_in_trials(Examination& examination, Topic topic);

// What a load that is met takes for granted, as sentences that each begin with a space.
std::string premises_of_load(Examination& examination);
std::string premise_of_peak_length(const Requirements& required);

}  // namespace review
