// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr std::array kCoordinationRemedies{
    core::Remedy{.title = "Let {} catch up before each read",
                 .cures = {core::Weakness::stale_reads},
                 .callers = "sync=true"}};
inline constexpr core::Descriptor kCoordination{
    .name = "coordination",
    .title = "Coordination service",
    .summary =
        "A server of a coordination service, with a tree of small nodes, sessions and watches.",
    .products = "ZooKeeper, etcd, Chubby",
    .purpose = core::NodeCategory::coordination,
    .common = true,
    .nodes = 3,
    .guarantees = {"Changes happen in one order, each once", "A session lasts for its timeout",
                   core::kNeedsMajority},
    .usual_role = "follower",
    .main_settings = {"election_timeout", "heartbeat", "max_timeout", "quota"},
    .key_metrics =
        {{{.name = "coordination_sessions", .title = "Open sessions", .caption = "sessions"}}},
    .data = {.changes = "history"},
    .provides = {core::Interface::store, core::Interface::lock},
    .operations =
        core::kStoreOperations | core::Operations{core::Function::acquire, core::Function::release},
    .properties = {core::Property::linearizable, core::Property::durable,
                   core::Property::available},
    .costs = core::kConsensusCosts,
    .remedies = kCoordinationRemedies,
};

}  // namespace descriptors
