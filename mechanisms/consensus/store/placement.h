// Applies the placement policy (partitioning/policy.h) to ranges. There is no central planner: each
// node plans for the ranges that it leads, using its own directory.
//
// Guarantees
//   1. A copy is never moved to a node that already has one.
//   2. Rebalancing moves only one copy at a time across all nodes, and only if the move improves
//      the balance.
//   3. Rebalancing never brings a range's copies closer together. The copy of a dead node is replaced
//      as far from the others as possible.
#pragma once
#include <array>
#include <string>
#include <vector>

#include "mechanisms/consensus/store/range_directory.h"
#include "mechanisms/consensus/store/range_settings.h"

namespace consensus {

// Sent to the leader of a range.
struct RangeOrder {
  enum class Op : std::uint8_t {
    split,       // At a given point, or at the median key.
    split_load,  // At the point that halves the load.
    merge,       // With its left neighbor.
    move,        // A copy, from one node to another.
  };
  friend constexpr auto names(Op) {
    return std::array<std::string_view, 4>{"split", "split_load", "merge", "move"};
  }
  Op does{};
  RangeId range{};
  std::string at{};
  core::NodeId from{}, to{};
  FIELDS(RangeOrder, does, range, at, from, to)
};

// For the ranges that this node leads.
std::vector<RangeOrder> plan_range_orders(const RangeDirectory& directory,
                                          const RangeSettings& settings, core::Time now,
                                          core::NodeId node, const core::Locations& locations = {});

// The zones that a planned move had to choose from, for checking guarantee 3.
struct ZoneChoice {
  RangeId range{};
  core::Location chosen{};
  std::vector<core::Location> occupied{};   // By the copies that stay.
  std::vector<core::Location> available{};  // Those of the live nodes.
  FIELDS(ZoneChoice, range, chosen, occupied, available)
};
ZoneChoice zone_choice(const RangeOrder& move, const RangeDirectory& directory,
                       const RangeSettings& settings, core::Time now,
                       const core::Locations& locations);

}  // namespace consensus
