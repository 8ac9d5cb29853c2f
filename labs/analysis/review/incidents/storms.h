// A group that has been overloaded may stay so, because its callers repeat their calls or have given up on those
// in its queue (Bronson et al., Metastable Failures in Distributed Systems, 2021).
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// How many times as many calls the busiest group gets, because some are repeated.
double amplification(const LoadResult& load);
// For a system that stays down: what to change. It begins with a space.
std::string advice_for_storm(const LoadResult& load);

}  // namespace review
