// The invariants of a sharded store (server.h, shard_store.h), checked after every step of any
// node.
//   1. No point is owned by two observable nodes, or by any two nodes in the same epoch, including
//      those that are down.
//   2. A node's knowledge of a point's owner never goes backwards.
//   3. Only a point's owner acknowledges writes to it.
//   4. A point's owner has its last acknowledged write, or a newer one.
//   5. A complete replica has no write that the owner never applied, and equals the owner at the
//      same write.
//   6. For a given node and range, a complete replica's position never goes backwards.
//   7. Reads are served only from complete replicas that lag by at most `copy.max_lag`.
#pragma once
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/partitioning/shards/server.h"

namespace sharding {

class ServerInvariants {
 public:
  // `all` is in group order, with null for nodes that are down or in the middle of a durable write.
  // Returns the violation, or an empty string.
  std::string after(std::span<const Server* const> servers, std::size_t stepped);

 private:
  // A node's state when it was last observed.
  struct Ownership {
    bool up = false;
    std::uint64_t answered = 0;
    std::vector<Shard> owned;
  };
  struct LastState : Ownership {
    Table known;
    std::uint64_t copy_reads = 0;
    // Complete replicas, by shard and range version.
    std::map<std::pair<ShardId, std::uint64_t>, std::uint64_t> places;
  };
  std::string check_owners(std::span<const Server* const> servers) const;
  std::string check_replies(const Server& node, const Ownership& before);
  std::string check_no_lost_writes(const Server& node, const Shard& shard) const;
  std::string check_replicas(std::span<const Server* const> servers, const Server& node,
                             LastState& last) const;

  std::vector<LastState> last_states_;
  // By point: the version of the last acknowledged write.
  std::map<std::string, std::uint64_t, std::less<>> promised_;
};

}  // namespace sharding
