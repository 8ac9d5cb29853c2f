// The consistent-hash ring: assigns keys to nodes so that a node that joins or leaves moves only
// its own share. Karger et al., Consistent Hashing and Random Trees (STOC 1997); with virtual nodes
// and preference lists as in DeCandia et al., Dynamo (SOSP 2007), sections 4.2 and 4.3.
//
// Guarantees
//   1. Rings with the same nodes and points are equal, regardless of join order.
//   2. A preference list has distinct nodes: several points of one node count once (section 4.3).
//   3. When a node joins or leaves, no key moves between two other nodes.
//
// With `points` per node, a node's share of the keys has a standard deviation of about 1 /
// sqrt(points) of its mean.
#pragma once
#include <cstdint>
#include <string_view>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/location.h"

namespace partitioning {

using Position = std::uint64_t;  // On the ring, which wraps around.

// A key's position on the ring.
Position position_of(std::string_view key);

// The positions in (after, until]. If both are equal, the whole ring.
struct Arc {
  Position after{};
  Position until{};
  FIELDS(Arc, after, until)
  bool contains(Position at) const { return after == until || at - after - 1 < until - after; }
};

class Ring {
 public:
  struct Point {
    Position at{};
    core::NodeId node{};
    friend auto operator<=>(const Point&, const Point&) = default;
  };

  explicit Ring(std::uint32_t points = 1, core::Locations locations = {})
      : points_each_(points), locations_(std::move(locations)) {}

  void join(core::NodeId node);
  void leave(core::NodeId node);
  bool has(core::NodeId node) const;

  // The first node clockwise from a position; kNobody if the ring is empty.
  core::NodeId owner(Position at) const;
  // The first `count` distinct nodes clockwise, or fewer if there are not enough. Nodes in a zone or region that already has a copy come later (section 4.6).
  std::vector<core::NodeId> preference_list(Position at, std::size_t count) const;
  // All keys in an arc share a preference list. Each point ends one arc.
  std::size_t arc_count() const { return points_.size(); }
  Arc arc(std::size_t index) const;
  std::size_t arc_of(Position at) const;  // The ring must not be empty.

  const std::vector<Point>& points() const { return points_; }
  friend bool operator==(const Ring&, const Ring&) = default;

 private:
  std::vector<core::NodeId> nodes_clockwise(Position at, std::size_t count) const;

  std::uint32_t points_each_;
  core::Locations locations_;
  std::vector<Point> points_;  // In order.
};

}  // namespace partitioning
