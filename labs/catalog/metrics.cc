#include "labs/catalog/metrics.h"

#include <unordered_map>

#include "labs/catalog/kinds.h"

namespace catalog {

const core::Metric* find_metric(std::string_view name) {
  static const auto by_name = [] {
    std::unordered_map<std::string_view, const core::Metric*> all;
    for (const world::Kind* kind : kinds())
      for (const core::Metric* metric : kind->metrics) all.emplace(metric->name, metric);
    return all;
  }();
  if (const auto part = name.rfind(core::kInside); part != name.npos) name.remove_prefix(part + core::kInside.size());
  const auto found = by_name.find(name);
  return found == by_name.end() ? nullptr : found->second;
}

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
