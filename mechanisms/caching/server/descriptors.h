// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/design/remedies.h"

namespace descriptors {

inline constexpr std::array kCacheRemedies{
    remedies::kSpareNode,
    remedies::kCheckHealth,
    remedies::kAddNodes,
    core::Remedy{.title = "Use the nearest node of {}",
                 .cures = {core::Weakness::slow_path},
                 .is_across_regions = true,
                 .callers = "balance.policy=least_connections"},
    core::Remedy{.title = "Remove {}",
                 .cures = {core::Weakness::stale_reads, core::Weakness::lost_writes},
                 .order = core::Remedy::Order::late,
                 .action = core::Remedy::Action::remove},
    remedies::kKeepDataInRaft};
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
    .data = {.cache_bytes = "bytes",
             .cache_entries = "entries",
             .fill_lease = "lock_timeout",
             .no_fill_lease = "lock=false"},
    .provides = {core::Interface::store},
    .uses = {core::Interface::store, core::Interface::endpoint, core::Interface::membership},
    .operations = core::kAtomicOperations,
    .connection_defaults = "balance.policy=bounded_hash balance.bound=100",
    .remedies = kCacheRemedies,
};

}  // namespace descriptors
