// The filter that the settings choose, in front of a table or a whole tree. It lives in memory, and is
// built from the keys when the engine starts.
#pragma once
#include <variant>

#include "mechanisms/core/local_store/engine/insides.h"
#include "mechanisms/core/local_store/filters/bloom_filter.h"
#include "mechanisms/core/local_store/filters/quotient_filter.h"

namespace storage {

class KeyFilter {
 public:
  KeyFilter() = default;  // Lets every key pass.
  KeyFilter(const Settings& settings, std::size_t capacity);

  // False if it is full, and must be rebuilt from the keys.
  bool make_room();
  void insert(const std::string& key);
  void erase(const std::string& key);
  // Adds the keys of `other`, without reading them. Both must be quotient filters.
  void merge(KeyFilter other);

  // Returns what `search` finds on disk, or null at once if the filter rules the key out.
  const Row* find(const std::string& key, FilterStats& stats, const auto& search) const {
    const bool passes = may_contain(key);
    const Row* const row = passes ? search() : nullptr;
    if (row == nullptr) count_miss(passes, stats);
    return row;
  }
  friend bool operator==(const KeyFilter&, const KeyFilter&) = default;

 private:
  bool may_contain(const std::string& key) const;
  void count_miss(bool passed, FilterStats& stats) const;

  std::optional<std::variant<BloomFilter, QuotientFilter>> filter_;
  std::uint32_t doublings_ = 0;
};

}  // namespace storage
