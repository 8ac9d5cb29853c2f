// Drops requests that the network duplicated, as TCP would. Without this, a request could be
// rejected while its duplicate is executed, and the caller would wrongly believe that it failed.
#pragma once
#include <algorithm>
#include <utility>
#include <vector>

#include "mechanisms/core/ids.h"

namespace serving {

class DuplicateFilter {
 public:
  // Returns whether this request was seen recently from that node, and remembers it.
  bool is_duplicate(core::NodeId from, std::uint64_t number) {
    std::uint64_t& highest = highest_of(from);
    // A caller counts upward, so only a copy, a late request or a restart needs a search.
    if (number <= highest) {
      if (std::ranges::count(recent_, Entry{from, number}) > 0) return true;
      highest = 0;
      for (const auto& [sender, seen] : recent_)
        if (sender == from) highest = std::max(highest, seen);
    }
    highest = std::max(highest, number);
    if (recent_.size() < kMax) recent_.emplace_back();
    recent_[count_++ % kMax] = {from, number};
    return false;
  }
  friend bool operator==(const DuplicateFilter&, const DuplicateFilter&) = default;

 private:
  using Entry = std::pair<core::NodeId, std::uint64_t>;
  // Duplicates arrive soon, or after the original is long forgotten.
  static constexpr std::size_t kMax = 1024;

  std::uint64_t& highest_of(core::NodeId sender) {
    auto entry = std::lower_bound(highest_.begin(), highest_.end(), Entry{sender, 0});
    if (entry == highest_.end() || entry->first != sender)
      entry = highest_.insert(entry, {sender, 0});
    return entry->second;
  }

  std::vector<Entry> recent_;   // A ring.
  std::vector<Entry> highest_;  // By sender, sorted: none of its recent numbers is higher.
  std::size_t count_ = 0;
};

}  // namespace serving
