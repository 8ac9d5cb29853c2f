// What is in flight, such as open calls, by number. Unlike in a std::map, an operation costs the same
// under any load. Unlike in an unordered map, the order of the entries is the same on every machine.
#pragma once
#include <cstdint>
#include <memory>

#include "mechanisms/core/check.h"
#include "mechanisms/core/containers/hash_table.h"

namespace core {

// An entry keeps its address until it is removed.
template <class Value>
class IdMap {
 public:
  using Entry = std::pair<const std::uint64_t, Value>;

  IdMap() = default;
  IdMap(IdMap&&) noexcept = default;
  IdMap(const IdMap& other) : places_(other.places_) {
    for (const auto& entry : other.entries_) entries_.push_back(std::make_unique<Entry>(*entry));
  }
  IdMap& operator=(IdMap&&) noexcept = default;
  IdMap& operator=(const IdMap& other) { return *this = IdMap(other); }

  std::size_t size() const { return entries_.size(); }
  const Entry* find(std::uint64_t id) const {
    const Place* const place = places_.find(id + 1);
    return place == nullptr ? nullptr : entries_[place->index].get();
  }
  Entry* find(std::uint64_t id) { return const_cast<Entry*>(std::as_const(*this).find(id)); }
  const Value& at(std::uint64_t id) const {
    const Entry* const entry = find(id);
    CHECK(entry != nullptr);
    return entry->second;
  }
  Value& at(std::uint64_t id) { return const_cast<Value&>(std::as_const(*this).at(id)); }

  // The ID must be new, and not the largest number.
  Entry* insert(std::uint64_t id, Value&& value) {
    CHECK(id + 1 != 0 && find(id) == nullptr);
    places_.insert({.id = id + 1, .index = entries_.size()});
    return entries_.emplace_back(std::make_unique<Entry>(id, std::move(value))).get();
  }
  // Returns the entry; null if there was none.
  std::unique_ptr<Entry> remove(std::uint64_t id) {
    Place* const place = places_.find(id + 1);
    if (place == nullptr) return nullptr;
    places_.find(entries_.back()->first + 1)->index = place->index;
    std::swap(entries_[place->index], entries_.back());
    places_.erase(place);
    std::unique_ptr<Entry> entry = std::move(entries_.back());
    entries_.pop_back();
    return entry;
  }

  // Calls visit(id, value), in no meaningful order.
  template <class Visit>
  void for_each(const Visit& visit) const {
    for (const auto& entry : entries_) visit(entry->first, std::as_const(entry->second));
  }
  // Ascending.
  std::vector<std::uint64_t> ids() const {
    std::vector<std::uint64_t> all;
    for (const auto& entry : entries_) all.push_back(entry->first);
    std::sort(all.begin(), all.end());
    return all;
  }

  friend bool operator==(const IdMap& a, const IdMap& b) {
    for (const auto& entry : a.entries_)
      if (const Entry* const other = b.find(entry->first); !other || *other != *entry) return false;
    return a.size() == b.size();
  }

 private:
  struct Place {
    std::uint64_t id = 0;  // The entry's plus one, since 0 marks a free place.
    std::size_t index = 0;
    static std::size_t hash(std::uint64_t of) { return (of * 0x9e3779b97f4a7c15ULL) >> 32; }
  };

  HashTable<Place> places_;
  std::vector<std::unique_ptr<Entry>> entries_;
};

}  // namespace core
