// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kUsers{
    .name = "users",
    .title = "Users",
    .summary =
        "Users of a service, a store or a topic: an open crowd, or a fixed number who each wait "
        "for a response.",
    .purpose = core::NodeCategory::traffic,
    .common = true,
    .main_settings = {"rate", "deadline", "mix.reads", "keys.count", "keys.skew"},
    .load = {.active = "active", .rate = "rate", .deadline = "deadline"},
    .uses = {core::Interface::store, core::Interface::endpoint, core::Interface::topic,
             core::Interface::membership, core::Interface::telemetry, core::Interface::identity},
    .library_defaults = "timeout=1h",  // The library retries until their deadline.
};

inline constexpr core::Descriptor kProxy{
    .name = "proxy",
    .title = "Load balancer",
    .summary =
        "A proxy or API gateway that routes requests, or whole connections, to its backends.",
    .products = "nginx, HAProxy, Envoy, AWS ELB, Kong",
    .purpose = core::NodeCategory::traffic,
    .common = true,
    .guarantees = {"Every request is answered exactly once", "A cached answer never crosses users"},
    .main_settings = {"workers", "queue.length", "rate_limit", "layer"},
    .workers = {.count = "workers", .time = "time"},
    .provides = {core::Interface::endpoint},
    .uses = {core::Interface::store, core::Interface::endpoint, core::Interface::topic,
             core::Interface::membership, core::Interface::telemetry, core::Interface::identity},
};

inline constexpr core::Descriptor kService{
    .name = "service",
    .title = "Service",
    .summary = "Runs handlers that call other services, stores, caches, topics and locks.",
    .products = "microservices",
    .purpose = core::NodeCategory::compute,
    .common = true,
    .nodes = 2,
    .guarantees = {"Every request is answered exactly once"},
    .usual_role = "service",
    .main_settings = {"workers", "time", "queue.length", "errors"},
    .workers = {.count = "workers", .time = "time"},
    .provides = {core::Interface::store, core::Interface::endpoint},
    .uses = {core::Interface::store, core::Interface::endpoint, core::Interface::topic,
             core::Interface::lock, core::Interface::membership, core::Interface::telemetry,
             core::Interface::identity},
    .takes_shards = true,
};

}  // namespace descriptors
