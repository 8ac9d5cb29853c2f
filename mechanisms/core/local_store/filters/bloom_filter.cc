#include "mechanisms/core/local_store/filters/bloom_filter.h"

#include <algorithm>

#include "mechanisms/core/portable_math.h"
#include "mechanisms/core/rng.h"

namespace storage {

// The error is lowest with k = m/n ln 2, which sets half of the cells.
BloomFilter::BloomFilter(Cell cell, std::size_t capacity, std::uint32_t cells_per_key)
    : cell_(cell),
      capacity_(capacity),
      probes_((cells_per_key * 69 + 50) / 100),
      cells_(std::max<std::size_t>(capacity * cells_per_key, 1)) {}

void BloomFilter::insert(std::uint64_t hash) {
  ++keys_;
  core::Rng positions(hash);
  for (std::uint32_t i = 0; i < probes_; ++i) {
    std::uint8_t& count = cells_[positions.below(cells_.size())];
    if (count < max_count()) ++count;
  }
}

void BloomFilter::erase(std::uint64_t hash) {
  if (cell_ == Cell::bit) return;
  --keys_;
  core::Rng positions(hash);
  for (std::uint32_t i = 0; i < probes_; ++i) {
    std::uint8_t& count = cells_[positions.below(cells_.size())];
    // A counter that has overflowed could reach 0 while keys still depend on it.
    if (count < max_count()) --count;
  }
}

bool BloomFilter::may_contain(std::uint64_t hash) const {
  core::Rng positions(hash);
  for (std::uint32_t i = 0; i < probes_; ++i)
    if (cells_[positions.below(cells_.size())] == 0) return false;
  return true;
}

double BloomFilter::expected_error() const {
  if (keys_ == 0) return 0;
  const double load = static_cast<double>(probes_ * keys_) / static_cast<double>(cells_.size());
  return core::power(1 - core::exp(-load), probes_);
}

}  // namespace storage
