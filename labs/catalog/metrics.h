// The declarations of metrics, by name. A name means the same in every kind.
#pragma once
#include <string_view>

#include "mechanisms/core/metric.h"

namespace catalog {

// Also for the metric of a part, such as `range 7 / consensus_term`. Null if no kind declares it.
const core::Metric* find_metric(std::string_view name);

// A metric that no kind declares is none of these, and is treated as a gauge.
bool is_counter(std::string_view metric);
bool is_timing(std::string_view metric);
bool is_in_milliseconds(std::string_view metric);

}  // namespace catalog
