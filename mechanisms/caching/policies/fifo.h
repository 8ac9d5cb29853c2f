// First in, first out: evicts the oldest entry, however often it was used. The baseline for the
// other policies.
#pragma once
#include "mechanisms/caching/policies/settings.h"

namespace caching {

class Fifo : public PolicyBase {
 public:
  explicit Fifo(const CacheSettings&) {}
  void on_insert(Slab& slab, Slot at) { slab.push_front(0, at); }
  Slot victim(const Slab& slab) const { return slab.back(0); }
  friend bool operator==(const Fifo&, const Fifo&) = default;
};

}  // namespace caching
