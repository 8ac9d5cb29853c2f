// The traffic between servers that a run lacks, because its values have not yet grown for a week.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// Answers to the users count only on the hops that no cache can spare them.
enum class Grown : std::uint8_t { answers, others };

// For one second of the usual load. It leaves out what goes to the users, which answer_bytes() has.
Usage grown_traffic(const Design& design, const LoadResult& usual, Grown what);

}  // namespace review
