// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kQuorumStore{
    .name = "quorum-store",
    .title = "Raft store",
    .summary = "A store behind a service: every write goes through Raft or Multi-Paxos.",
    .products = "etcd, Consul",
    .purpose = core::NodeCategory::data,
    .common = true,
    .nodes = 3,
    .guarantees = {"Linearizable for each key", "No acknowledged write is lost",
                   core::kNeedsMajority},
    .usual_role = "follower",
    .workers = {.count = "workers", .time = "time"},
    .provides = {core::Interface::store},
    .operations = core::kAtomicOperations,
    .properties = {core::Property::linearizable, core::Property::durable,
                   core::Property::available},
    .connection_defaults = "route=table retry.attempts=5",
};

}  // namespace descriptors
