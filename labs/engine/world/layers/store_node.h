// Puts the local store (mechanisms/core/local_store/local_store.h) under a store's protocol.
#pragma once
#include "labs/engine/world/any_node.h"

namespace world {

Kind* with_local_store(const Kind& protocol);

}  // namespace world
