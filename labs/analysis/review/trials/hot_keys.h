// More nodes do not help a key that many requests want at once. Each of these is a sentence with a space
// before it, or else empty.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// Whether the calls to that store spend much of their time on each other.
bool is_contended(const LoadResult& load, const world::Group& store);
// How often the transactions in that store wait or conflict, and over which key. Empty if that is too seldom to
// matter for a percentile.
std::string describe_contention(const LoadResult& load, const world::Group& store);

// If one key explains at least half of what the busiest node has to do.
std::string describe_hot_key(const LoadResult& load);

// What to do about the waits for a lock of that group.
std::string describe_hot_lock(const LoadResult& load, const world::Group& locks);

}  // namespace review
