// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kReplica{
    .name = "replica",
    .title = "Primary and replicas",
    .summary = "A node in a group where one primary replicates its log to replicas.",
    .products = "PostgreSQL, MySQL, Redis",
    .purpose = core::NodeCategory::data,
    .nodes = 3,
    .guarantees = {"One primary in each epoch", "Replicas apply the primary's writes in its order",
                   "An acknowledged write has as many copies as the mode requires"},
    .usual_role = "replica",
    .provides = {core::Interface::store},
    .operations = core::kAtomicOperations,
    .properties = {core::Property::available},
    .companion = {.kind = "monitor", .optional = true},
};

inline constexpr core::Descriptor kMonitor{
    .name = "monitor",
    .title = "Failover monitor",
    .summary = "Monitors a primary and promotes a replica when the primary fails.",
    .products = "Patroni, Orchestrator, Redis Sentinel",
    .purpose = core::NodeCategory::coordination,
    .usual_role = "follower",
};

}  // namespace descriptors
