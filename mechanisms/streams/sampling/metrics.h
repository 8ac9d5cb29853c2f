// Metrics of tracers and their collector.
#pragma once
#include "mechanisms/core/metric.h"

namespace sampling::metrics {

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

}  // namespace sampling::metrics
