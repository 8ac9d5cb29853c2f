// The names of nodes, and how a command's selectors find nodes in the current state.
#pragma once
#include <vector>

#include "labs/engine/record/event.h"
#include "labs/engine/world/command.h"
#include "labs/engine/world/system.h"
#include "mechanisms/core/step.h"

namespace world {

// A node is named by its group's prefix and its number there, from 1.
// The group is spelled out, as in `orders-2`. Only clusters and their clients have initials, as in
// the papers: S1 and S2 for `servers`, and C1 for `clients`. That takes a system without services, in
// which no two groups start with the same letter.
std::string node_name_prefix(const Group& group, const System& system);

// By its name, or by its group's initial and its number if that fits only one node: O2 for
// `orders-2`. Null if there is none.
const record::NodeInfo* find_named_node(const std::vector<record::NodeInfo>& nodes,
                                        std::string_view word);

struct Candidate {
  const record::NodeInfo* info;
  core::RoleInfo face;  // Empty when the node is down.
  core::Location location{};
};
using Candidates = std::vector<Candidate>;  // All nodes of the world, by id.

// One ascending list of ids for each list of words. Throws BadCommand if a word matches no node.
std::vector<std::vector<core::NodeId>> resolve_selectors(const Candidates& candidates,
                                                         const std::vector<NodeSelector>& groups);

}  // namespace world
