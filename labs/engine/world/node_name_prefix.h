// A node is named by its group's prefix and its number there, from 1.
#pragma once
#include <string>

#include "labs/engine/world/system.h"

namespace world {

// S1, S2 for `servers` and C1 for `clients`, as in the papers, as long as no two groups start with
// the same letter. Otherwise, and for a companion, the group is spelled out: `orders-2`.
std::string node_name_prefix(const Group& group, const System& system);

}  // namespace world
