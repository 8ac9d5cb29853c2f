// A table for what is looked up several times in every step. Its
// entries lie in one array and are found by linear probing, so a lookup costs one cache miss and an
// insertion no allocation (Knuth, The Art of Computer Programming, volume 3, section 6.4).
#pragma once
#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

namespace core {

// An Entry has an `id` and a static hash(id). The default ID marks a free place. Insertions and
// removals invalidate pointers.
template <class Entry>
class HashTable {
 public:
  using Id = decltype(Entry::id);

  const Entry* find(const Id& id) const {
    for (std::size_t i = home_of(id); is_used(i); i = next(i))
      if (entries_[i].id == id) return &entries_[i];
    return nullptr;
  }
  Entry* find(const Id& id) { return const_cast<Entry*>(std::as_const(*this).find(id)); }
  void prefetch(const Id& id) const { __builtin_prefetch(entries_.data() + home_of(id)); }

  // Its ID must be new.
  Entry& insert(const Entry& entry) {
    if (++size_ * 2 > entries_.size()) grow();
    return place(entry);
  }

  // Later entries move back into the hole if their probe passes it (Knuth's Algorithm R).
  void erase(Entry* entry) {
    auto hole = static_cast<std::size_t>(entry - entries_.data());
    for (std::size_t i = next(hole); is_used(i); i = next(i)) {
      if (((i - home_of(entries_[i].id)) & mask_) < ((i - hole) & mask_)) continue;
      entries_[hole] = entries_[i];
      hole = i;
    }
    entries_[hole].id = Id{};
    --size_;
  }

  std::vector<Entry> sorted() const {
    std::vector<Entry> all;
    for (const Entry& entry : entries_)
      if (entry.id != Id{}) all.push_back(entry);
    std::sort(all.begin(), all.end(), [](const Entry& a, const Entry& b) { return a.id < b.id; });
    return all;
  }

 private:
  std::size_t home_of(const Id& id) const { return Entry::hash(id) & mask_; }
  std::size_t next(std::size_t i) const { return (i + 1) & mask_; }
  bool is_used(std::size_t i) const { return entries_[i].id != Id{}; }

  Entry& place(const Entry& entry) {
    std::size_t i = home_of(entry.id);
    while (is_used(i)) i = next(i);
    return entries_[i] = entry;
  }
  void grow() {
    mask_ = mask_ * 2 + 1;
    for (const Entry& entry : std::exchange(entries_, std::vector<Entry>(mask_ + 1)))
      if (entry.id != Id{}) place(entry);
  }

  std::size_t mask_ = 7;
  std::size_t size_ = 0;  // At most half of the places, so every probe ends.
  std::vector<Entry> entries_ = std::vector<Entry>(mask_ + 1);
};

}  // namespace core
