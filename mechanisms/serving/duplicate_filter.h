// Drops requests that the network duplicated, as TCP would. Without this, a request could be
// rejected while its duplicate is executed, and the caller would wrongly believe that it failed.
//
// It remembers only the latest requests. An older one may be a copy, so it is dropped as if the network had lost
// it. The anti-replay window of IPsec does the same (RFC 4303, section 3.4.3).
#pragma once
#include <algorithm>
#include <utility>
#include <vector>

#include "mechanisms/core/ids.h"

namespace serving {

class DuplicateFilter {
 public:
  // Returns whether this request may have come from that node before, and remembers it.
  bool is_duplicate(core::NodeId from, std::uint64_t number) {
    const Entry request{from, number};
    Sequence& sequence = sequence_of(request);
    // Only a copy or a late request needs a search.
    if (number <= sequence.highest &&
        (number <= sequence.forgotten || std::ranges::contains(recent_, request)))
      return true;
    sequence.highest = std::max(sequence.highest, number);
    remember(request);
    return false;
  }
  friend bool operator==(const DuplicateFilter&, const DuplicateFilter&) = default;

 private:
  using Entry = std::pair<core::NodeId, std::uint64_t>;
  static constexpr std::size_t kMax = 1024;

  // A caller counts upward. After a restart, and for another connection, it begins far from there.
  struct Sequence {
    Entry name{};  // The sender, and the upper half of its numbers.
    std::uint64_t highest = 0;
    std::uint64_t forgotten = 0;  // The highest number that has left the ring.
    friend bool operator==(const Sequence&, const Sequence&) = default;
  };

  Sequence& sequence_of(const Entry& request) {
    const Entry name{request.first, request.second >> 32};
    const auto found = std::ranges::lower_bound(sequences_, name, {}, &Sequence::name);
    return found != sequences_.end() && found->name == name ? *found
                                                            : *sequences_.insert(found, {name});
  }

  void remember(const Entry& request) {
    if (recent_.size() < kMax) return recent_.push_back(request);
    const Entry oldest = std::exchange(recent_[replaced_++ % kMax], request);
    std::uint64_t& forgotten = sequence_of(oldest).forgotten;
    forgotten = std::max(forgotten, oldest.second);
  }

  std::vector<Entry> recent_;        // A ring.
  std::vector<Sequence> sequences_;  // Sorted by name.
  std::size_t replaced_ = 0;
};

}  // namespace serving
