// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kTraceCollector{
    .name = "trace-collector",
    .title = "Trace collector",
    .summary =
        "Samples the requests of the services that are connected to it, and estimates their "
        "latency.",
    .products = "Jaeger, OpenTelemetry",
    .purpose = core::NodeCategory::streams,
    .guarantees = {"A weighted estimate is unbiased"},
    .provides = {core::Interface::traces},
};

}  // namespace descriptors
