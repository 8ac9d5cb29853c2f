// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kQuorumStore{
    .name = "quorum-store",
    .title = "Raft store",
    .summary = "A store behind a service: every write goes through Raft or Multi-Paxos.",
    .products = "etcd, Consul",
    .purpose = core::Purpose::data,
    .common = true,
    .nodes = 3,
    .guarantees = {"Linearizable for each key", "No acknowledged write is lost", core::kNeedsMajority},
    .usual_role = "follower",
};

inline constexpr core::Descriptor kCache{
    .name = "cache",
    .title = "Cache",
    .summary = "A cache: next to a store, in front of it, or at the edge in front of services.",
    .products = "Redis, memcached",
    .purpose = core::Purpose::data,
    .common = true,
    .guarantees = {"No value is served as fresh past its time to live", "A value fetched before a change is not kept after it"},
};

inline constexpr core::Descriptor kRanges{
    .name = "ranges",
    .title = "Store with many ranges",
    .summary = "A store whose key ranges each have their own Raft or Multi-Paxos group, and split, merge and move.",
    .products = "TiKV, CockroachDB",
    .purpose = core::Purpose::data,
    .nodes = 3,
    .guarantees = {"Linearizable for each key", "No acknowledged write is lost when ranges split, merge or move",
                   "A crash stops only the ranges that the node led"},
    .usual_role = "follower",
};

inline constexpr core::Descriptor kUsers{
    .name = "users",
    .title = "Users",
    .summary = "Users of a service: an open crowd, or a fixed number of users who each wait for a response.",
    .purpose = core::Purpose::traffic,
    .common = true,
};

inline constexpr core::Descriptor kProxy{
    .name = "proxy",
    .title = "Load balancer",
    .summary = "A proxy that forwards requests, or whole connections, to one of its backends.",
    .products = "nginx, HAProxy, Envoy",
    .purpose = core::Purpose::traffic,
    .common = true,
    .guarantees = {"Every request is answered exactly once"},
};

inline constexpr core::Descriptor kService{
    .name = "service",
    .title = "Service",
    .summary = "A service with workers and a queue, backed by a cache and a store.",
    .purpose = core::Purpose::compute,
    .common = true,
    .nodes = 2,
    .guarantees = {"Every request is answered exactly once"},
};

inline constexpr core::Descriptor kServiceClient{
    .name = "service-client",
    .title = "Service clients",
    .summary = "Key-value clients of a service, proxy, cache, sharded store or Raft store.",
    .purpose = core::Purpose::traffic,
};

}  // namespace descriptors
