// Trouble that a metric declares itself (core::Metric::trouble): its description, its amount, and when it began.
#pragma once
#include <string>

#include "labs/engine/timeline/pyramid.h"
#include "mechanisms/core/metric.h"

namespace charts {

// The threshold at which a gauge reports trouble: data that is a second old, one key with half the load, a noticeable queue, and
// otherwise any amount.
double least_trouble(const core::Metric& gauge);
// `lags 4.0 s`, `refuses 210/s: queue full`. `amount` is a gauge's value, or a counter's rate per second.
std::string trouble_text(const core::Metric& metric, double amount);
// The same without the amount: `refuses: queue full`. For several nodes, or for the time when it began.
std::string trouble_kind(const core::Metric& metric);
// For a state gauge: `breaker open`.
std::string state_text(const core::Metric& gauge, std::size_t state);
// When the trouble present at `at` began. Recurring trouble counts as one episode unless it pauses for two seconds.
core::Time trouble_since(const timeline::Pyramid& samples, const core::Metric& metric, core::Time at);

}  // namespace charts
