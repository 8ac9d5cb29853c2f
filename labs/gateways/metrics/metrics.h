// GET /metrics: the current state for Prometheus to scrape, in the text format 0.0.4, or in
// OpenMetrics if requested. Includes every metric of every node, named as in the exports
// (labs/output/exports/metrics_writer.h), which nodes are up, and the gateways' own metrics.
//
// It covers only events since it was opened. A node's metrics disappear when it crashes, as they
// would for any process.
#pragma once
#include "labs/gateways/gateways.h"

namespace gateways {

std::unique_ptr<Gateway> open_metrics(const GatewayContext& house, std::uint16_t port,
                                      const Limits& limits = {});

}  // namespace gateways
