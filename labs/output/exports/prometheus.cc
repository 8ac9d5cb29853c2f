// Metrics for Prometheus, in two forms. A whole run in OpenMetrics with timestamps, for `promtool
// tsdb create-blocks-from openmetrics`. And the state at the end of the range in the older text
// format, as a server would have exposed it, which `promtool check metrics` accepts. Prometheus has
// millisecond resolution, so the last sample in each millisecond is used.
#include <cmath>
#include <map>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/any_node.h"
#include "labs/output/exports/metrics_writer.h"
#include "labs/output/exports/writers.h"

namespace exports {
namespace {

using record::Event;

struct MetricSample {
  std::int64_t ms;
  double value;
};
struct MetricSeries {
  MetricFamily family;
  std::map<core::NodeId, std::vector<MetricSample>> series;
};

bool is_timing(const MetricSeries& of) { return of.family.kind == core::Metric::Kind::timing; }

// Sorted by name. Only the last sample in each millisecond is kept, except for timings.
std::map<std::string, MetricSeries> collect_series(ExportContext& e) {
  std::map<record::NameId, MetricSeries> by_id;
  e.for_each_event([&](std::string&, const Event& event, core::BytesView) {
    if (event.kind != record::EventKind::metric || !std::isfinite(event.value)) return;
    const auto [it, fresh] = by_id.try_emplace(event.type);
    if (fresh)
      it->second.family =
          metric_family(e.run.name(event.type), catalog::find_metric(e.run.name(event.type)));
    auto& series = it->second.series[event.node];
    const std::int64_t ms = event.at.time_since_epoch().count() / 1'000'000;
    if (!is_timing(it->second) && !series.empty() && series.back().ms == ms)
      series.back().value = event.value;
    else series.push_back({ms, event.value});
  });
  std::map<std::string, MetricSeries> sorted;
  for (auto& [id, entry] : by_id)
    // The node's own metric has the total.
    if (!core::is_part_name(e.run.name(id))) sorted.emplace(entry.family.name, std::move(entry));
  return sorted;
}

std::map<core::NodeId, MetricsWriter::Labels> labels_by_node(const record::Recording& run) {
  std::map<core::NodeId, MetricsWriter::Labels> labels;
  for (const auto& node : run.header().nodes) labels[node.id] = MetricsWriter::format_labels(node);
  return labels;
}

// Writes the cumulative histogram whenever it changes, but at most once per `pause`. 0: only at the
// end.
void put_histograms(MetricsWriter& text, const MetricsWriter::Labels& labels, double scale,
                    const std::vector<MetricSample>& samples, std::int64_t pause_ms,
                    std::int64_t began_ms) {
  Histogram histogram;
  for (std::size_t i = 0; i < samples.size(); ++i) {
    histogram.add(samples[i].value * scale);
    const bool last = i + 1 == samples.size();
    if (!last && (pause_ms == 0 || samples[i + 1].ms / pause_ms == samples[i].ms / pause_ms))
      continue;
    text.put_histogram(labels, histogram, began_ms + samples[i].ms);
  }
}

}  // namespace

void write_openmetrics(ExportContext& e) {
  constexpr std::int64_t kPauseMs = 100;  // A histogram is 17 lines.
  const std::int64_t began_ms = e.run.wall_start()
                                    ? std::chrono::duration_cast<std::chrono::milliseconds>(
                                          e.run.wall_start()->time_since_epoch())
                                          .count()
                                    : 0;
  std::string out;
  MetricsWriter text(out, MetricFormat::openmetrics);
  auto labels = labels_by_node(e.run);
  for (const auto& [name, measured] : collect_series(e)) {
    text.begin(measured.family);
    for (const auto& [node, samples] : measured.series) {
      if (is_timing(measured))
        put_histograms(text, labels[node], measured.family.scale, samples, kPauseMs, began_ms);
      else
        for (const MetricSample& sample : samples)
          text.put_value(labels[node], sample.value, began_ms + sample.ms);
      e.out.write(out);
      out.clear();
    }
  }
  text.end();
  e.out.write(out);
}

void write_prometheus(ExportContext& e) {
  std::string out;
  MetricsWriter text(out, MetricFormat::prometheus);
  auto labels = labels_by_node(e.run);
  for (const auto& [name, measured] : collect_series(e)) {
    text.begin(measured.family);
    for (const auto& [node, samples] : measured.series)
      is_timing(measured) ? put_histograms(text, labels[node], measured.family.scale, samples, 0, 0)
                          : text.put_value(labels[node], samples.back().value);
  }
  e.out.write(out);
}

}  // namespace exports
