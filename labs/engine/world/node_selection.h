// Resolves a command's node selectors against the current state.
#pragma once
#include <vector>

#include "labs/engine/record/event.h"
#include "labs/engine/world/command.h"
#include "mechanisms/core/step.h"

namespace world {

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
