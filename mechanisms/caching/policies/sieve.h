// SIEVE (Zhang et al., SIEVE is Simpler than LRU, NSDI 2024, section 3 and algorithm 1): one queue
// in arrival order, a visited bit per entry, and a hand that moves from oldest to newest. The hand
// clears visited bits and leaves those entries in place (lazy promotion), and evicts the first
// unvisited entry (quick demotion: it reaches new entries soon). A hit writes one byte and moves
// nothing.
#pragma once
#include "mechanisms/caching/policies/settings.h"

namespace caching {

class Sieve : public PolicyBase {
 public:
  explicit Sieve(const CacheSettings&) {}
  void on_insert(Slab& slab, Slot at) { slab.push_front(0, at); }
  void on_hit(Slab& slab, Slot at) const { slab.policy_byte(at) = 1; }
  Slot victim(Slab& slab) {
    if (hand_ == kNoSlot) hand_ = slab.back(0);
    while (slab.policy_byte(hand_) != 0) {
      slab.policy_byte(hand_) = 0;
      hand_ = slab.newer(hand_) == kNoSlot ? slab.back(0) : slab.newer(hand_);
    }
    return hand_;
  }
  Slot next(const Slab& slab) const { return hand_ == kNoSlot ? slab.back(0) : hand_; }
  void on_remove(const Slab& slab, Slot at) {
    if (at == hand_) hand_ = slab.newer(at);
  }
  friend bool operator==(const Sieve&, const Sieve&) = default;

 private:
  Slot hand_ = kNoSlot;  // Where the next search starts; kNoSlot: at the oldest.
};

}  // namespace caching
