// CLOCK (Corbato, A Paging Experiment with the Multics System, 1968): a hand sweeps the entries and
// skips those used since its last pass. Implemented as the equivalent FIFO-reinsertion queue: the
// hand is the oldest end, and a skipped entry moves to the newest end. With k bits, an entry counts
// up to 2^k - 1 hits and is skipped once for each.
#pragma once
#include "mechanisms/caching/policies/settings.h"

namespace caching {

class Clock : public PolicyBase {
 public:
  explicit Clock(const CacheSettings& settings) { reconfigure(settings); }
  void reconfigure(const CacheSettings& settings) {
    max_count_ = static_cast<std::uint8_t>((1u << settings.clock_bits) - 1);
  }
  void on_insert(Slab& slab, Slot at) { slab.push_front(0, at); }
  void on_hit(Slab& slab, Slot at) const {
    if (std::uint8_t& hits = slab.policy_byte(at); hits < max_count_) ++hits;
  }
  Slot victim(Slab& slab) const { return slab.clock_sweep(0); }
  friend bool operator==(const Clock&, const Clock&) = default;

 private:
  std::uint8_t max_count_ = 1;
};

}  // namespace caching
