// Cache settings, and the capacity given to a replacement policy.
#pragma once
#include <algorithm>
#include <array>
#include <cstdint>
#include <string>

#include "mechanisms/caching/policies/slab.h"
#include "mechanisms/core/settings.h"

namespace caching {

enum class Policy : std::uint8_t { fifo, clock, lru, lfu, arc, s3_fifo, sieve, w_tinylfu };
constexpr auto names(Policy) {
  return std::array<std::string_view, 8>{"fifo", "clock",   "lru",   "lfu",
                                         "arc",  "s3-fifo", "sieve", "w-tinylfu"};
}

struct CacheSettings {
  static constexpr bool kFlattenSettings = true;
  Policy policy = Policy::lru;
  std::uint64_t entries = 10'000;
  std::uint64_t bytes = 0;
  std::uint32_t clock_bits = 1;
  std::uint32_t small_percent = 10;
  std::uint32_t window_percent = 1;
  std::uint32_t protected_percent = 80;
  FIELDS(CacheSettings, policy, entries, bytes, clock_bits, small_percent, window_percent,
         protected_percent)
  static constexpr auto kDeclared = std::array{
      core::Setting{"policy", "", "", "", "Which entry to evict when the cache is full."},
      core::Setting{"entries", "0", "1000000000", "entries",
                    "Maximum number of entries; 0: limited only by `bytes`."},
      core::Setting{"bytes", "0", "1000000000000", "bytes",
                    "Maximum total size of objects; 0: limited only by `entries`."},
      core::Setting{"clock_bits", "1", "8", "bits",
                    "clock: a frequently hit entry is skipped at most 2^bits - 1 times."},
      core::Setting{"small_percent", "1", "90", "percent",
                    "s3-fifo: share of the small probationary queue for new entries."},
      core::Setting{"window_percent", "1", "90", "percent",
                    "w-tinylfu: share of the window, which admits new entries unconditionally."},
      core::Setting{
          "protected_percent", "1", "99", "percent",
          "w-tinylfu: share of the main cache reserved for entries that were hit there."}};
  std::string conflict() const {
    return entries == 0 && bytes == 0 ? "a cache needs a limit: `entries`, `bytes` or both" : "";
  }

  // With both limits, queues are measured in bytes; the entry limit is still enforced.
  CapacityUnit capacity_unit() const {
    return bytes > 0 ? CapacityUnit::bytes : CapacityUnit::entries;
  }
  std::uint64_t capacity() const { return bytes > 0 ? bytes : entries; }
};

// A share of a capacity, at least 1: a queue with 1 % of ten entries still holds one.
inline std::uint64_t percent_of(std::uint64_t capacity, std::uint32_t percent) {
  return std::max<std::uint64_t>(1, capacity / 100 * percent + capacity % 100 * percent / 100);
}

// An entry about to be inserted.
struct IncomingEntry {
  std::uint64_t hash = 0;
  std::uint64_t load = 0;  // In the cache's unit.
};

// A policy is a value class that orders the nodes of a Slab, which the cache passes to it. The
// cache calls:
//
//   before_insert(slab, entry)
//       a new entry is coming; followed by victim() until there is room, and then by on_insert()
//   on_insert(slab, slot)
//       the entry is stored but not in any queue yet
//   on_hit(slab, slot)
//       the entry was requested
//   on_remove(slab, slot)
//       the entry is being removed, for any reason, and is still linked
//   victim(slab)
//       the entry to evict; never called on an empty slab, and followed by on_remove()
//   next(slab)
//       the likely next victim, used only for prefetching
//   reconfigure(settings)
//       the capacity or a share has changed
//   memory_usage()
//       bytes used by the policy, excluding the slab
//
// Default implementations for policies to inherit.
struct PolicyBase {
  void before_insert(const Slab&, const IncomingEntry&) {}
  void on_hit(const Slab&, Slot) {}
  void on_remove(const Slab&, Slot) {}
  Slot next(const Slab& slab) const { return slab.back(0); }
  void reconfigure(const CacheSettings&) {}
  std::size_t memory_usage() const { return 0; }
  friend bool operator==(const PolicyBase&, const PolicyBase&) = default;
};

}  // namespace caching
