// More nodes do not help a key that many requests want at once. Each of these is a sentence with a space
// before it, or else empty.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// If transactions would hold one key of that store for much of the time. `hottest_share`: of the requests that
// have the most popular of the users' keys. With 0, only the keys that the handlers spell out are suspected.
std::string describe_hot_row(const LoadResult& load, const world::Group& store,
                             double hottest_share = 0);

// If one key explains at least half of what the busiest node has to do.
// Empty if too few attempts are aborted to matter for a percentile.
std::string describe_conflicts(const LoadResult& load);
std::string describe_hot_key(const LoadResult& load);

// What to do about the waits for a lock of that group.
std::string describe_hot_lock(const LoadResult& load, const world::Group& locks);

}  // namespace review
