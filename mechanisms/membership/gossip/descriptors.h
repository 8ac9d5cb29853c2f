// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kGossip{
    .name = "gossip",
    .title = "Gossip",
    .summary = "A node that spreads updates by gossip.",
    .products = "Cassandra, Serf",
    .purpose = core::Purpose::coordination,
    .nodes = 10,
    .guarantees = {"Every rumour eventually reaches every node"},
};

}  // namespace descriptors
