// The kinds as they are offered to someone who builds a system.
#pragma once
#include <string>
#include <vector>

#include "labs/world/hosted.h"

namespace catalog {

// Ordered by purpose, and within a purpose the common ones first.
const std::vector<const world::Kind*>& kinds_by_purpose();
// The guarantees of a group with this many nodes.
std::vector<std::string> guarantees_of(const world::Kind& kind, std::size_t nodes);

}  // namespace catalog
