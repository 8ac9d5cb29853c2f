// Finds the most requested keys in fixed memory: the Space-Saving sketch of Metwally, Agrawal and
// El Abbadi, Efficient Computation of Frequent and Top-k Elements in Data Streams (ICDT 2005). A
// shard keeps one to find its hot key.
//
// Guarantees, for N counted requests and m counters
//   1. A key's count is at least its true count, and at most that plus its `error` (section 3.1,
//      Lemma 3).
//   2. No error exceeds the smallest counter, which is at most N / m (Lemmas 2 and 4).
//   3. Every key with more than N / m requests is in the sketch (Theorem 1).
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "mechanisms/core/fields.h"

namespace partitioning {

class HeavyHitters {
 public:
  struct Hitter {
    std::string key{};
    std::uint64_t count{};  // The true count is at least this minus the error.
    std::uint64_t error{};
    FIELDS(Hitter, key, count, error)
    std::uint64_t guaranteed_count() const { return count - error; }
  };

  explicit HeavyHitters(std::size_t counters = 32);

  void record_access(std::string_view key);
  // The `most` keys with the largest counters, largest first; ties are in key order.
  std::vector<Hitter> top(std::size_t most) const;
  // Keys guaranteed to have more than this fraction of all requests (section 3.2, guaranteed
  // frequent elements).
  std::vector<Hitter> keys_above(double part) const;
  std::uint64_t total() const { return total_; }
  // Halves all counts so that cold keys fade. The guarantees still hold, within one per counter.
  void halve();

  friend bool operator==(const HeavyHitters&, const HeavyHitters&) = default;

 private:
  std::size_t counters_;
  std::uint64_t total_ = 0;
  // Count and error.
  std::map<std::string, std::pair<std::uint64_t, std::uint64_t>, std::less<>> by_key_;
  std::set<std::pair<std::uint64_t, std::string>> by_count_;  // The same keys.
};

}  // namespace partitioning
