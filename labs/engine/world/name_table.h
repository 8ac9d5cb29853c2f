// A run's interned strings: message names, metric names and reasons. Each is recorded once and then
// referred to by id.
#pragma once
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "labs/engine/record/event.h"

namespace world {

class NameTable {
 public:
  // The id of `word`, new or existing. The empty word is 0.
  record::NameId intern(std::string_view word) {
    if (word.empty()) return 0;
    if (const auto it = ids_.find(word); it != ids_.end()) return it->second;
    const auto id = static_cast<record::NameId>(strings_.size());
    strings_.emplace_back(word);
    ids_.emplace(strings_.back(), id);
    return id;
  }
  const std::string& lookup(record::NameId id) const { return strings_.at(id); }
  std::size_t size() const { return strings_.size(); }

 private:
  std::vector<std::string> strings_{""};
  std::map<std::string, record::NameId, std::less<>> ids_;
};

}  // namespace world
