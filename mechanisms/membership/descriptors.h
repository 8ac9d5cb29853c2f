// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kMember{
    .name = "member",
    .title = "Membership",
    .summary = "A group member that detects failed nodes using heartbeats, phi accrual or SWIM.",
    .products = "Serf, memberlist, Cassandra",
    .purpose = core::NodeCategory::coordination,
    .nodes = 5,
    .guarantees = {"All other nodes eventually detect a dead node"},
    .usual_role = "member",
    .main_settings = {"detector", "interval", "timeout"},
    .key_metrics = {{{.name = "membership_alive",
                      .title = "Nodes considered alive",
                      .caption = "alive",
                      .aggregation = core::KeyMetric::Aggregation::lowest}}},
    .stands_alone = true,
};

}  // namespace descriptors
