// The invariants of a group's members (guarantee 3 in member.h), checked after every step of any
// member.
#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/membership/member.h"

namespace membership {

// State invariant: `member` knows of no later incarnation of `other` than `other` itself does.
std::string check_incarnation_bound(const Member& member, const Member& other);
// Transition invariant: how a member's view of another may change in one step.
std::string check_view_monotonic(core::NodeId of, const Member::PeerState& before,
                                 const Member::PeerState& after);
std::string check_heartbeat_count(core::NodeId of, const Member::PeerState& before,
                                  const Member::PeerState& after);

class Invariants {
 public:
  // `all` is in group order, with null for a member that is down or in the middle of a durable
  // write.
  std::string after(std::span<const Member* const> members, std::size_t stepped);

 private:
  struct LastState {
    bool up = false;            // false: not checked since it started.
    std::uint64_t changes = 0;  // Check only after a change: a group may have 500 members.
    Settings settings;          // A change of settings restarts its monitoring.
    std::map<core::NodeId, Member::PeerState> peers;
  };
  std::vector<LastState> last_states_;
};

}  // namespace membership
