#include "mechanisms/storage/sketches/hyperloglog.h"

#include <algorithm>
#include <bit>

#include "mechanisms/core/portable_math.h"

namespace storage {

void HyperLogLog::insert(std::uint64_t hash) {
  const int rank = std::countr_zero(static_cast<std::uint32_t>(hash)) + 1;
  std::uint8_t& highest = registers_[(hash >> 32) % registers_.size()];
  highest = std::max(highest, static_cast<std::uint8_t>(rank));
}

// Figure 3 of the paper.
double HyperLogLog::estimate() const {
  const auto m = static_cast<double>(registers_.size());
  double sum = 0;
  for (const std::uint8_t rank : registers_)
    sum += 1 / static_cast<double>(std::uint64_t{1} << rank);
  const double raw = 0.7213 / (1 + 1.079 / m) * m * m / sum;
  // For few keys that is far too high, and the number of unused registers says more.
  const auto unused = static_cast<double>(std::ranges::count(registers_, 0));
  return raw <= 2.5 * m && unused > 0 ? m * core::log(m / unused) : raw;
}

double HyperLogLog::expected_error() const {
  return 1.04 / core::power(static_cast<double>(registers_.size()), 0.5);
}

}  // namespace storage
