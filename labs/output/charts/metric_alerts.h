// Trouble that a metric declares itself (core::Metric::trouble): its description, its amount, and
// when it began.
#pragma once
#include <string>

#include "labs/engine/timeline/min_max_pyramid.h"
#include "mechanisms/core/metric.h"

namespace charts {

// The threshold at which a gauge reports trouble: data that is a second old, one key with half the
// load, a noticeable queue, and otherwise any amount.
double alert_threshold(const core::Metric& gauge);
// `lags 4.0 s`, `refuses 210/s: queue full`. `amount` is a gauge's value, or a counter's rate per
// second.
std::string alert_text(const core::Metric& metric, double amount);
// The same without the amount: `refuses: queue full`. For several nodes, or for the time when it
// began.
std::string alert_label(const core::Metric& metric);
// For a state gauge: `breaker open`.
std::string state_text(const core::Metric& gauge, std::size_t state);
// When the trouble present at `at` began. Recurring trouble counts as one episode unless it pauses
// for two seconds.
core::Time alert_start_time(const timeline::MinMaxPyramid& samples, const core::Metric& metric,
                            core::Time at);

}  // namespace charts
