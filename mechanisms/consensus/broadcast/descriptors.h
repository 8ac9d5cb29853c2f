// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kBroadcast{
    .name = "broadcast",
    .title = "Broadcast",
    .summary = "Broadcasts posts: best effort, reliable, FIFO, causal or in total order.",
    .purpose = core::NodeCategory::coordination,
    .nodes = 3,
    .guarantees = {"No post is delivered twice"},
    .main_settings = {"guarantee", "resend"},
    .key_metrics = {{{.name = "broadcast_held_back",
                      .title = "Posts held back",
                      .caption = "held back",
                      .aggregation = core::KeyMetric::Aggregation::sum}}},
    .stands_alone = true,
};

}  // namespace descriptors
