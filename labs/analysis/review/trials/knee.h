// The highest rate that a system holds, and what gives way above it.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// Adds points to the curve until the knee lies between two near ones. They are short runs, but a
// verdict quotes the knee, and so that gets a soak.
void find_knee(Runner& runner, const Design& design, LoadTest& test);

}  // namespace review
