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
    .main_settings = {"spread", "exchange", "fanout", "interval"},
    .key_metrics =
        {{{.name = "gossip_spreading", .title = "Rumors being spread", .caption = "spreading"}}},
    .stands_alone = true,
};

}  // namespace descriptors
