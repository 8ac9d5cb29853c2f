// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kCache{
    .name = "cache",
    .title = "Cache",
    .summary = "A cache: next to a store, in front of it, or at the edge in front of services.",
    .products = "Redis, memcached, a CDN such as CloudFront, Varnish",
    .purpose = core::NodeCategory::data,
    .common = true,
    .guarantees = {"No value is served as fresh past its time to live",
                   "A value fetched before a change is not kept after it"},
    .main_settings = {"entries", "ttl", "policy", "mode"},
    .key_metrics = {{{.name = "cache_hit_rate_percent",
                      .title = "Cache hit rate",
                      .caption = "hits",
                      .limit = 50,
                      .aggregation = core::KeyMetric::Aggregation::mean}}},
    .workers = {.count = "workers", .time = "time"},
    .provides = {core::Interface::store},
    .uses = {core::Interface::store, core::Interface::endpoint, core::Interface::membership},
    .operations = core::kAtomicOperations,
    .connection_defaults = "balance.policy=bounded_hash balance.bound=100",
};

}  // namespace descriptors
