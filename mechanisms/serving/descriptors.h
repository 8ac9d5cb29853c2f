// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/design/remedies.h"

namespace descriptors {

inline constexpr std::array kUsersRemedies{core::Remedy{.title = "Turn off the cache of {}",
                                                        .cures = {core::Weakness::stale_reads},
                                                        .order = core::Remedy::Order::late,
                                                        .settings = "own.on=false"}};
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
    .workload =
        {.read_share = "mix.reads",
         .key_count = "keys.count",
         .user_count = "users",
         .value_size = "value_bytes",
         .value_count = "values",
         .key_skew = {"keys.skew", "keys.hot_share"},
         .named_keys = {"keys.hot", "keys.trace"},
         .regional_keys = "regional_keys",
         .weights = "request.",
         .more_writes = "surge 100 put",
         .no_more_writes = "surge off",
         .steady = "arrive.burst_every=0 arrive.ramp_over=0",
         .own_mix = "mix.mix=own",
         .connections = "max_sessions=10000",
         .traceable = "values=0 secret_values=false",
         .uncached = "own.on=false",
         .contention = {"keys.hot= keys.trace= sessions=5 think=10ms keys.count=2 mix.reads=0.6",
                        "keys.hot= keys.trace= sessions=5 think=10ms keys.count=8 mix.reads=0.4 "
                        "read_back=true",
                        "keys.hot= keys.trace= sessions=3 think=5ms keys.count=4 mix.reads=0.7"},
         .no_contention = "keys.count=1000 keys.skew=0 think=20ms",
         .hot_key = "keys.hot_share=0.5 keys.hot=",
         .statements = "txn.lists=1 txn.transfers=0 txn.audits=0",
         .transactions = "mix.transactions=1 keys.count=8"},
    .data = {.cache_bytes = "own.bytes", .cache_entries = "own.entries"},
    .uses = {core::Interface::store, core::Interface::endpoint, core::Interface::topic,
             core::Interface::membership, core::Interface::telemetry, core::Interface::identity},
    .library_defaults = "timeout=1h",  // The library retries until their deadline.
    .remedies = kUsersRemedies,
};

inline constexpr std::array kProxyRemedies{remedies::kBalanceInTurn, remedies::kSpareNode,
                                           remedies::kCheckHealth, remedies::kAddNodes};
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
    .remedies = kProxyRemedies,
};

inline constexpr std::array kServiceRemedies{remedies::kBalanceInTurn,
                                             remedies::kSpareNode,
                                             remedies::kCheckHealth,
                                             remedies::kAddNodes,
                                             core::Remedy{.title = "Hedge slow calls to {}",
                                                          .cures = {core::Weakness::slow_path},
                                                          .callers = "hedge.on=true"},
                                             remedies::kKeepDataInRaft};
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
    .workers = {.count = "workers",
                .time = "time",
                .autoscaled = "autoscale.on=true",
                .cooldown = "autoscale.cooldown"},
    .provides = {core::Interface::store, core::Interface::endpoint},
    .uses = {core::Interface::store, core::Interface::endpoint, core::Interface::topic,
             core::Interface::lock, core::Interface::membership, core::Interface::telemetry,
             core::Interface::identity},
    .takes_shards = true,
    .remedies = kServiceRemedies,
};

}  // namespace descriptors
