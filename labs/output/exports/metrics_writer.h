// Metrics in the Prometheus text format 0.0.4 and in OpenMetrics 1.0. They are nearly the same, but
// neither's parsers accept the other. Both require contiguous families, base units (seconds, not
// milliseconds) and counters that end in `_total`. Timings become histograms.
#pragma once
#include <array>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "labs/engine/record/event.h"
#include "mechanisms/core/metric.h"

namespace exports {

struct MetricFamily {
  std::string name;  // In Prometheus style: with its base unit, without `_total`.
  std::string unit, help;
  core::Metric::Kind kind = core::Metric::Kind::gauge;
  double scale = 1;  // From our unit to the base unit.
};
// `declared` is null if no kind declares a metric with that name.
MetricFamily metric_family(const std::string& name, const core::Metric* declared);

class Histogram {
 public:
  static constexpr std::array kBounds{0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05,
                                      0.1,    0.2,   0.5,   1.0,   2.0,  5.0,  10.0};  // Seconds.
  void add(double value) {
    sum += value;
    ++count;
    for (std::size_t b = 0; b < kBounds.size(); ++b) below[b] += value <= kBounds[b];
  }
  std::array<std::uint64_t, kBounds.size()> below{};  // Values up to each bound.
  std::uint64_t count = 0;
  double sum = 0;
};

enum class MetricFormat : std::uint8_t { prometheus, openmetrics };

// Appends to a string.
class MetricsWriter {
 public:
  using Labels = std::string;  // Already formatted: `node="S1",kind="raft",group="servers"`.
  // Milliseconds since 1970. Only OpenMetrics has them here.
  using Timestamp = std::optional<std::int64_t>;
  static Labels format_labels(
      const std::vector<std::pair<std::string_view, std::string_view>>& names_and_values);
  static Labels format_labels(const record::NodeInfo& node);

  MetricsWriter(std::string& out, MetricFormat format) : out_(out), format_(format) {}
  // Writes a family's header; its values must follow immediately.
  void begin(const MetricFamily& family);
  void put_value(const Labels& labels, double value, Timestamp at = {});  // In our unit.
  void put_histogram(const Labels& labels, const Histogram& histogram, Timestamp at = {});
  void end();

 private:
  std::string sample_name() const;  // The name used for counter samples.
  void put_line(std::string_view ending, const Labels& labels, double value, Timestamp at,
                double bound = -1);
  void put_bucket_bound(double bound);

  std::string& out_;
  const MetricFormat format_;
  MetricFamily family_;
};

}  // namespace exports
