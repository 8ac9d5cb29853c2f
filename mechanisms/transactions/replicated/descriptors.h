// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kReplicatedSaga{
    .name = "replicated-saga",
    .title = "Replicated services with sagas",
    .summary = "`saga` services that are each replicated by a Raft or Paxos group.",
    .variant_of = "saga",
    .purpose = core::NodeCategory::data,
    .nodes = 3,
    .guarantees = {"A saga that fails is undone step by step, exactly once",
                   "Others can see it half done",
                   "A shard works while a majority of its copies can talk to each other"},
    .usual_role = "follower",
};

inline constexpr core::Descriptor kReplicatedDatabase{
    .name = "replicated-database",
    .title = "Replicated database",
    .summary = "A `database` whose shards are each replicated by a Raft or Paxos group.",
    .variant_of = "database",
    .purpose = core::NodeCategory::data,
    .nodes = 3,
    .guarantees = {"Committed transactions survive the loss of a node",
                   "Serializable, unless set otherwise",
                   "A shard works while a majority of its copies can talk to each other"},
    .usual_role = "follower",
    .provides = {core::Interface::store},
    .operations = core::kAtomicOperations,
    .properties = {core::Property::linearizable, core::Property::durable,
                   core::Property::available},
};

inline constexpr core::Descriptor kReplicatedTable{
    .name = "replicated-table",
    .title = "Replicated indexed table",
    .summary = "A `table` whose shards are each replicated by a Raft or Paxos group.",
    .variant_of = "table",
    .purpose = core::NodeCategory::data,
    .nodes = 3,
    .guarantees = {"Linearizable for each key",
                   "The index agrees with the rows, unless it is asynchronous",
                   "A shard works while a majority of its copies can talk to each other"},
    .usual_role = "follower",
    .provides = {core::Interface::store},
    .operations = {core::Function::get, core::Function::put},
    .properties = {core::Property::linearizable, core::Property::durable,
                   core::Property::available},
};

}  // namespace descriptors
