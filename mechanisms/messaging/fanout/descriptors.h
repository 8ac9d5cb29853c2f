// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kForkJoin{
    .name = "fork-join",
    .title = "Parallel job",
    .summary = "Splits jobs over its group and measures the speed-up.",
    .products = "MapReduce",
    .purpose = core::NodeCategory::messaging,
    .nodes = 4,
    .guarantees = {"Every task counts once"},
    .stands_alone = true,
};

}  // namespace descriptors
