// TinyLFU's count-min sketch (Einziger, Friedman, Manes, TinyLFU: A Highly Efficient Cache
// Admission Policy, ACM ToS 2017, section 3): estimates a key's recent frequency in about eight
// bytes per cache entry. It has four rows of 4-bit counters and increments only the smallest
// ("minimal increment"). After ten additions per entry, all counters are halved (the paper's
// reset), so old popularity fades.
//
// As in Caffeine, a key's four counters share one 64-byte block, a single CPU cache line. The
// paper's doorkeeper, a Bloom filter that saves memory on one-hit wonders, is omitted.
//
// Guarantees
//   1. Since the last reset a key's estimate is at least its true count, or 15.
//   2. An estimate is at most 15; a reset halves it.
#pragma once
#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <vector>

#include "mechanisms/core/fingerprint.h"

namespace caching {

class FrequencySketch {
 public:
  // Grows to fit this many entries, keeping existing counts.
  void ensure_capacity(std::uint64_t entries) {
    while (entries > blocks_.size() * kEntriesPerBlock) {
      // The low hash bits select a key's block, so doubling the table just duplicates the existing
      // blocks.
      const std::size_t half = blocks_.size();
      blocks_.resize(std::max<std::size_t>(1, half * 2));
      std::copy(blocks_.begin(), blocks_.begin() + static_cast<std::ptrdiff_t>(half),
                blocks_.begin() + static_cast<std::ptrdiff_t>(half));
    }
    sample_ = std::max(sample_, entries * 10);
  }
  std::uint32_t estimate(std::uint64_t hash) const {
    const CounterLocation place(hash, blocks_.size());
    std::uint32_t least = kMax;
    for (std::size_t row = 0; row < 4; ++row) least = std::min(least, counter(place, row));
    return least;
  }
  void add(std::uint64_t hash) {
    const CounterLocation place(hash, blocks_.size());
    const std::uint32_t least = estimate(hash);
    if (least == kMax) return;
    for (std::size_t row = 0; row < 4; ++row)
      if (counter(place, row) == least)
        blocks_[place.block].words[place.word(row)] += std::uint64_t{1} << place.shift(row);
    if (++additions_ >= sample_) halve_counters();
  }
  std::size_t memory_usage() const { return blocks_.capacity() * sizeof(Block); }
  friend bool operator==(const FrequencySketch&, const FrequencySketch&) = default;

 private:
  static constexpr std::uint32_t kMax = 15;
  static constexpr std::size_t kEntriesPerBlock = 8;
  struct alignas(64) Block {
    std::array<std::uint64_t, 8> words{};  // Two per row, 16 counters each.
    friend bool operator==(const Block&, const Block&) = default;
  };
  struct CounterLocation {
    CounterLocation(std::uint64_t hash, std::size_t blocks)
        : block(hash & (blocks - 1)), bits(core::fingerprint(0, hash)) {}
    // Five bits per row select one of its two words and one of that word's sixteen counters.
    std::size_t word(std::size_t row) const { return row * 2 + ((bits >> (row * 5)) & 1); }
    std::uint32_t shift(std::size_t row) const {
      return static_cast<std::uint32_t>((bits >> (row * 5 + 1)) & 15) * 4;
    }
    std::size_t block;
    std::uint64_t bits;
  };
  std::uint32_t counter(const CounterLocation& place, std::size_t row) const {
    return static_cast<std::uint32_t>(
        (blocks_[place.block].words[place.word(row)] >> place.shift(row)) & kMax);
  }
  // Odd counts lose more than half. As in Caffeine, the next sample is extended to compensate,
  // which protects frequent keys.
  void halve_counters() {
    std::uint64_t odd = 0;
    for (Block& block : blocks_)
      for (std::uint64_t& word : block.words) {
        odd += static_cast<std::uint64_t>(std::popcount(word & 0x1111111111111111ULL));
        word = (word >> 1) & 0x7777777777777777ULL;
      }
    // Each key is counted in four rows.
    additions_ = additions_ / 2 - std::min(additions_ / 2, odd / 4);
  }

  std::vector<Block> blocks_;    // The size is a power of two.
  std::uint64_t additions_ = 0;  // Since the last reset, plus the halved earlier ones.
  std::uint64_t sample_ = 10;
};

}  // namespace caching
