// A Bloom filter (Bloom, Space/Time Trade-offs in Hash Coding with Allowable Errors, 1970): each key
// sets a few cells, and a key with a cell that is not set was never inserted. With four-bit counters
// as cells, it can also delete (Fan and others, Summary Cache, 2000).
#pragma once
#include <cstddef>
#include <cstdint>
#include <vector>

namespace storage {

// Like all sketches here, it takes the 64-bit hashes of keys.
class BloomFilter {
 public:
  enum class Cell : std::uint8_t { bit, counter };

  BloomFilter(Cell cell, std::size_t capacity, std::uint32_t cells_per_key);

  void insert(std::uint64_t hash);
  // The key must have been inserted. Bits stay set, because other keys may share them.
  void erase(std::uint64_t hash);
  bool may_contain(std::uint64_t hash) const;

  bool is_full() const { return keys_ >= capacity_; }
  // The chance that a key that was never inserted passes: (1 - e^(-kn/m))^k.
  double expected_error() const;
  friend bool operator==(const BloomFilter&, const BloomFilter&) = default;

 private:
  std::uint8_t max_count() const { return cell_ == Cell::bit ? 1 : 15; }

  Cell cell_;
  std::size_t capacity_;
  std::uint32_t probes_;             // k
  std::size_t keys_ = 0;             // n
  std::vector<std::uint8_t> cells_;  // m
};

}  // namespace storage
