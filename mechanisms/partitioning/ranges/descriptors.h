// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/design/remedies.h"

namespace descriptors {

inline constexpr std::array kRangesRemedies{remedies::kBecomeRegional,
                                            remedies::kBecomeMultiLeader};
inline constexpr core::Descriptor kRanges{
    .name = "ranges",
    .title = "Store with many ranges",
    .summary =
        "A store whose key ranges each have their own Raft or Multi-Paxos group, and split, merge "
        "and move.",
    .products = "TiKV, CockroachDB",
    .purpose = core::NodeCategory::data,
    .nodes = 3,
    .guarantees = {"Linearizable for each key",
                   "No acknowledged write is lost when ranges split, merge or move",
                   "A crash stops only the ranges that the node led"},
    .usual_role = "follower",
    .main_settings = {"ranges", "copies", "workers", "time"},
    .workers = {.count = "workers", .time = "time"},
    .data = {.split_size = "split_keys"},
    .provides = {core::Interface::store},
    .operations = core::kStoreOperations,
    .properties = {core::Property::linearizable, core::Property::durable,
                   core::Property::available},
    .connection_defaults = "route=table retry.attempts=5",
    .has_routing_table = true,
    .recognizes_retries = true,
    .copies_setting = "copies",
    .remedies = kRangesRemedies,
};

}  // namespace descriptors
