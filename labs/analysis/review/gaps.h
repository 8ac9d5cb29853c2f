// A verdict is "met" only if its runs have left nothing out.
#pragma once
#include "labs/analysis/review/examination.h"

namespace review {

// What the runs have left out that could overturn this verdict, and what to do. Empty if nothing.
Doubt gap_in_trials(Examination& examination, Topic topic);

}  // namespace review
