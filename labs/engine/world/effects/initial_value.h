// What a key holds before a run begins: initial data, or the balance of one of the accounts a1, a2, ..
// that a transactional store opens by itself.
#pragma once
#include "labs/engine/world/system.h"

namespace world {

std::optional<std::string> initial_value(const Group& store, const std::string& key);

}  // namespace world
