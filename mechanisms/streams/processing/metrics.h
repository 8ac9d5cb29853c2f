// Metrics of a stream job's sources, workers and sink.
#pragma once
#include "mechanisms/core/metric.h"

namespace streams::metrics {

using core::BetterDirection;
using Kind = core::Metric::Kind;

inline constexpr core::Metric kArrived{"stream_arrived_events_total", Kind::counter, "events",
                                       "Events that have arrived in a source's log."};
inline constexpr core::Metric kLag{"stream_source_lag_events", Kind::gauge, "events",
                                   "Events in the log that the job has not read yet.",
                                   BetterDirection::lower};
inline constexpr core::Metric kLate{
    "stream_late_events_total",
    Kind::counter,
    "events",
    "Events that were dropped because they were behind the watermark.",
    BetterDirection::lower,
    "",
    "drops late events: %"};
inline constexpr core::Metric kBackpressure{"stream_backpressure",
                                            Kind::gauge,
                                            "",
                                            "1 while a full buffer keeps the source from reading.",
                                            BetterDirection::lower,
                                            "",
                                            "backpressure"};
inline constexpr core::Metric kReplayed{"stream_replayed_events_total", Kind::counter, "events",
                                        "Events that are read again after a rollback.",
                                        BetterDirection::lower};
inline constexpr core::Metric kProcessed{"stream_events_total", Kind::counter, "events",
                                         "Events that a worker has added to its windows."};
inline constexpr core::Metric kBuffered{"stream_buffered_events", Kind::gauge, "events",
                                        "Events that wait in a worker's input buffers."};
inline constexpr core::Metric kWatermarkLag{"stream_watermark_lag_ms", Kind::gauge, "ms",
                                            "How far a worker's watermark is behind its clock.",
                                            BetterDirection::lower};
inline constexpr core::Metric kOpenWindows{
    "stream_open_windows", Kind::gauge, "windows",
    "Open windows over all keys: the size of a worker's state."};
inline constexpr core::Metric kRows{"stream_results_total", Kind::counter, "results",
                                    "Window results that the sink has published."};
inline constexpr core::Metric kLatency{
    "stream_result_latency_ms", Kind::timing, "ms",
    "From the end of a window until its result is published; the oldest of each commit.",
    BetterDirection::lower};
inline constexpr core::Metric kCheckpoints{"stream_checkpoints_total", Kind::counter, "checkpoints",
                                           "Completed checkpoints."};
inline constexpr core::Metric kCheckpointTime{"stream_checkpoint_duration_ms", Kind::gauge, "ms",
                                              "How long the last checkpoint took.",
                                              BetterDirection::lower};
inline constexpr core::Metric kRestarts{
    "stream_restarts_total", Kind::counter, "restarts",
    "Rollbacks to the last checkpoint, after a failure or to change the job.",
    BetterDirection::lower};
inline constexpr core::Metric kDistinctKeys{
    "stream_distinct_keys", Kind::gauge, "keys",
    "Different keys in all windows, as HyperLogLog estimates them."};
inline constexpr core::Metric kDistinctError{
    "stream_distinct_error_percent", Kind::gauge, "percent",
    "The measured standard error of the number of different keys.", BetterDirection::lower};
inline constexpr core::Metric kTopKeyEvents{
    "stream_top_key_events", Kind::gauge, "events",
    "Events of the most frequent key, as count-min estimates them."};

}  // namespace streams::metrics
