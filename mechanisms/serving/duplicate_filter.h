// Drops requests that the network duplicated, as TCP would. Without this, a request could be
// rejected while its duplicate is executed, and the caller would wrongly believe that it failed.
#pragma once
#include <deque>
#include <set>
#include <utility>

#include "mechanisms/core/ids.h"

namespace serving {

class DuplicateFilter {
 public:
  // Returns whether this request was seen recently from that node, and remembers it.
  bool is_duplicate(core::NodeId from, std::uint64_t number) {
    if (!seen_.emplace(from, number).second) return true;
    order_.emplace_back(from, number);
    if (order_.size() <= kMax) return false;
    seen_.erase(order_.front());
    order_.pop_front();
    return false;
  }
  friend bool operator==(const DuplicateFilter&, const DuplicateFilter&) = default;

 private:
  // Duplicates arrive soon, or after the original is long forgotten.
  static constexpr std::size_t kMax = 1024;

  std::set<std::pair<core::NodeId, std::uint64_t>> seen_;
  std::deque<std::pair<core::NodeId, std::uint64_t>> order_;  // The same entries, in arrival order.
};

}  // namespace serving
