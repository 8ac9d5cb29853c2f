// Metrics for Prometheus, in two forms. A whole run in OpenMetrics with timestamps, for `promtool
// tsdb create-blocks-from openmetrics`. And the state at the end of the range in the older text
// format, as a server would have exposed it, which `promtool check metrics` accepts. Prometheus has
// millisecond resolution, so the last sample in each millisecond is used.
#include <map>

#include "labs/output/exports/metric_stream.h"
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
  std::vector<std::pair<MetricsWriter::Labels, std::vector<MetricSample>>> series;
};

bool is_timing(const MetricSeries& of) { return of.family.kind == core::Metric::Kind::timing; }

// Sorted by name. Only the last sample in each millisecond is kept, except for timings.
std::map<std::string, MetricSeries> collect_series(ExportContext& e) {
  std::map<const MetricStream::Series*, std::vector<MetricSample>, MetricStream::SeriesOrder> all;
  const auto name_of = [&](record::NameId id) { return e.run.name(id); };
  const auto add = [&](const MetricStream::Series& series, core::Time at, double value) {
    std::vector<MetricSample>& samples = all[&series];
    const std::int64_t ms = at.time_since_epoch().count() / 1'000'000;
    if (series.family.kind != core::Metric::Kind::timing && !samples.empty() &&
        samples.back().ms == ms)
      samples.pop_back();
    samples.push_back({ms, value});
  };
  MetricStream stream(e.run.header().nodes, name_of, add);
  e.for_each_event(
      [&](std::string&, const Event& event, core::BytesView) { stream.on_event(event); });
  std::map<std::string, MetricSeries> sorted;
  for (auto& [series, samples] : all) {
    sorted[series->family.name].family = series->family;
    sorted[series->family.name].series.emplace_back(series->labels, std::move(samples));
  }
  return sorted;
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
  for (const auto& [name, measured] : collect_series(e)) {
    text.begin(measured.family);
    for (const auto& [labels, samples] : measured.series) {
      if (is_timing(measured))
        put_histograms(text, labels, measured.family.scale, samples, kPauseMs, began_ms);
      else
        for (const MetricSample& sample : samples)
          text.put_value(labels, sample.value, began_ms + sample.ms);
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
  for (const auto& [name, measured] : collect_series(e)) {
    text.begin(measured.family);
    for (const auto& [labels, samples] : measured.series)
      is_timing(measured) ? put_histograms(text, labels, measured.family.scale, samples, 0, 0)
                          : text.put_value(labels, samples.back().value);
  }
  e.out.write(out);
}

}  // namespace exports
