// HyperLogLog (Flajolet and others, 2007) estimates how many different keys it has seen. One hash in
// 2^k ends in k zeros, so the longest such ending hints at their number. Each register watches its
// share of the keys, and their harmonic mean evens out the luck.
#pragma once
#include <cstdint>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"

namespace storage {

class HyperLogLog {
 public:
  HyperLogLog() = default;
  explicit HyperLogLog(std::size_t registers) : registers_(registers) {}

  void insert(std::uint64_t hash);
  double estimate() const;
  std::size_t size() const { return registers_.size(); }
  // The relative standard error, for many more keys than registers: 1.04 / sqrt(m).
  double expected_error() const;

  FIELDS(HyperLogLog, registers_)

 private:
  core::Bytes registers_;
};

}  // namespace storage
