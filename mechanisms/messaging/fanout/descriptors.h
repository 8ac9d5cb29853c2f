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
    .main_settings = {"workers", "work", "serial", "stragglers"},
    .key_metrics = {{{.name = "job_speedup", .title = "Speed-up", .caption = "speed-up"}}},
    .stands_alone = true,
};

}  // namespace descriptors
