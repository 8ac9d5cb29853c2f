#include "labs/analysis/capacity/hit_rate.h"

#include <algorithm>
#include <cmath>

namespace catalog {

std::vector<KeyPopularityClass> key_popularity_classes(
    const core::LoadModel::KeyDistribution& distribution) {
  const double count = std::max(1.0, static_cast<double>(distribution.count));
  const double hot = static_cast<double>(distribution.hot);
  const double hot_share = distribution.hot_share;
  std::vector<KeyPopularityClass> classes;
  double total = 0;
  // The most popular keys get a class each; the rest are grouped with similar ones.
  for (double rank = 1; rank <= count;) {
    const double keys = std::min(count - rank + 1, std::max(1.0, std::floor(rank / 20)));
    classes.push_back({keys, std::pow(rank + (keys - 1) / 2, -distribution.skew)});
    total += keys * classes.back().part;
    rank += keys;
  }
  for (auto& item : classes) item.part *= (1 - hot_share) / total;
  if (hot_share > 0) classes.push_back({hot, hot_share / hot});
  return classes;
}

// How long an unused key stays cached when not all keys fit.
static double cache_residence_time(const std::vector<KeyPopularityClass>& keys, double reads,
                                   double entries) {
  double count = 0;
  for (const auto& key : keys) count += key.keys;
  if (count <= entries) return kForEver;
  double low = 0, high = 1;
  const auto resident_keys = [&](double time) {
    double sum = 0;
    for (const auto& key : keys) sum -= key.keys * std::expm1(-key.part * reads * time);
    return sum;
  };
  while (resident_keys(high) < entries && high < kForEver) high *= 2;
  for (int i = 0; i < 24; ++i)
    (resident_keys((low + high) / 2) < entries ? low : high) = (low + high) / 2;
  return high;
}

double estimate_hit_rate(const std::vector<KeyPopularityClass>& keys, double reads, double drops,
                         double ttl, double entries) {
  if (reads <= 0) return 0;
  const double stays = cache_residence_time(keys, reads, entries);
  double hits = 0;
  for (const auto& key : keys) {
    const double asked = key.part * reads, dropped = key.part * drops;
    const double lives = dropped > 0 ? -std::expm1(-dropped * ttl) / dropped : ttl;
    hits += key.keys * key.part *
            std::min(asked * lives / (1 + asked * lives), -std::expm1(-asked * stays));
  }
  return std::min(1.0, hits);
}

}  // namespace catalog
