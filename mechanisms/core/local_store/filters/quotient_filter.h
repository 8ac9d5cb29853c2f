// A quotient filter (Bender and others, Don't Thrash: How to Cache Your Hash on Flash, 2012): a
// compact hash table of fingerprints. A fingerprint's high bits, the quotient, choose its slot, and
// only the remainder is stored. Three more bits per slot suffice to recover every fingerprint, so the
// filter can delete, merge and grow without the keys.
//
// The remainders of one quotient form a *run*. Runs that have pushed each other aside form a *cluster*.
#pragma once
#include <cstddef>
#include <cstdint>
#include <vector>

namespace storage {

class QuotientFilter {
 public:
  static constexpr std::uint32_t kMetadataBits = 3;

  // It gets the fewest slots, a power of two, that hold `capacity` keys.
  QuotientFilter(std::size_t capacity, std::uint32_t remainder_bits);

  void insert(std::uint64_t hash) { add(fingerprint_of(hash)); }
  void erase(std::uint64_t hash);  // The key must have been inserted.
  bool may_contain(std::uint64_t hash) const;
  // Adds the keys of a filter whose fingerprints are at least as long.
  void merge(const QuotientFilter& other);
  // Doubles the slots, by moving one bit of each remainder to its quotient.
  void grow();

  bool is_full() const { return keys_ >= capacity(); }
  std::uint32_t remainder_bits() const { return remainder_bits_; }
  std::uint32_t fingerprint_bits() const { return quotient_bits_ + remainder_bits_; }
  // The chance that an absent key has the fingerprint of another: 1 - e^(-n/2^(q+r)).
  double expected_error() const;
  friend bool operator==(const QuotientFilter&, const QuotientFilter&) = default;

 private:
  using Fingerprints = std::vector<std::uint64_t>;  // Sorted.
  struct Slot {
    std::uint32_t remainder = 0;
    bool is_occupied = false;      // This quotient has a run, here or further on.
    bool is_continuation = false;  // The remainder is not the first of its run.
    bool is_shifted = false;       // The remainder is not in the slot of its quotient.
    bool is_empty() const { return !is_occupied && !is_shifted; }
    friend bool operator==(const Slot&, const Slot&) = default;
  };

  // Clusters get long when more than three quarters of the slots are in use.
  std::size_t capacity() const { return (std::size_t{3} << quotient_bits_) / 4; }
  std::uint64_t fingerprint_of(std::uint64_t hash) const {
    return hash >> (64 - fingerprint_bits());
  }
  void add(std::uint64_t fingerprint);
  std::size_t cluster_start(std::uint64_t fingerprint) const;
  // From the start of a cluster to the next empty slot. The second also empties the slots.
  Fingerprints read_clusters(std::size_t start) const;
  Fingerprints take_clusters(std::size_t start);
  void write_clusters(const Fingerprints& fingerprints);

  std::uint32_t quotient_bits_ = 2, remainder_bits_;
  std::size_t keys_ = 0;
  std::vector<Slot> slots_;  // The last cluster extends them, instead of wrapping around.
};

}  // namespace storage
