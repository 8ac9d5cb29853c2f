// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kElector{
    .name = "elector",
    .title = "Leader election",
    .summary =
        "A node in a group that elects its highest-numbered member, using the bully or the ring "
        "algorithm.",
    .purpose = core::NodeCategory::coordination,
    .nodes = 5,
    .usual_role = "follower",
    .main_settings = {"algorithm", "heartbeat", "timeout"},
    .stands_alone = true,
};

inline constexpr core::Descriptor kLeaseElector{
    .name = "lease-elector",
    .title = "Election with leases",
    .summary =
        "A node in a group where a majority grants time-limited leases: one to a leader, and locks "
        "to callers.",
    .products = "Redlock",
    .purpose = core::NodeCategory::coordination,
    .nodes = 5,
    .guarantees = {"At most one leader at a time"},
    .usual_role = "follower",
    .main_settings = {"lease", "renew", "max_drift"},
    .provides = {core::Interface::lock},
    .operations = {core::Function::acquire, core::Function::release},
    .properties = {core::Property::available},
};

}  // namespace descriptors
