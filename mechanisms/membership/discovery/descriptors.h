// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kRegistry{
    .name = "registry",
    .title = "Service registry",
    .summary = "A service registry: tells callers which instances are healthy.",
    .products = "Consul, Eureka, DNS, Route 53",
    .purpose = core::NodeCategory::coordination,
    .guarantees = {"Only instances that pass their health checks are listed"},
    .main_settings = {"ttl", "lease", "check_every", "push"},
    .key_metrics =
        {{{.name = "registry_instances", .title = "Listed instances", .caption = "listed"}}},
    .provides = {core::Interface::membership},
    .uses = {core::Interface::store, core::Interface::endpoint},
};

}  // namespace descriptors
