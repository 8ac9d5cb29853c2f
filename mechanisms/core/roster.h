// A node's place in its world, passed to its constructor along with its settings.
#pragma once
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/core/ids.h"
#include "mechanisms/core/location.h"
#include "mechanisms/core/offer.h"

namespace core {

// Settings by name, as text.
using SettingValues = std::vector<std::pair<std::string, std::string>>;

// A line from a node's group to another group.
struct Connection {
  std::string group;
  std::vector<NodeId> nodes;
  // Any of them takes any request, and passes it on to the node that has the data.
  bool forwards = false;
  Offer offer{};
  // A line to a topic publishes, and a line from it subscribes. There may be both. A line to the
  // node's own companion, to a collector or to an identity provider does neither.
  bool calls = true;
  bool subscribes = false;
  bool reports_telemetry = false;
  bool authenticates = false;
  // If the group has a client library (interfaces/call.h): its address within this node, for each
  // shard. The shards have equal shares of `nodes`, in order.
  std::vector<NodeId> libraries{};
  SettingValues settings{};  // The callee's defaults, then the connection's own.
  std::size_t cells = 1;  // For a router: the cells have equal shares of `nodes` and `libraries`.
  std::size_t port = 0;   // For a sidecar: which of its service's connections this one carries.
  // Only its client library uses it, so the node's own code does not see it.
  bool is_auxiliary() const { return reports_telemetry || authenticates; }
  // What a handler of its messages calls it: `db` in `db.changes`.
  const std::string& source_name() const { return offer.feed_of.empty() ? group : offer.feed_of; }
  friend bool operator==(const Connection&, const Connection&) = default;
};

// The nodes of one of `count` shards or cells.
inline std::vector<NodeId> equal_share(std::span<const NodeId> nodes, std::size_t index,
                                       std::size_t count) {
  const auto share = nodes.subspan(index * (nodes.size() / count), nodes.size() / count);
  return {share.begin(), share.end()};
}

struct Roster {
  NodeId self = kNobody;
  std::vector<NodeId> peers;         // Its own group or shard in order, including itself.
  std::vector<Connection> upstream;  // In the order of the lab file.
  NodeNames names{};                 // For all nodes in the world.
  std::string group{};               // The name of its group.
  std::size_t shard = 0;             // Which of the group's shards it is in, counted from 0.
  // Where the nodes were when the run began. Copies are placed by this, so that all nodes agree.
  Locations locations{};
  // The client libraries that want its spans. Lines to collectors are not among `upstream`.
  std::vector<NodeId> collectors{};
  NodeId identity = kNobody;  // Likewise, that of its identity provider: interfaces/identity.h.
  storage::InitialData initial_data{};  // For a store: that of its shard.
  std::size_t feed_readers = 0;         // For a store: how many nodes read its change feed.
  std::vector<NodeId> key_service{};  // For encryption at rest. It is not among `upstream` either.

  // The nodes of all upstream groups, for a client with just one group of servers.
  std::vector<NodeId> servers() const {
    std::vector<NodeId> nodes;
    for (const Connection& connection : upstream)
      nodes.insert(nodes.end(), connection.nodes.begin(), connection.nodes.end());
    return nodes;
  }
  bool upstream_forwards() const { return !upstream.empty() && upstream.front().forwards; }
};

}  // namespace core
