// Metrics of agents and their collector.
#pragma once
#include "mechanisms/core/metric.h"

namespace observability::metrics {

using core::BetterDirection;
using Kind = core::Metric::Kind;

inline constexpr core::Metric kTraces{"sampling_traces_total", Kind::counter, "traces",
                                      "Traces that were kept."};
inline constexpr core::Metric kSlowMissed{"sampling_slow_missed_total", Kind::counter, "requests",
                                          "Slow requests that left no trace.",
                                          BetterDirection::lower};
inline constexpr core::Metric kMean{"sampling_estimate_ms", Kind::gauge, "ms",
                                    "The mean latency, estimated from the sample."};
inline constexpr core::Metric kTruth{"sampling_true_mean_ms", Kind::gauge, "ms",
                                     "The mean latency of all requests."};
inline constexpr core::Metric kMargin{
    "sampling_margin_ms", Kind::gauge, "ms",
    "The error bar: half of the estimate's 95% confidence interval.", BetterDirection::lower};
inline constexpr core::Metric kError{"sampling_error_ms", Kind::gauge, "ms",
                                     "How far the estimate is from the true mean.",
                                     BetterDirection::lower};
inline constexpr core::Metric kBiased{
    "sampling_biased",
    Kind::gauge,
    "",
    "1 if the last five error bars all missed the true mean on the same side.",
    BetterDirection::lower,
    "",
    "the sample is biased",
    "the last five error bars all missed the true mean on the same side"};

inline constexpr core::Metric kRootSpans{"traces_started_total", Kind::counter, "requests",
                                         "Requests that arrived without a trace context."};
inline constexpr core::Metric kTraceSpans{"trace_found_spans", Kind::gauge, "spans",
                                          "Spans in the newest trace that matches the search."};
inline constexpr core::Metric kBytes{"telemetry_bytes_total", Kind::counter, "bytes",
                                     "Bytes of logs, spans and counters sent to collectors.",
                                     BetterDirection::lower};

inline constexpr core::Metric kBuffered{"logging_buffered_lines", Kind::gauge, "lines",
                                        "Log lines that wait for a collector.",
                                        BetterDirection::lower};
inline constexpr core::Metric kDropped{
    "logging_dropped_total",
    Kind::counter,
    "lines",
    "Log lines that left a full buffer before any collector had confirmed them.",
    BetterDirection::lower,
    "",
    "drops %/s log lines"};
inline constexpr core::Metric kStored{"logging_stored_lines", Kind::gauge, "lines",
                                      "Log lines that can be searched."};
inline constexpr core::Metric kReach{"logging_history_ms", Kind::gauge, "ms",
                                     "The age of the oldest stored log line.",
                                     BetterDirection::higher};
inline constexpr core::Metric kMatches{"logging_matches", Kind::gauge, "lines",
                                       "Log lines that match the search."};

inline constexpr core::Metric kTargetsDown{"scrape_targets_down", Kind::gauge, "nodes",
                                           "Nodes that have missed three scrapes in a row.",
                                           BetterDirection::lower};
inline constexpr core::Metric kSliRequests{.name = "sli_requests_total",
                                           .kind = Kind::counter,
                                           .unit = "requests",
                                           .help = "Scraped requests that an objective covers.",
                                           .part_label = "slo"};
inline constexpr core::Metric kSliErrors{
    .name = "sli_errors_total",
    .kind = Kind::counter,
    .unit = "requests",
    .help = "Scraped requests that failed, or were too slow for their objective.",
    .better = BetterDirection::lower,
    .part_label = "slo"};
inline constexpr core::Metric kBurnRate{
    "slo_burn_rate", Kind::gauge, "",
    "The highest burn rate in the first rule's long window. At 1, a budget just lasts.",
    BetterDirection::lower};
inline constexpr core::Metric kBudgetLeft{"slo_budget_left_percent", Kind::gauge, "percent",
                                          "What is left of the error budget that is most used up.",
                                          BetterDirection::higher};
inline constexpr core::Metric kPaging{
    "slo_paging",           Kind::gauge,
    "objectives",           "Objectives for which a page is firing.",
    BetterDirection::lower, "",
    "pages the on-call"};
inline constexpr core::Metric kPages{"slo_pages_total", Kind::counter, "pages",
                                     "Times that somebody was paged.", BetterDirection::lower};

}  // namespace observability::metrics
