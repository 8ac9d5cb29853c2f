// Which commands a challenge allows. A rule is the beginning of a command, such as `crash`,
// `send placement` or `set cache.`. It is compared with what a command does, not with how it is
// spelled: `set cache.lock=on`, `set cache lock=on` and `set C1 lock=on` all match `set cache.`.
#pragma once
#include <string>
#include <vector>

#include "labs/engine/world/world.h"

namespace guide {

// Whether the rules cover everything that the command would do in this world.
bool rules_cover_all(const std::vector<std::string>& rules, const world::Command& command,
                     const world::World& world);
// Whether they cover any part of it.
bool rules_cover_any(const std::vector<std::string>& rules, const world::Command& command,
                     const world::World& world);

}  // namespace guide
