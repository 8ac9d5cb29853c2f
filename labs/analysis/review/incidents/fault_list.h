// What can go wrong in a system, without the faults that would only repeat another.
#pragma once
#include "labs/analysis/review/report.h"
#include "labs/analysis/trials/fault_schedule.h"
#include "labs/engine/outcome/outcome.h"
#include "labs/engine/world/groups/groups.h"

namespace review {

using world::Nodes;

struct Fault {
  FaultType type{};
  std::string target{}, title{};
  Nodes victims{};
  std::string command{}, repair{};
  Nodes alike{};  // For one node: all of its group that have its role and region.
};
// One for each role in each group, for each group, or for each place. If a calm run shows that some other
// node of a role gets far more calls than the first, there is one for that node too.
std::vector<Fault> faults_of(const world::World& world, FaultType type,
                             const outcome::Outcome& calm = {});
// Also one for each other node that may hold other data, as far as its role does not tell.
std::vector<Fault> distinct_faults(const world::World& world, FaultType type,
                                   const outcome::Outcome& calm);
// For each node, each link, or each pair of nodes, up to some thousands. Empty for a group or a place.
std::vector<Fault> every_fault(const world::World& world, FaultType type);

Fault with_victim(const world::World& world, Fault fault, core::NodeId node);
// The second strikes before the first is repaired. Both must be crashes.
Fault overlap(const world::World& world, const Fault& first, const Fault& second);

}  // namespace review
