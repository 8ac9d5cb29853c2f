// ARC (Megiddo and Modha, ARC: A Self-Tuning, Low Overhead Replacement Cache, FAST 2003, figure 4).
// T1 holds entries requested once and T2 those requested more often, both in LRU order; B1 and B2
// remember the keys evicted from them. A miss on a key in B1 means that T1 should be larger, and
// one in B2 that T2 should. So p, the target size of T1, adapts, and a scan passes through T1
// without touching T2.
//
// With a byte limit, |T1| and the other sizes are in bytes, and p moves by the new entry's size
// where figure 4 moves it by one.
#pragma once
#include "mechanisms/caching/policies/ghost_list.h"
#include "mechanisms/caching/policies/settings.h"

namespace caching {

class Arc : public PolicyBase {
 public:
  explicit Arc(const CacheSettings& settings)
      : b1_(settings.capacity_unit()), b2_(settings.capacity_unit()) {
    reconfigure(settings);
  }

  void reconfigure(const CacheSettings& settings);
  void before_insert(const Slab& slab, const IncomingEntry& arrival);
  void on_insert(Slab& slab, Slot at) {
    slab.push_front(arrival_ == GhostHit::nowhere ? kT1 : kT2, at);
    arrival_ = GhostHit::nowhere;
  }
  void on_hit(Slab& slab, Slot at) const { slab.move_to_front(kT2, at); }  // Case I.
  Slot victim(Slab& slab);
  double target_t1_size() const { return p_; }
  std::size_t memory_usage() const { return b1_.memory_usage() + b2_.memory_usage(); }
  friend bool operator==(const Arc&, const Arc&) = default;

 private:
  static constexpr QueueId kT1 = 0, kT2 = 1;
  enum class GhostHit : std::uint8_t { nowhere, b1, b2 };

  std::uint64_t c_ = 1;
  double p_ = 0;  // 0 <= p <= c.
  GhostList b1_, b2_;
  GhostHit arrival_ = GhostHit::nowhere;  // The ghost list holding the incoming key.
};

inline void Arc::reconfigure(const CacheSettings& settings) {
  c_ = settings.capacity();
  p_ = std::min(p_, static_cast<double>(c_));
  b1_.trim(c_);
  b2_.trim(2 * c_ - b1_.used_capacity());
}

inline void Arc::before_insert(const Slab& slab, const IncomingEntry& x) {
  const auto c = static_cast<double>(c_), step = static_cast<double>(x.load);
  const auto b1 = static_cast<double>(b1_.used_capacity()),
             b2 = static_cast<double>(b2_.used_capacity());
  if (b1_.remove(x.hash)) {  // Case II.
    p_ = std::min(c, p_ + step * (b1 >= b2 ? 1 : b2 / b1));
    arrival_ = GhostHit::b1;
  } else if (b2_.remove(x.hash)) {  // Case III.
    p_ = std::max(0.0, p_ - step * (b2 >= b1 ? 1 : b1 / b2));
    arrival_ = GhostHit::b2;
  } else {  // Case IV: including the new key, T1 + B1 <= c, and all four lists <= 2c.
    arrival_ = GhostHit::nowhere;
    const std::uint64_t t1 = slab.used_capacity(kT1);
    if (t1 + b1_.used_capacity() + x.load > c_)  // Case A; if B1 is empty, victim() handles it.
      while (!b1_.empty() && t1 + b1_.used_capacity() + x.load > c_) b1_.drop_oldest();
    else  // Case B.
      while (!b2_.empty() &&
             t1 + slab.used_capacity(kT2) + b1_.used_capacity() + b2_.used_capacity() + x.load >
                 2 * c_)
        b2_.drop_oldest();
  }
}

// The paper's REPLACE, plus the part of case IV where T1 fills the cache: its oldest entry is
// evicted without a ghost.
inline Slot Arc::victim(Slab& slab) {
  const std::uint64_t t1 = slab.used_capacity(kT1);
  if (arrival_ == GhostHit::nowhere && b1_.empty() && t1 >= c_) return slab.back(kT1);
  const auto size = static_cast<double>(t1);
  const bool from_t1 =
      t1 > 0 && (slab.empty(kT2) || size > p_ || (arrival_ == GhostHit::b2 && size == p_));
  const Slot at = slab.back(from_t1 ? kT1 : kT2);
  (from_t1 ? b1_ : b2_).add(slab.hash(at), slab.bytes(at));
  return at;
}

}  // namespace caching
