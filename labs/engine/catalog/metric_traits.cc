#include "labs/engine/catalog/metric_traits.h"

namespace catalog {

bool is_counter(std::string_view metric) {
  const core::Metric* const declared = find_metric(metric);
  return declared != nullptr && declared->kind == core::Metric::Kind::counter;
}

bool is_timing(std::string_view metric) {
  const core::Metric* const declared = find_metric(metric);
  return declared != nullptr && declared->kind == core::Metric::Kind::timing;
}

bool is_in_milliseconds(std::string_view metric) {
  const core::Metric* const declared = find_metric(metric);
  return declared != nullptr && declared->unit == "ms";
}

}  // namespace catalog
