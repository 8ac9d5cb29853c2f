// The invariants of gossiping nodes (gossiper.h), checked after every step of any of them.
#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/membership/gossip/gossiper.h"

namespace gossip {

// Checks that the node is not still spreading a rumor after too many redundant sends.
std::string check_stops_spreading(const Gossiper& node);

class Invariants {
 public:
  // `all` is in group order, with null for a node that is down or in the middle of a durable write.
  std::string after(std::span<const Gossiper* const> nodes, std::size_t stepped);

 private:
  std::map<RumorId, Rumor> ever_;          // Every rumor that any node ever knew.
  std::vector<std::size_t> rumor_counts_;  // How many rumors each node knew at its last check.
};

}  // namespace gossip
