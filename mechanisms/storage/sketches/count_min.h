// A count-min sketch (Cormode and Muthukrishnan, An Improved Data Stream Summary, 2005) estimates how
// often each key has occurred. A key has one counter in each row, and shares it with other keys. No
// counter is too low, so the lowest is the best.
#pragma once
#include <algorithm>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/fingerprint.h"

namespace storage {

class CountMin {
 public:
  static constexpr std::size_t kRows = 4;

  CountMin() = default;
  explicit CountMin(std::size_t columns) : counters_(kRows * columns) {}

  void add(std::uint64_t hash, std::uint64_t count) {
    for (std::size_t row = 0; row < kRows; ++row) counters_[position(hash, row)] += count;
  }
  std::uint64_t counter(std::uint64_t hash, std::size_t row) const {
    return counters_[position(hash, row)];
  }
  std::uint64_t estimate(std::uint64_t hash) const {
    std::uint64_t lowest = counter(hash, 0);
    for (std::size_t row = 1; row < kRows; ++row) lowest = std::min(lowest, counter(hash, row));
    return lowest;
  }
  // The mean excess of a counter, as a share of the other keys' events: 1 / width (theorem 1).
  double expected_error() const { return 1 / static_cast<double>(width()); }

  FIELDS(CountMin, counters_)

 private:
  std::size_t width() const { return counters_.size() / kRows; }
  std::size_t position(std::uint64_t hash, std::size_t row) const {
    return row * width() + core::fingerprint(hash, row) % width();
  }

  std::vector<std::uint64_t> counters_;
};

}  // namespace storage
