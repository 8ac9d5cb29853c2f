// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kLockClient{
    .name = "lock-client",
    .title = "Clients of a lock",
    .summary = "A client that queues for a lock, a semaphore or a barrier.",
    .products = "Curator",
    .purpose = core::NodeCategory::compute,
    .nodes = 3,
};

}  // namespace descriptors
