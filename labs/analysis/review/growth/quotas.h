// Counters with a `limit` that is reached only after hours or days: on average, or else by chance.
#pragma once
#include "labs/analysis/review/diagnosis.h"
#include "labs/analysis/review/runs/inflows.h"

namespace review {

// Nullopt unless so many requests find it used up within a week that the load does not hold.
std::optional<Cause> diagnose_quota(const Inflow& counters, const KeySkew& skew);
// For a requirement that leaves room for only that share of failures. Empty if it is enough.
std::string gap_in_quota_chances(const Design& design, const LoadResult& usual, double spare,
                                 bool includes_peak);
// For a requirement that needs every message: a subscriber must not find one used up even once in a week.
std::string gap_in_quotas_of_messages(const Design& design, const LoadResult& usual);
// For survival: a fault may strike at the moment when a timer is to reset one.
std::string gap_in_missed_resets(const Design& design, const LoadResult& usual);
// What the computation would have to guess.
std::string gap_in_amounts(const DataUses& uses);
// A counter without a `limit` has one too. Empty unless it may reach that within a month.
std::string gap_in_number_ranges(const Design& design, const LoadResult& usual);

}  // namespace review
