// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kLockClient{
    .name = "lock-client",
    .title = "Clients of a lock",
    .summary =
        "A client that queues for a lock, a semaphore or a barrier, and writes to a store when its "
        "turn comes.",
    .products = "Curator",
    .purpose = core::NodeCategory::compute,
    .nodes = 3,
};

inline constexpr core::Descriptor kLockedStore{
    .name = "locked-store",
    .title = "Store behind a lock",
    .summary = "A store protected by a lock. It rejects writes from earlier lock holders.",
    .purpose = core::NodeCategory::data,
    .guarantees = {"No write from an earlier holder is accepted after a write from a later one"},
};

}  // namespace descriptors
