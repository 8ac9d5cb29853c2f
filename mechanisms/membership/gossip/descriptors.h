// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kGossip{
    .name = "gossip",
    .title = "Gossip",
    .summary = "A node that spreads updates by gossip.",
    .products = "Cassandra, Serf",
    .purpose = core::NodeCategory::coordination,
    .nodes = 10,
    .guarantees = {"Every rumor eventually reaches every node"},
    .stands_alone = true,
};

}  // namespace descriptors
