// Tracks which clients have read a key and must be notified when it changes, like the Redis
// tracking table ("Client-side caching in Redis"). A notified client is forgotten until it reads
// the key again.
//
// Guarantees
//   1. Every client noted for a key is returned by take_readers() for that key, or by an earlier
//      evict_excess_key(); none is missed. Redis does the same when its table is full
//      (`tracking-table-max-keys`): it sends an invalidation for an arbitrary key.
//   2. At most `keys` keys are in the table after evict_excess_key().
#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "mechanisms/core/ids.h"
#include "mechanisms/core/settings.h"

namespace caching {

class TrackingTable {
 public:
  struct Settings {
    bool on = false;
    std::uint64_t keys = 10'000;
    FIELDS(Settings, on, keys)
    static constexpr auto kDeclared = std::array{
        core::Setting{"on", "", "", "", "Notify the clients that read a key when it changes."},
        core::Setting{"keys", "1", "10000000", "keys",
                      "Maximum keys tracked; when a key is dropped from tracking, its readers get "
                      "an invalidation."}};
  };
  using Nodes = std::set<core::NodeId>;

  void add_reader(const std::string& key, core::NodeId who) { table_[key].insert(who); }
  Nodes take_readers(const std::string& key) {
    const auto node = table_.extract(key);
    return node.empty() ? Nodes{} : node.mapped();
  }
  // Removes one key beyond the limit and returns it with its readers.
  std::optional<std::pair<std::string, Nodes>> evict_excess_key(std::uint64_t keys) {
    if (table_.size() <= keys) return std::nullopt;
    auto node = table_.extract(table_.begin());
    return std::pair{node.key(), node.mapped()};
  }
  void clear() { table_.clear(); }
  std::size_t key_count() const { return table_.size(); }
  friend bool operator==(const TrackingTable&, const TrackingTable&) = default;

 private:
  std::map<std::string, Nodes> table_;
};

}  // namespace caching
