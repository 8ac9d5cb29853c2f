// Least frequently used, in constant time (Shah, Mitra, Matani, An O(1) algorithm for implementing
// the LFU cache eviction scheme, 2010): entries with the same frequency form a group, and a hit
// moves an entry to the next group. The paper does not specify ties; here the least recently used
// entry is evicted. Counts are exact and never age, so once-popular entries stay forever.
// W-TinyLFU's sketch fixes this known flaw.
//
// The groups are consecutive in one queue, most frequent at the front. Each group tracks its newest
// entry.
#pragma once
#include <vector>

#include "mechanisms/caching/policies/settings.h"

namespace caching {

class Lfu : public PolicyBase {
 public:
  explicit Lfu(const CacheSettings&) {}

  void on_insert(Slab& slab, Slot at) {
    if (group_of_.size() <= at) group_of_.resize(at + 1, kNone);
    const Slot least = slab.back(0);
    if (least == kNoSlot) {
      slab.push_front(0, at);
      group_of_[at] = create_group(1, at);
    } else if (groups_[group_of_[least]].frequency == 1) join_group(slab, group_of_[least], at);
    else {
      slab.push_back(0, at);
      group_of_[at] = create_group(1, at);
    }
  }
  void on_hit(Slab& slab, Slot at);
  void on_remove(const Slab& slab, Slot at);
  Slot victim(const Slab& slab) const { return slab.back(0); }
  std::uint64_t frequency(Slot at) const { return groups_[group_of_[at]].frequency; }
  std::size_t memory_usage() const {
    return groups_.capacity() * sizeof(FrequencyGroup) +
           group_of_.capacity() * sizeof(std::uint32_t);
  }
  friend bool operator==(const Lfu&, const Lfu&) = default;

 private:
  static constexpr std::uint32_t kNone = ~std::uint32_t{0};
  struct FrequencyGroup {
    std::uint64_t frequency = 0;
    Slot newest = kNoSlot;
    std::uint32_t members = 0;  // For a free group: the next free one.
    friend bool operator==(const FrequencyGroup&, const FrequencyGroup&) = default;
  };
  std::uint32_t create_group(std::uint64_t frequency, Slot first);
  void join_group(Slab& slab, std::uint32_t group, Slot at) {
    slab.push_before(groups_[group].newest, at);
    groups_[group].newest = at;
    ++groups_[group].members;
    group_of_[at] = group;
  }

  std::vector<FrequencyGroup> groups_;
  std::vector<std::uint32_t> group_of_;  // Indexed by slot.
  std::uint32_t free_ = kNone;
};

inline std::uint32_t Lfu::create_group(std::uint64_t frequency, Slot first) {
  std::uint32_t group = free_;
  if (group == kNone) {
    group = static_cast<std::uint32_t>(groups_.size());
    groups_.emplace_back();
  } else free_ = groups_[group].members;
  groups_[group] = {frequency, first, 1};
  return group;
}

inline void Lfu::on_hit(Slab& slab, Slot at) {
  const std::uint32_t old = group_of_[at];
  // The oldest entry of the next more frequent group.
  const Slot before = slab.newer(groups_[old].newest);
  const std::uint64_t frequency = groups_[old].frequency + 1;
  const bool group_exists = before != kNoSlot && groups_[group_of_[before]].frequency == frequency;
  if (!group_exists && groups_[old].members == 1) {
    groups_[old].frequency = frequency;  // The only member: raise the group's frequency in place.
    return;
  }
  on_remove(slab, at);
  slab.unlink(at);
  if (group_exists) return join_group(slab, group_of_[before], at);
  slab.push_before(groups_[old].newest, at);
  group_of_[at] = create_group(frequency, at);
}

inline void Lfu::on_remove(const Slab& slab, Slot at) {
  const std::uint32_t group = group_of_[at];
  group_of_[at] = kNone;
  if (groups_[group].newest == at) groups_[group].newest = slab.older(at);
  if (--groups_[group].members > 0) return;
  groups_[group] = {0, kNoSlot, free_};
  free_ = group;
}

}  // namespace caching
