// S3-FIFO (Yang et al., FIFO Queues are All You Need for Cache Eviction, SOSP 2023, section 4 and
// algorithm 1) has three queues. New entries start in the small queue S (10 %). Those requested
// more than once there move to the main queue M with their count cleared. The rest are evicted
// early, and their keys stay in the ghost queue G, which is as large as M. A key found in G goes
// straight into M, which evicts by CLOCK with a two-bit count.
//
// When an entry moves to a full M, the paper's algorithm evicts from M and continues in S. Here
// that eviction ends the call; the cache asks again if it needs more room.
#pragma once
#include "mechanisms/caching/policies/ghost_table.h"
#include "mechanisms/caching/policies/settings.h"
#include "mechanisms/caching/policies/slab.h"

namespace caching {

class S3Fifo : public PolicyBase {
 public:
  explicit S3Fifo(const CacheSettings& settings) { reconfigure(settings); }

  void reconfigure(const CacheSettings& settings) {
    measure_ = settings.capacity_unit();
    small_ = percent_of(settings.capacity(), settings.small_percent);
    main_ = settings.capacity() - std::min(small_, settings.capacity());
    ghosts_.trim(main_);
  }
  void before_insert(const Slab&, const IncomingEntry& arrival) { ghosts_.prefetch(arrival.hash); }
  void on_insert(Slab& slab, Slot at) {
    // Algorithm 1 makes room before checking G, so the eviction may just have pushed this key out
    // of G.
    slab.push_front(ghosts_.remove(slab.hash(at)) ? kMain : kSmall, at);
    if (!slab.empty(kSmall)) ghosts_.prefetch(slab.hash(slab.back(kSmall)));
    slab.prefetch(slab.back(kMain));
  }
  void on_hit(Slab& slab, Slot at) const {
    if (std::uint8_t& hits = slab.policy_byte(at); hits < kMaxHits) ++hits;
  }
  Slot victim(Slab& slab) {
    while (!slab.empty(kSmall) && (slab.used_capacity(kSmall) >= small_ || slab.empty(kMain))) {
      const Slot at = slab.back(kSmall);
      if (slab.policy_byte(at) <= 1) {
        ghosts_.add(slab.hash(at), measure_ == CapacityUnit::bytes ? slab.bytes(at) : 1, main_);
        return at;
      }
      slab.policy_byte(at) = 0;
      slab.move_to_front(kMain, at);
      if (slab.used_capacity(kMain) > main_) break;
    }
    return slab.clock_sweep(kMain);
  }
  std::size_t memory_usage() const { return ghosts_.memory_usage(); }
  friend bool operator==(const S3Fifo&, const S3Fifo&) = default;

 private:
  static constexpr QueueId kSmall = 0, kMain = 1;
  static constexpr std::uint8_t kMaxHits = 3;  // Two bits.

  std::uint64_t small_ = 1, main_ = 0;  // The capacities of S and M.
  CapacityUnit measure_ = CapacityUnit::entries;
  GhostTable ghosts_;
};

}  // namespace caching
