// What a verdict takes for granted, as sentences that follow it.
#pragma once
#include "labs/analysis/review/examination.h"

namespace review {

// What a verdict takes for granted, as sentences that each begin with a space.
std::string premises_of_load(Examination& examination);
// If too many requests fail only in the stretch with a timer.
std::string premise_of_job(const LoadResult& load);
std::string premise_of_peak_length(const Requirements& required);
std::string premise_of_bound(const world::System& system, const world::Rule& rule);
std::string premise_of_scans(const world::System& system);

}  // namespace review
