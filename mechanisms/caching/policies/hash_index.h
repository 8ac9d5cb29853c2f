// Maps a key's hash to its slot: an open-addressing table with linear probing (Knuth, The Art of
// Computer Programming 3, section 6.4) and eight bytes per bucket. A bucket stores 32 bits of the
// hash, whose upper bits give its home position. Probes therefore rarely compare the wrong key, and
// growing or closing a gap needs no keys.
#pragma once
#include <algorithm>
#include <cstdint>
#include <vector>

#include "mechanisms/caching/policies/slab.h"

namespace caching {

class HashIndex {
 public:
  // Finds the slot with this hash for which `same(slot)` is true.
  template <class Same>
  Slot find(std::uint64_t hash, const Same& same) const {
    if (count_ == 0) return kNoSlot;
    const std::uint32_t tag = tag_of(hash);
    for (std::size_t at = home_bucket(tag);; at = next(at)) {
      const Bucket& bucket = buckets_[at];
      if (bucket.slot == kNoSlot) return kNoSlot;
      if (bucket.tag == tag && same(bucket.slot)) return bucket.slot;
    }
  }
  void insert(std::uint64_t hash, Slot slot) {
    if ((count_ + 1) * 2 > buckets_.size()) rebuild(std::max<std::size_t>(8, buckets_.size() * 2));
    insert_bucket({tag_of(hash), slot});
    ++count_;
  }
  void erase(std::uint64_t hash, Slot slot);  // The slot must be present.
  void prefetch(std::uint64_t hash) const {
    if (!buckets_.empty()) __builtin_prefetch(&buckets_[home_bucket(tag_of(hash))]);
  }
  // Makes room for `count` entries without further growth.
  void reserve(std::size_t count) {
    if (const std::size_t wanted = count * 2 + 2; wanted > buckets_.size()) rebuild(wanted);
  }
  std::size_t memory_usage() const { return buckets_.capacity() * sizeof(Bucket); }
  friend bool operator==(const HashIndex&, const HashIndex&) = default;

 private:
  struct Bucket {
    std::uint32_t tag = 0;
    Slot slot = kNoSlot;
    friend bool operator==(const Bucket&, const Bucket&) = default;
  };
  static std::uint32_t tag_of(std::uint64_t hash) { return static_cast<std::uint32_t>(hash >> 32); }
  // Works for any bucket count: see Lemire, as in core::Rng::below.
  std::size_t home_bucket(std::uint32_t tag) const {
    return static_cast<std::size_t>((std::uint64_t{tag} * buckets_.size()) >> 32);
  }
  std::size_t next(std::size_t at) const { return at + 1 == buckets_.size() ? 0 : at + 1; }
  void insert_bucket(Bucket bucket) {
    std::size_t at = home_bucket(bucket.tag);
    while (buckets_[at].slot != kNoSlot) at = next(at);
    buckets_[at] = bucket;
  }
  void rebuild(std::size_t size);

  std::vector<Bucket> buckets_;  // At most half full, so most searches take one probe.
  std::size_t count_ = 0;
};

inline void HashIndex::rebuild(std::size_t size) {
  std::vector<Bucket> old(size);
  old.swap(buckets_);
  for (const Bucket& bucket : old)
    if (bucket.slot != kNoSlot) insert_bucket(bucket);
}

inline void HashIndex::erase(std::uint64_t hash, Slot slot) {
  std::size_t gap = home_bucket(tag_of(hash));
  while (buckets_[gap].slot != slot) gap = next(gap);
  // Move later entries that would become unreachable into the gap (Knuth's Algorithm R). This
  // avoids tombstones, which would fill the table of a cache that evicts constantly.
  for (std::size_t at = next(gap); buckets_[at].slot != kNoSlot; at = next(at)) {
    const std::size_t wanted = home_bucket(buckets_[at].tag);
    const bool stays = gap < at ? gap < wanted && wanted <= at : gap < wanted || wanted <= at;
    if (stays) continue;
    buckets_[gap] = buckets_[at];
    gap = at;
  }
  buckets_[gap] = {};
  --count_;
}

}  // namespace caching
