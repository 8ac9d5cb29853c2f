// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kPbft{
    .name = "pbft",
    .title = "PBFT cluster",
    .summary = "A replica of a key-value store that stays correct while some replicas lie.",
    .products = "BFT-SMaRt",
    .variant_of = "raft",
    .purpose = core::NodeCategory::data,
    .nodes = 4,
    .guarantees = {"Linearizable for each key",
                   "Replicas that don't lie agree while fewer than a third of them lie"},
    .usual_role = "backup",
    .main_settings = {"view_timeout", "checkpoint_every", "max_batch"},
    .key_metrics = {{{.name = "consensus_view", .title = "View", .caption = "view"},
                     {.name = "consensus_commit_index",
                      .title = "Committed entries",
                      .caption = "committed"}}},
    .provides = {core::Interface::store},
    .operations = core::kStoreOperations,
    .properties = {core::Property::linearizable, core::Property::durable,
                   core::Property::available},
    .costs = core::kConsensusCosts,
};

}  // namespace descriptors
