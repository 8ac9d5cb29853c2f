#include "mechanisms/partitioning/chord/routing_table.h"

namespace chord {

// Figure 4. The closest preceding finger at least halves the distance that is left.
Hop RoutingTable::next_hop(Point point, const std::set<core::NodeId>& silent) const {
  const Point here = point_of(self);
  const auto next =
      std::ranges::find_if(successors, [&](core::NodeId peer) { return !silent.contains(peer); });
  if (next == successors.end() ||
      (predecessor != core::kNobody && Arc{point_of(predecessor), here}.contains(point)))
    return {.peer = self, .is_owner = true};
  if (Arc{here, point_of(*next)}.contains(point)) return {.peer = *next, .is_owner = true};
  core::NodeId closest = *next;
  for (const auto& [bit, finger] : fingers)
    if (!silent.contains(finger) && Arc{point_of(closest), point}.contains(point_of(finger)))
      closest = finger;
  return {.peer = closest};
}

void RoutingTable::forget(core::NodeId peer) {
  std::erase(successors, peer);
  std::erase_if(fingers, [&](const auto& finger) { return finger.second == peer; });
  if (predecessor == peer) predecessor = core::kNobody;
}

std::set<core::NodeId> RoutingTable::known_peers() const {
  std::set<core::NodeId> known(successors.begin(), successors.end());
  for (const auto& [bit, finger] : fingers) known.insert(finger);
  if (predecessor != core::kNobody) known.insert(predecessor);
  known.erase(self);
  return known;
}

}  // namespace chord
