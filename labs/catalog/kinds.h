// The node kinds of all families. A new mechanism adds its line to its family's list in kinds/.
#pragma once
#include <string_view>
#include <vector>

#include "labs/world/hosted.h"

namespace catalog {

const std::vector<const world::Kind*>& kinds();
// Null if there is no kind with that name.
const world::Kind* find_kind(std::string_view name);

}  // namespace catalog
