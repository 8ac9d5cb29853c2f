// Which node a client asks for a shard. A shard is named by its home: the node that has it if it is
// not replicated.
//
// If the servers forward requests, it is the node that last answered for the shard, and after a
// timeout the next one. Otherwise it is always the home, because no other node would know whether a
// request has already run.
#pragma once
#include <algorithm>
#include <map>
#include <vector>

#include "mechanisms/core/ids.h"
#include "mechanisms/core/roster.h"

namespace clients {

class LeaderCache {
 public:
  explicit LeaderCache(const core::Roster& roster) : follows_(roster.upstream_forwards()) {}
  core::NodeId leader_of(core::NodeId home) const {
    const auto known = leaders_.find(home);
    return !follows_ || known == leaders_.end() ? home : known->second;
  }
  void on_reply(core::NodeId home, core::NodeId by) { leaders_[home] = by; }
  // Several sessions may time out on the same node, which must count once.
  void on_timeout(core::NodeId home, core::NodeId asked, const std::vector<core::NodeId>& nodes) {
    if (leader_of(home) != asked) return;
    const auto at = std::find(nodes.begin(), nodes.end(), asked);
    leaders_[home] = at == nodes.end() || at + 1 == nodes.end() ? nodes.front() : *(at + 1);
  }
  friend bool operator==(const LeaderCache&, const LeaderCache&) = default;

 private:
  bool follows_;
  std::map<core::NodeId, core::NodeId> leaders_;
};

}  // namespace clients
