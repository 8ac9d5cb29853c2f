// The verdict on `survive`. Smaller disasters come first, and then all of them again at the peak.
#pragma once
#include "labs/analysis/review/judgment.h"

namespace review {

// It begins with the stage `first`, since a fix is most likely to fail where its design has.
Judgment judge_survival(Examination& examination, std::size_t first);

}  // namespace review
