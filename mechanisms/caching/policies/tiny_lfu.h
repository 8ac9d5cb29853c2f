// W-TinyLFU (Einziger, Friedman, Manes, TinyLFU: A Highly Efficient Cache Admission Policy, ACM ToS
// 2017, section 4; with Caffeine's shares). New entries start in an LRU window (1 %). An entry
// evicted from the window is admitted to the main cache only if a frequency sketch rates it higher
// than the main cache's victim. The main cache is a segmented LRU (Karedla, Love, Wherry, 1994):
// probation (20 %), and a protected segment (80 %) for entries hit during probation.
//
// Not implemented: Caffeine's hill climber, which tunes the window's share at run time, and its
// random admission of one candidate in 128, a defence against collision attacks that would need a
// random number here.
#pragma once
#include "mechanisms/caching/policies/frequency_sketch.h"
#include "mechanisms/caching/policies/settings.h"

namespace caching {

class WTinyLfu : public PolicyBase {
 public:
  explicit WTinyLfu(const CacheSettings& settings) { reconfigure(settings); }

  void reconfigure(const CacheSettings& settings) {
    window_ = percent_of(settings.capacity(), settings.window_percent);
    protected_ = percent_of(settings.capacity() - std::min(window_, settings.capacity()),
                            settings.protected_percent);
  }
  void before_insert(const Slab& slab, const IncomingEntry& arrival) {
    sketch_.ensure_capacity(slab.count() + 1);
    sketch_.add(arrival.hash);
    arrives_ = arrival.load;
  }
  void on_insert(Slab& slab, Slot at) {
    arrives_ = 0;
    slab.push_front(kWindow, at);
    // The main cache has room as long as the cache is not full.
    while (slab.used_capacity(kWindow) > window_ && slab.back(kWindow) != at)
      slab.move_to_front(kProbation, slab.back(kWindow));
  }
  void on_hit(Slab& slab, Slot at);
  Slot victim(Slab& slab);
  std::size_t memory_usage() const { return sketch_.memory_usage(); }
  friend bool operator==(const WTinyLfu&, const WTinyLfu&) = default;

 private:
  static constexpr QueueId kWindow = 0, kProbation = 1, kProtected = 2;

  std::uint64_t window_ = 1, protected_ = 1;  // The capacities of these segments.
  std::uint64_t arrives_ = 0;                 // The load of the incoming entry.
  FrequencySketch sketch_;
};

inline void WTinyLfu::on_hit(Slab& slab, Slot at) {
  sketch_.add(slab.hash(at));
  const QueueId queue = slab.queue_of(at);
  slab.move_to_front(queue == kWindow ? kWindow : kProtected, at);
  while (slab.used_capacity(kProtected) > protected_ &&
         slab.back(kProtected) != slab.front(kProtected))
    slab.move_to_front(kProbation, slab.back(kProtected));
}

inline Slot WTinyLfu::victim(Slab& slab) {
  const Slot least = slab.back(slab.empty(kProbation) ? kProtected : kProbation);
  const Slot candidate = slab.back(kWindow);
  if (least == kNoSlot) return candidate;
  if (candidate == kNoSlot || slab.used_capacity(kWindow) + arrives_ <= window_) return least;
  if (sketch_.estimate(slab.hash(candidate)) <= sketch_.estimate(slab.hash(least)))
    return candidate;
  slab.move_to_front(kProbation, candidate);
  return least;
}

}  // namespace caching
