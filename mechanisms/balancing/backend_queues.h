// Two ordered structures that let a balancer pick without scanning all backends: by credit (smooth
// weighted round robin), and by load relative to weight (least connections). Backends are
// identified by index, starting at 0.
//
// Guarantees
//   1. Both pick the same backend as a full scan, including ties. Weights are integers, so sums do
//      not depend on order.
//   2. A pick costs O(log n) per distinct weight for Savings, and O(log n) for Fullness.
#pragma once
#include <cstdint>
#include <map>
#include <set>
#include <vector>

namespace balancing {

using BackendIndex = std::uint32_t;
using Weight = std::int64_t;  // In millionths; at least 1.

Weight to_fixed_weight(double weight);

// On each pick, every backend gains its weight; the richest (the first, on ties) is picked and pays
// the total weight. Backends of equal weight gain equally, so only the one that pays changes
// position among them.
class CreditQueue {
 public:
  void add(BackendIndex place, Weight weight, std::int64_t saved);
  // Returns its credit.
  std::int64_t remove(BackendIndex place);
  BackendIndex pick();  // Must not be empty.
  void clear() { *this = {}; }
  friend bool operator==(const CreditQueue&, const CreditQueue&) = default;

 private:
  struct Credit {
    std::int64_t apart = 0;  // Its credit, excluding what its whole weight class has gained.
    BackendIndex place = 0;
    friend bool operator==(const Credit&, const Credit&) = default;
    friend bool operator<(const Credit& a, const Credit& b) {
      return a.apart != b.apart ? a.apart > b.apart : a.place < b.place;
    }
  };
  struct WeightClass {
    std::int64_t gained = 0;
    std::set<Credit> members;  // Richest first.
    friend bool operator==(const WeightClass&, const WeightClass&) = default;
  };
  struct BackendEntry {
    Weight weight = 0;  // 0: not present.
    std::int64_t apart = 0;
    friend bool operator==(const BackendEntry&, const BackendEntry&) = default;
  };

  std::map<Weight, WeightClass> classes_;  // No class is empty.
  std::vector<BackendEntry> entries_;      // By place.
  std::int64_t weights_ = 0;               // Of all.
};

// Picks the backend with the lowest load per weight after one more request. Ties go to the next one
// after the last pick.
class LeastLoadedQueue {
 public:
  void put(BackendIndex place, std::uint32_t open, Weight weight);  // Inserts or updates.
  void remove(BackendIndex place);
  // The least loaded backend at or after `from`, wrapping around. Must not be empty.
  BackendIndex pick(BackendIndex from) const;
  void clear() { *this = {}; }
  friend bool operator==(const LeastLoadedQueue&, const LeastLoadedQueue&) = default;

 private:
  struct Load {
    std::int64_t with_one_more = 0;  // Requests; 0: not present.
    Weight weight = 1;
    BackendIndex place = 0;
    // Compares requests per weight without dividing.
    bool is_less_loaded(const Load& other) const {
      return with_one_more * other.weight < other.with_one_more * weight;
    }
    friend bool operator==(const Load&, const Load&) = default;
    friend bool operator<(const Load& a, const Load& b) {
      return a.is_less_loaded(b) || (!b.is_less_loaded(a) && a.place < b.place);
    }
  };

  std::set<Load> loads_;             // Least loaded first.
  std::vector<Load> backend_loads_;  // By place.
};

}  // namespace balancing
