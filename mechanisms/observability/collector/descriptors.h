// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kCollector{
    .name = "collector",
    .title = "Monitoring",
    .summary =
        "Collects the logs, traces and metrics of services and proxies, and alerts when an error "
        "budget burns.",
    .products = "OpenTelemetry, Prometheus, Jaeger, Loki",
    .purpose = core::NodeCategory::observability,
    .guarantees = {"No log line is stored twice", "A restart does not falsify the counts",
                   "A weighted estimate is unbiased"},
    .usual_role = "collecting",
    .main_settings = {"objectives", "alerts", "share", "log_share"},
    .key_metrics = {{{.name = "slo_burn_rate",
                      .title = "Burn rate of the error budget",
                      .caption = "burn rate",
                      .limit = 10}}},
    .provides = {core::Interface::telemetry},
    .search_setting = "search",
};

}  // namespace descriptors
