// What one peer knows of the ring (Stoica et al., Chord, 2001, 4.2 and 4.3). A key belongs to the
// first peer at or after its point.
#pragma once
#include <map>
#include <set>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/fingerprint.h"
#include "mechanisms/core/ids.h"

namespace chord {

using Point = std::uint64_t;  // Subtraction wraps, and gives the clockwise distance.
inline constexpr int kBits = 64;

inline Point point_of(core::NodeId peer) { return core::fingerprint(0, std::uint64_t{peer}); }
inline Point point_of(const std::string& key) { return core::fingerprint(0, key); }

// (from, until]. If both are equal, it is the whole ring.
struct Arc {
  Point from{}, until{};
  FIELDS(Arc, from, until)
  bool contains(Point point) const { return point - from - 1 <= until - from - 1; }
};

// Strictly.
inline bool is_between(core::NodeId peer, core::NodeId from, core::NodeId until) {
  return peer != until && Arc{point_of(from), point_of(until)}.contains(point_of(peer));
}

struct Hop {
  core::NodeId peer{};
  bool is_owner{};  // Otherwise it is the one to ask next.
  FIELDS(Hop, peer, is_owner)
};

struct RoutingTable {
  core::NodeId self{};
  core::NodeId predecessor{};              // kNobody: unknown.
  std::vector<core::NodeId> successors{};  // Nearest first, without itself.
  std::map<int, core::NodeId> fingers{};   // At i, the owner of the point 2^i ahead.

  core::NodeId successor() const { return successors.empty() ? self : successors.front(); }
  // `silent`: peers that have not answered this lookup.
  Hop next_hop(Point point, const std::set<core::NodeId>& silent) const;
  void forget(core::NodeId peer);
  std::set<core::NodeId> known_peers() const;
};

}  // namespace chord
