// A cache's hit rate follows from the request rate of each key: Che, Tung, Wang, Hierarchical Web
// Caching Systems (2002) for evictions, and Jung, Berger, Balakrishnan, Modeling TTL-based Internet
// Caches (2003) for expiry.
#pragma once
#include <vector>

#include "mechanisms/core/load_model.h"

namespace catalog {

inline constexpr double kForEver = 1e12;  // Seconds.

// A number of keys, each of which gets this share of all requests.
struct KeyPopularityClass {
  double keys = 1, part = 0;
};
std::vector<KeyPopularityClass> key_popularity_classes(
    const core::LoadModel::KeyDistribution& distribution);

// `drops`: writes per second that evict the key from the cache.
double estimate_hit_rate(const std::vector<KeyPopularityClass>& keys, double reads, double drops,
                         double ttl, double entries);

}  // namespace catalog
