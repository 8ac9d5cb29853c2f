// A young cache has room for everything. These give `system` the caches that it has after a week, and return what
// to say if a requirement is not met with them. That is empty if they have changed nothing.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// Values that have grown leave room for fewer entries.
std::string crowd_caches(const Design& design, const LoadResult& usual, world::System& system);
// Keys that name an edition or a time leave old entries behind. What happens once those fill the cache depends on
// its policy, and a cache with room for only a few editions shows that within a run.
std::string fill_caches(const Design& design, world::System& system);

}  // namespace review
