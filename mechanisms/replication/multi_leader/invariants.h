// Checks guarantees 1 and 2 of leader.h, for the keys that have just changed. The third is about
// what users see, so the checkers of histories judge it.
#pragma once
#include "mechanisms/replication/multi_leader/leader.h"
#include "mechanisms/traffic/clients/recent_map.h"

namespace multi_leader {

class Leader::Invariants {
 public:
  std::string after(std::span<const Leader* const> all, std::size_t stepped);

 private:
  // Since the node's last start: a crash may take back what was not yet on its disk.
  struct NodeHistory {
    std::uint64_t boot = 0, life = 0;
    clients::RecentMap<std::string, std::uint64_t> newest_stamps{};
  };
  std::map<core::NodeId, NodeHistory> histories_;
  // Such a node has forgotten the tombstones that it confirmed, and may write below their stamps.
  bool has_lost_a_disk_ = false;
};

}  // namespace multi_leader
