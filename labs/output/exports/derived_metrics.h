// Metrics that are computed from recorded ones for export, as by Prometheus's recording rules. They
// are data: labs/course/derived-metrics.toml.
#pragma once
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace exports {

enum class Formula : std::uint8_t {
  copy,     // Of a gauge or a timing. The default.
  rest,     // What a gauge leaves of 100.
  rate,     // Each second: what the counters have gained.
  percent,  // Each second: their share of what they and those `against` them have gained.
  age,      // Each second: the seconds since one of the counters last rose.
};
constexpr auto names(Formula) {
  return std::array<std::string_view, 5>{"copy", "rest", "rate", "percent", "age"};
}

struct DerivedMetric {
  std::string name;
  std::string kind;  // Of the nodes that have it. Empty: all that have its source.
  Formula formula{};
  std::vector<std::string> from, against;
  std::string help;  // Empty: that of its source.

  bool is_periodic() const { return formula != Formula::copy && formula != Formula::rest; }
};

std::vector<DerivedMetric> parse_derived_metrics(std::string_view text);  // Throws guide::BadLab.
const std::vector<DerivedMetric>& derived_metrics();

}  // namespace exports
