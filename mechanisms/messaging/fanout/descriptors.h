// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kFeed{
    .name = "feed",
    .title = "Social feed",
    .summary = "A shard of a social feed, with fan-out on write, on read, or both.",
    .purpose = core::NodeCategory::messaging,
    .nodes = 4,
    .guarantees = {"A pushed post reaches every inbox", "A timeline shows a post once"},
};

inline constexpr core::Descriptor kForkJoin{
    .name = "fork-join",
    .title = "Parallel job",
    .summary = "Splits jobs over its group and measures the speed-up.",
    .products = "MapReduce",
    .purpose = core::NodeCategory::messaging,
    .nodes = 4,
    .guarantees = {"Every task counts once"},
};

}  // namespace descriptors
