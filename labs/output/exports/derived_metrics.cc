#include "labs/output/exports/derived_metrics.h"

#include "labs/engine/catalog/labs.h"
#include "labs/guide/toml_parsing.h"
#include "mechanisms/core/text.h"

namespace exports {
namespace {

std::vector<std::string> metric_list(const toml::node& table, const char* key) {
  std::vector<std::string> metrics;
  if (const toml::array* const array = table.at_path(key).as_array())
    for (const toml::node& item : *array) metrics.push_back(item.value_or(std::string()));
  return metrics;
}

}  // namespace

std::vector<DerivedMetric> parse_derived_metrics(std::string_view text) {
  std::vector<DerivedMetric> all;
  const toml::table file = guide::parse_toml(text, 1, "derived metrics");
  for (const auto& [name, table] : file) {
    DerivedMetric metric{.name = std::string(name.str()),
                         .kind = table.at_path("kind").value_or(std::string()),
                         .from = metric_list(table, "from"),
                         .against = metric_list(table, "against"),
                         .help = table.at_path("help").value_or(std::string())};
    if (metric.from.empty() ||
        !core::parse(table.at_path("formula").value_or(std::string("copy")), metric.formula))
      guide::fail_at(table, 1, "a derived metric needs `from` and a known `formula`");
    all.push_back(std::move(metric));
  }
  return all;
}

const std::vector<DerivedMetric>& derived_metrics() {
  static const auto all = parse_derived_metrics(catalog::derived_metrics_toml());
  return all;
}

}  // namespace exports
