// A layer 4 proxy's open connections and their backends. Each request names its connection, and a
// connection's first request determines the backend for all later ones.
//
// Guarantees
//   1. A connection keeps the same backend from its first request until it ends.
//   2. It ends when it is closed, or `life` after it began, even with requests in flight.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "mechanisms/core/ids.h"
#include "mechanisms/core/time.h"

namespace balancing {

class ConnectionTable {
 public:
  // The client's node and its connection number.
  using Key = std::pair<core::NodeId, std::uint64_t>;

  std::optional<core::NodeId> find(const Key& key) const;
  void open(core::Time now, const Key& key, core::NodeId backend);
  // Returns false if the connection does not lead to that backend.
  bool close(const Key& key, core::NodeId backend);
  // Closes all connections to this backend and returns how many there were.
  std::size_t close_all(core::NodeId backend);
  // Closes connections that have reached this age and returns the backend of each.
  std::vector<core::NodeId> expire(core::Time now, core::Duration life);
  std::size_t size() const { return open_.size(); }
  std::map<core::NodeId, std::uint32_t> count_by_backend() const;  // Connections per backend.
  friend bool operator==(const ConnectionTable&, const ConnectionTable&) = default;

 private:
  struct Connection {
    core::NodeId backend = core::kNobody;
    std::uint64_t number = 0;
    core::Time since{};
    friend bool operator==(const Connection&, const Connection&) = default;
  };
  using ConnectionMap = std::map<Key, Connection>;

  void erase(ConnectionMap::iterator at);

  ConnectionMap open_;
  std::map<std::uint64_t, Key> oldest_first_;  // All connections, by increasing serial number.
  std::uint64_t last_ = 0;
};

}  // namespace balancing
