// A bounded cache of keys and values with sizes and expiry times. A policy chooses what to evict
// (settings.h lists them; each has its own file). It is a plain value: a copy behaves identically.
//
// Guarantees
//   1. After put() and reconfigure() there are at most `entries` entries and at most `bytes` bytes
//      of objects.
//   2. No value is returned at or after its expiry time. It is dropped lazily on lookup, by
//      expire(), or when chosen for eviction, which then counts as an expiry.
//   3. Every evicted or expired entry is handed to the caller with its value, so a write-back cache
//      never silently loses one.
//   4. The same calls produce equal caches on every machine.
//
// A hit costs one index probe, one entry access and the policy's update. Keys are strings or 64-bit
// numbers.
#pragma once
#include <concepts>
#include <string_view>
#include <utility>
#include <vector>

#include "mechanisms/caching/policies/hash_index.h"
#include "mechanisms/caching/policies/replacement_policy.h"
#include "mechanisms/core/check.h"
#include "mechanisms/core/fingerprint.h"
#include "mechanisms/core/time.h"

namespace caching {

inline constexpr core::Time kNever = core::Time::max();

enum class RemovalCause : std::uint8_t { evicted, expired };

inline std::uint64_t hash_of(std::string_view key) { return core::fingerprint(0, key); }
inline std::uint64_t hash_of(std::uint64_t key) { return core::fingerprint(0, key); }

// For callers that ignore evictions.
struct IgnoreEvictions {
  template <class Key, class Value>
  void operator()(const Key&, Value&&, RemovalCause) const {}
};

template <class Key, class Value>
class Cache {
 public:
  using Settings = CacheSettings;
  struct Counts {
    // refused: larger than the whole cache.
    std::uint64_t hits = 0, misses = 0, evictions = 0, expired = 0, refused = 0;
    FIELDS(Counts, hits, misses, evictions, expired, refused)
    double hit_rate_percent() const {
      return hits + misses == 0
                 ? 0
                 : 100.0 * static_cast<double>(hits) / static_cast<double>(hits + misses);
    }
  };

  explicit Cache(const Settings& settings)
      : settings_(settings), slab_(settings.capacity_unit()), policy_(settings) {
    CHECK(settings.conflict().empty());
  }
  // Whatever its settings say, it never holds more. Before the first put(); 0: no limit.
  void limit_memory(std::uint64_t bytes) { memory_ = bytes; }

  // Returns the value, or nullptr on a miss, and counts the lookup. The value is mutable and valid
  // until the next call.
  template <class K, class Gone = IgnoreEvictions>
  Value* get(const K& key, core::Time now, const Gone& gone = {}) {
    const Slot at = find(key, hash_of(key));
    if (at == kNoSlot || expired(at, now)) {
      if (at != kNoSlot) evict(at, RemovalCause::expired, gone);
      ++counts_.misses;
      return nullptr;
    }
    ++counts_.hits;
    policy_.on_hit(slab_, at);
    return &items_[at].value;
  }
  // Looks up a key without updating the statistics or the policy.
  template <class K>
  const Value* peek(const K& key, core::Time now) const {
    const Slot at = find(key, hash_of(key));
    return at == kNoSlot || expired(at, now) ? nullptr : &items_[at].value;
  }
  // Calls `gone(key, value, why)` for each evicted entry. Returns false if the entry is larger than
  // the whole cache, in which case any older value is removed too. Putting an existing key counts
  // as an access.
  template <class Gone = IgnoreEvictions>
  bool put(const Key& key, Value value, std::uint64_t bytes, core::Time expires, core::Time now,
           const Gone& gone = {});
  // An explicit removal; counts as neither eviction nor expiry.
  template <class K>
  bool erase(const K& key) {
    const Slot at = find(key, hash_of(key));
    if (at != kNoSlot) free_slot(at);
    return at != kNoSlot;
  }
  // Scans the given number of slots, resuming where the last scan stopped. Drops expired entries
  // and returns how many.
  template <class Gone = IgnoreEvictions>
  std::uint64_t expire_some(core::Time now, std::size_t looks, const Gone& gone = {});
  // The same for all slots.
  template <class Gone = IgnoreEvictions>
  std::uint64_t expire(core::Time now, const Gone& gone = {}) {
    return expire_some(now, items_.size(), gone);
  }
  // Applies new settings. A new policy starts with the current entries in the old policy's queue
  // order, without hit history.
  template <class Gone = IgnoreEvictions>
  void reconfigure(const Settings& settings, core::Time now, const Gone& gone = {});

  std::uint64_t entry_count() const { return slab_.count(); }
  std::uint64_t bytes() const { return slab_.bytes(); }
  const Counts& counts() const { return counts_; }
  const Settings& settings() const { return settings_; }
  const ReplacementPolicy& policy() const { return policy_; }
  // Memory used, excluding heap memory owned by keys and values.
  std::size_t memory_usage() const {
    return slab_.memory_usage() + index_.memory_usage() + items_.capacity() * sizeof(Item) +
           policy_.memory_usage();
  }
  // Calls visit(key, value, bytes, expires) for each entry, in an arbitrary but deterministic
  // order.
  template <class Visit>
  void for_each(const Visit& visit) const {
    for (Slot at = 0; at < slab_.slot_count(); ++at)
      if (slab_.is_allocated(at))
        visit(items_[at].key, items_[at].value, slab_.bytes(at), items_[at].expires);
  }
  friend bool operator==(const Cache&, const Cache&) = default;

 private:
  struct Item {
    Key key{};
    Value value{};
    core::Time expires = kNever;
    friend bool operator==(const Item&, const Item&) = default;
  };
  template <class K>
  Slot find(const K& key, std::uint64_t hash) const {
    return index_.find(hash, [&](Slot at) { return items_[at].key == key; });
  }
  bool expired(Slot at, core::Time now) const { return items_[at].expires <= now; }
  // How much capacity an entry of this size uses.
  std::uint64_t capacity_cost(std::uint64_t bytes) const {
    return settings_.capacity_unit() == CapacityUnit::bytes ? bytes : 1;
  }
  bool fits(std::uint64_t entries, std::uint64_t bytes) const {
    return (settings_.entries == 0 || entries <= settings_.entries) &&
           (settings_.bytes == 0 || bytes <= settings_.bytes) && (memory_ == 0 || bytes <= memory_);
  }
  template <class Gone>
  void make_room(std::uint64_t entries, std::uint64_t bytes, core::Time now, const Gone& gone) {
    while (!fits(slab_.count() + entries, slab_.bytes() + bytes)) {
      const Slot at = policy_.victim(slab_);
      evict(at, expired(at, now) ? RemovalCause::expired : RemovalCause::evicted, gone);
    }
  }
  template <class Gone>
  void evict(Slot at, RemovalCause why, const Gone& gone) {
    ++(why == RemovalCause::expired ? counts_.expired : counts_.evictions);
    gone(std::as_const(items_[at].key), std::move(items_[at].value), why);
    free_slot(at);
  }
  void free_slot(Slot at) {
    policy_.on_remove(slab_, at);
    index_.erase(slab_.hash(at), at);
    slab_.unlink(at);
    slab_.release(at);
    items_[at] = Item{};
  }

  // Prefetches what the next eviction will touch.
  void prefetch_victim() {
    const Slot next = policy_.next(slab_);
    if (next == kNoSlot) return;
    index_.prefetch(slab_.hash(next));
    __builtin_prefetch(&items_[next]);
    slab_.prefetch(slab_.newer(next));
  }
  // All three tables double together, up to what `entries` can require.
  void grow() {
    std::size_t wanted = std::max<std::size_t>(8, items_.size() * 2);
    if (settings_.entries > 0) wanted = std::min<std::size_t>(wanted, settings_.entries);
    items_.reserve(wanted);
    slab_.reserve(wanted);
    index_.reserve(wanted);
  }

  Settings settings_;
  std::uint64_t memory_ = 0;
  Slab slab_;
  HashIndex index_;
  std::vector<Item> items_;  // By slot.
  ReplacementPolicy policy_;
  Counts counts_;
  std::size_t expiry_cursor_ = 0;  // Of expire().
};

template <class Key, class Value>
template <class Gone>
bool Cache<Key, Value>::put(const Key& key, Value value, std::uint64_t bytes, core::Time expires,
                            core::Time now, const Gone& gone) {
  // Zero-size objects would make the entry count unbounded.
  bytes = std::clamp<std::uint64_t>(bytes, 1, Slab::kMaxBytes);
  const std::uint64_t hash = hash_of(key);
  Slot at = find(key, hash);
  if (!fits(1, bytes)) {
    if (at != kNoSlot) free_slot(at);
    ++counts_.refused;
    return false;
  }
  if (at != kNoSlot) {
    items_[at].value = std::move(value);
    items_[at].expires = expires;
    policy_.on_hit(slab_, at);
    slab_.resize(at, bytes);
    make_room(0, 0, now, gone);  // It may be evicted itself, and is then handed over as put.
    return true;
  }
  policy_.before_insert(slab_, {hash, capacity_cost(bytes)});
  make_room(1, bytes, now, gone);
  if (slab_.count() == items_.capacity()) grow();
  at = slab_.allocate(hash, bytes);
  if (at == items_.size()) items_.emplace_back();
  items_[at] = Item{key, std::move(value), expires};
  index_.insert(hash, at);
  policy_.on_insert(slab_, at);
  prefetch_victim();
  return true;
}

template <class Key, class Value>
template <class Gone>
std::uint64_t Cache<Key, Value>::expire_some(core::Time now, std::size_t looks, const Gone& gone) {
  std::uint64_t found = 0;
  for (looks = std::min(looks, items_.size()); looks > 0; --looks) {
    if (expiry_cursor_ >= items_.size()) expiry_cursor_ = 0;
    const auto at = static_cast<Slot>(expiry_cursor_++);
    if (!slab_.is_allocated(at) || !expired(at, now)) continue;
    evict(at, RemovalCause::expired, gone);
    ++found;
  }
  return found;
}

template <class Key, class Value>
template <class Gone>
void Cache<Key, Value>::reconfigure(const Settings& settings, core::Time now, const Gone& gone) {
  CHECK(settings.conflict().empty());
  const bool starts_over =
      settings.policy != settings_.policy || settings.capacity_unit() != settings_.capacity_unit();
  settings_ = settings;
  if (!starts_over) {
    policy_.reconfigure(settings);
  } else {
    // Slots do not move, so the index and items stay valid.
    policy_ = ReplacementPolicy(settings);
    std::vector<Slot> order;
    for (QueueId queue = 0; queue < Slab::kQueues; ++queue)
      for (Slot at = slab_.back(queue); at != kNoSlot; at = slab_.newer(at)) order.push_back(at);
    for (const Slot at : order) {
      slab_.unlink(at);
      slab_.policy_byte(at) = 0;
    }
    slab_.set_capacity_unit(settings.capacity_unit());
    for (const Slot at : order) {
      policy_.before_insert(slab_, {slab_.hash(at), capacity_cost(slab_.bytes(at))});
      policy_.on_insert(slab_, at);
    }
  }
  make_room(0, 0, now, gone);
}

}  // namespace caching
