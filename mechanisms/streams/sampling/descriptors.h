// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kTracedService{
    .name = "traced-service",
    .title = "Traced services",
    .summary = "Reports a sample of its traces: head, tail or reservoir.",
    .purpose = core::NodeCategory::streams,
    .nodes = 2,
};

inline constexpr core::Descriptor kTraceCollector{
    .name = "trace-collector",
    .title = "Trace collector",
    .summary = "Estimates latency from sampled traces, with an error bar.",
    .products = "Jaeger, OpenTelemetry",
    .purpose = core::NodeCategory::streams,
    .guarantees = {"A weighted estimate is unbiased"},
};

}  // namespace descriptors
