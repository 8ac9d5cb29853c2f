// What sort a metric is, as its kind declares it.
#pragma once
#include <string_view>

#include "labs/engine/catalog/kinds.h"

namespace catalog {

// A metric that no kind declares is none of these, and is treated as a gauge.
bool is_counter(std::string_view metric);
bool is_timing(std::string_view metric);
bool is_in_milliseconds(std::string_view metric);

}  // namespace catalog
