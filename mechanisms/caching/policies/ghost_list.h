// Keys that a cache remembers without their values: ARC's B1 and B2, and S3-FIFO's ghost queue. A
// ghost is the key's 64-bit hash. A collision can cause a wrong policy decision but never a wrong
// value.
#pragma once
#include "mechanisms/caching/policies/hash_index.h"
#include "mechanisms/caching/policies/slab.h"

namespace caching {

class GhostList {
 public:
  explicit GhostList(CapacityUnit measure) : slab_(measure) {}

  bool has(std::uint64_t hash) const { return find(hash) != kNoSlot; }
  // Adds the newest ghost. It must not be present yet; a key stops being a ghost when it enters the
  // cache.
  void add(std::uint64_t hash, std::uint64_t bytes) {
    const Slot at = slab_.allocate(hash, bytes);
    slab_.push_front(0, at);
    index_.insert(hash, at);
  }
  // Returns whether it was present.
  bool remove(std::uint64_t hash) {
    const Slot at = find(hash);
    if (at == kNoSlot) return false;
    free_slot(at);
    return true;
  }
  void drop_oldest() { free_slot(slab_.back(0)); }
  void trim(std::uint64_t load) {
    while (slab_.used_capacity(0) > load) drop_oldest();
  }
  // Prefetches for an upcoming has(), add() or remove() of this hash, and for dropping the oldest.
  void prefetch(std::uint64_t hash) const {
    index_.prefetch(hash);
    if (!empty()) index_.prefetch(slab_.hash(slab_.back(0)));
  }
  bool empty() const { return slab_.empty(0); }
  std::uint64_t used_capacity() const { return slab_.used_capacity(0); }
  std::size_t memory_usage() const { return slab_.memory_usage() + index_.memory_usage(); }
  friend bool operator==(const GhostList&, const GhostList&) = default;

 private:
  Slot find(std::uint64_t hash) const {
    return index_.find(hash, [&](Slot at) { return slab_.hash(at) == hash; });
  }
  void free_slot(Slot at) {
    index_.erase(slab_.hash(at), at);
    slab_.unlink(at);
    slab_.release(at);
  }
  Slab slab_;
  HashIndex index_;
};

}  // namespace caching
