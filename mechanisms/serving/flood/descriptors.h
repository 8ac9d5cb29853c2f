// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kFlood{
    .name = "flood",
    .title = "Random messages",
    .summary = "Forwards every message to a random peer.",
    .purpose = core::NodeCategory::traffic,
    .nodes = 3,
};

}  // namespace descriptors
