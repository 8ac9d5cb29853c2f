// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/design/remedies.h"

namespace descriptors {

inline constexpr std::array kShardRemedies{core::Remedy{.title = "Turn {} into replicated ranges",
                                                        .cures = {core::Weakness::single_point},
                                                        .order = core::Remedy::Order::first,
                                                        .action = core::Remedy::Action::become,
                                                        .kind = "ranges",
                                                        .nodes = 3},
                                           remedies::kAddNodes, remedies::kReadNearest,
                                           core::Remedy{.title = "Read from the owners in {}",
                                                        .cures = {core::Weakness::stale_reads},
                                                        .callers = "read_from=owner"},
                                           remedies::kBecomeMultiLeader};
inline constexpr core::Descriptor kShard{
    .name = "shard",
    .title = "Sharded store",
    .summary =
        "A node of a sharded store. It holds the shards that the placement driver assigns to it.",
    .products = "Redis Cluster, Vitess, HBase, Bigtable",
    .purpose = core::NodeCategory::data,
    .nodes = 3,
    .guarantees = {"Every key has one owner", "Linearizable for each key",
                   "No acknowledged write is lost when shards split or move"},
    .main_settings = {"workers", "time", "queue.length", "memory"},
    .key_metrics =
        {{{.name = "replica_lag_ms", .title = "Replication lag", .caption = "lag", .limit = 1000}}},
    .workers = {.count = "workers", .time = "time"},
    .data = {.write_ids = "max_write_ids", .max_bytes = "memory"},
    .sharding = {.holds_shards = true},
    .provides = {core::Interface::store},
    .operations = core::kStoreOperations,
    .properties = {core::Property::linearizable, core::Property::durable},
    .connection_defaults = "route=table retry.attempts=5",
    .has_routing_table = true,
    .recognizes_retries = true,
    .companion = {.kind = "placement"},
    .remedies = kShardRemedies,
};

inline constexpr core::Descriptor kPlacement{
    .name = "placement",
    .title = "Shard placement",
    .summary = "Assigns shards to nodes, and orders splits, merges and moves.",
    .products = "TiKV Placement Driver",
    .purpose = core::NodeCategory::coordination,
    .guarantees = {"Every key belongs to exactly one shard"},
    .main_settings = {"shards", "order", "balance", "split_load"},
    .key_metrics = {{{.name = "placement_imbalance_percent",
                      .title = "Load imbalance",
                      .caption = "imbalance"}}},
    .data = {.replicas = "replicas", .split_size = "split_bytes"},
    .sharding = {.order_setting = "order"},
};

}  // namespace descriptors
