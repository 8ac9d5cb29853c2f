#include "mechanisms/membership/invariants.h"

#include "mechanisms/core/text.h"

namespace membership {
namespace {

std::string node(core::NodeId id) { return "node " + core::text(std::uint32_t{id}); }

}  // namespace

std::string check_incarnation_bound(const Member& member, const Member& other) {
  const auto peer = member.peers().find(other.id());
  if (peer == member.peers().end() || peer->second.incarnation <= other.incarnation()) return "";
  return node(member.id()) + " knows of a later incarnation of " + node(other.id()) + " than " +
         node(other.id()) + " itself";
}

std::string check_view_monotonic(core::NodeId of, const Member::PeerState& before,
                                 const Member::PeerState& after) {
  if (std::pair(after.incarnation, after.belief) >= std::pair(before.incarnation, before.belief))
    return "";
  return "Stale news about " + node(of) + " was accepted: it was " +
         std::string(name_of(before.belief)) + ", and became " +
         std::string(name_of(after.belief)) + " without a later incarnation";
}

std::string check_heartbeat_count(core::NodeId of, const Member::PeerState& before,
                                  const Member::PeerState& after) {
  if (after.heartbeats == before.heartbeats) return "";
  if (std::pair(after.last_life, after.last_number) >
      std::pair(before.last_life, before.last_number))
    return "";
  return "An old heartbeat of " + node(of) + " was counted as a sign of life";
}

std::string Invariants::after(std::span<const Member* const> members, std::size_t stepped) {
  last_states_.resize(members.size());
  const Member* const member = members[stepped];
  LastState& last = last_states_[stepped];
  if (member == nullptr) {
    last = {};
    return "";
  }
  if (last.up && last.changes == member->view_change_count()) return "";
  std::string broken;
  const auto check = [&](const std::string& reason) {
    if (broken.empty()) broken = reason;
  };
  for (const Member* other : members)
    if (other != nullptr && other != member) {
      check(check_incarnation_bound(*member, *other));
      check(check_incarnation_bound(*other, *member));
    }
  const bool same_watch = last.up && last.settings == member->settings();
  for (const auto& [id, peer] : member->peers()) {
    Member::PeerState& before = last.peers[id];
    if (same_watch && member->settings().detector == DetectorType::swim)
      check(check_view_monotonic(id, before, peer));
    if (same_watch) check(check_heartbeat_count(id, before, peer));
    before = peer;
  }
  last.up = true;
  last.changes = member->view_change_count();
  last.settings = member->settings();
  return broken;
}

}  // namespace membership
