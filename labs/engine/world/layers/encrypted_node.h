// Puts encryption at rest (mechanisms/core/local_store/encryption/) between a node and its disk.
#pragma once
#include "labs/engine/world/any_node.h"

namespace world {

Kind* with_encryption(const Kind& plain);
bool wants_encryption(const SettingValues& settings);

}  // namespace world
