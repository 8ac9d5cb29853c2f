// A new system is faster and cheaper than one that has run for a week: its reads find nothing, all its
// data fits in memory, and its token buckets are full. Trials of the load start without those advantages.
#pragma once
#include "labs/analysis/review/design.h"

namespace review {

// Some of its keys are renamed, so it does not suit a trial that looks at the data.
world::System aged_system(const Design& design, double rate);

// The keys of large values that it could not be given, so that reads still find nothing. May be empty.
std::string missing_large_values(const world::System& aged, double rate);

// How many times later the design as drawn comes to harm that its aged system shows after that delay. It
// is 1 if a time that was left as it is may be the cause.
double shortening_behind(const world::System& drawn, const world::System& aged,
                         core::Duration delay);

}  // namespace review
