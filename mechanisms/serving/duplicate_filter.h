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
    Sequence* const known = find_sequence(request);
    // Only a copy or a late request needs a search.
    if (known != nullptr && number <= known->highest &&
        (number <= known->forgotten || std::ranges::contains(recent_, request)))
      return true;
    Sequence& sequence = known != nullptr ? *known : add_sequence(request);
    sequence.highest = std::max(sequence.highest, number);
    sequence.last_use = count_;
    remember(request);
    return false;
  }
  friend bool operator==(const DuplicateFilter&, const DuplicateFilter&) = default;

 private:
  using Entry = std::pair<core::NodeId, std::uint64_t>;
  static constexpr std::size_t kMax = 1024, kSequencesPerSender = 8;

  // A caller counts upward. After a restart, and for another connection, it begins far from there.
  struct Sequence {
    Entry name{};  // The sender, and the upper half of its numbers.
    std::uint64_t highest = 0;
    std::uint64_t forgotten = 0;  // The highest number that has left the ring.
    std::size_t last_use = 0;
    friend bool operator==(const Sequence&, const Sequence&) = default;
  };

  static Entry name_of_sequence(const Entry& request) {
    return {request.first, request.second >> 32};
  }
  auto position_of(const Entry& name) {
    return std::ranges::lower_bound(sequences_, name, {}, &Sequence::name);
  }
  Sequence* find_sequence(const Entry& request) {
    const Entry name = name_of_sequence(request);
    const auto found = position_of(name);
    return found != sequences_.end() && found->name == name ? &*found : nullptr;
  }

  // A sender may restart any number of times, so its sequence that has been idle longest makes room.
  Sequence& add_sequence(const Entry& request) {
    const auto own = std::ranges::equal_range(sequences_, request.first, {},
                                              [](const Sequence& each) { return each.name.first; });
    if (own.size() == kSequencesPerSender)
      sequences_.erase(std::ranges::min_element(own, {}, &Sequence::last_use));
    const Entry name = name_of_sequence(request);
    return *sequences_.insert(position_of(name), Sequence{.name = name});
  }

  void remember(const Entry& request) {
    const std::size_t place = count_++ % kMax;
    if (recent_.size() < kMax) return recent_.push_back(request);
    const Entry oldest = std::exchange(recent_[place], request);
    if (Sequence* const sequence = find_sequence(oldest))
      sequence->forgotten = std::max(sequence->forgotten, oldest.second);
  }

  std::vector<Entry> recent_;        // A ring.
  std::vector<Sequence> sequences_;  // Sorted by name.
  std::size_t count_ = 0;
};

}  // namespace serving
