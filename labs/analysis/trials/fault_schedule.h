// When which faults strike in a search, for `fuzz` and for the review.
//
// A *storm* has many short faults of a few types. Each seed picks its own types, so that rare
// combinations are not drowned out (Groce et al., Swarm Testing, 2012). An *aimed* schedule has one to
// four long faults, and the seeds go through every type for every role in turn.
#pragma once
#include <map>

#include "labs/analysis/trials/fault.h"
#include "labs/engine/world/groups/groups.h"

namespace check {

using world::Nodes;

// The nodes of a group that are up, by their role and their region.
using NodeClasses = std::map<std::pair<std::string, core::Region>, Nodes>;
NodeClasses classes_in(const world::World& world, const world::Group& group);
std::string cut_off_command(const world::World& world, const Nodes& nodes);
// Cuts nodes off from the rest of their groups only. It is refused if there is no rest.
std::string cut_from_peers_command(const world::World& world, const Nodes& nodes);

struct Storm {
  std::vector<Fault> faults{};
  core::Duration gap{}, length{};  // Means: from one fault to the next, and to its undo.
  std::size_t servers = 1;         // `$` and `$$` choose among the first so many nodes.
};
std::vector<Fault> pick_swarm(const std::vector<Fault>& faults, core::Rng& rng);
Episode draw_episode(const Storm& storm, const Fault& fault, core::Duration at, core::Rng& rng);
Episodes draw_storm(const Storm& storm, core::Duration from, core::Duration until, core::Rng& rng);

struct SystemFaults {
  core::Duration length{};  // All are undone by then.
  bool is_storm = false;
  std::uint64_t turn = 0;      // Otherwise this chooses the first victim and its fault.
  bool prefers_stores = true;  // As victims.
};
// For any system, whose users are spared.
Episodes draw_system_faults(const world::World& world, const SystemFaults& wanted, core::Rng& rng);

}  // namespace check
