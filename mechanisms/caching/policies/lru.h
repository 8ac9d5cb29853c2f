// Least recently used: a hit makes an entry the newest, and the oldest is evicted. Simple, but not
// scan-resistant: reading one cache's worth of keys once each evicts everything useful.
#pragma once
#include "mechanisms/caching/policies/settings.h"

namespace caching {

class Lru : public PolicyBase {
 public:
  explicit Lru(const CacheSettings&) {}
  void on_insert(Slab& slab, Slot at) { slab.push_front(0, at); }
  void on_hit(Slab& slab, Slot at) const { slab.move_to_front(0, at); }
  Slot victim(const Slab& slab) const { return slab.back(0); }
  friend bool operator==(const Lru&, const Lru&) = default;
};

}  // namespace caching
