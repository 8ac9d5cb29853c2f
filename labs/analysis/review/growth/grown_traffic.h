// The traffic between servers that a run lacks, because its values have not yet grown for a week.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// Answers to the users count only on the hops that no cache can spare them.
enum class Grown : std::uint8_t { answers, others };

// For one second of the usual load. It leaves out what goes to the users, which answer_bytes() has.
Usage grown_traffic(const Design& design, const LoadResult& usual, Grown what);

// A slow timer is billed by one run, whose calls may all have gone to the nearest node. This is how much more they
// carry between zones and regions in one second, if they go to any.
Usage traffic_of_farther_calls(const Design& design, const LoadResult& usual);

}  // namespace review
