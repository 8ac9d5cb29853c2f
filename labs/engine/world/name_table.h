// A run's interned strings: message names, metric names and reasons. Each is recorded once and then
// referred to by id.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "labs/engine/record/event.h"
#include "mechanisms/core/containers/hash_table.h"

namespace world {

class NameTable {
 public:
  // The id of `word`, new or existing. The empty word is 0.
  record::NameId intern(std::string_view word) {
    if (word.empty()) return 0;
    std::size_t key = std::hash<std::string_view>{}(word) | 1;
    for (; const Entry* entry = ids_.find(key); key += 2)
      if (strings_[entry->name] == word) return entry->name;
    const auto id = static_cast<record::NameId>(strings_.size());
    strings_.emplace_back(word);
    ids_.insert({.id = key, .name = id});
    return id;
  }
  const std::string& lookup(record::NameId id) const { return strings_.at(id); }
  std::size_t size() const { return strings_.size(); }

 private:
  struct Entry {
    std::size_t id = 0;  // The word's hash, or the next odd number that is free.
    record::NameId name = 0;
    static std::size_t hash(std::size_t key) { return key / 2; }
  };

  std::vector<std::string> strings_{""};
  core::HashTable<Entry> ids_;
};

}  // namespace world
