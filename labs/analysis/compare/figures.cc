#include "labs/analysis/compare/figures.h"

#include <cmath>
#include <map>

#include "labs/engine/catalog/metric_traits.h"
#include "labs/guide/figures.h"
#include "mechanisms/core/step.h"

namespace compare {
namespace {

constexpr std::size_t kSlice = 4096;  // Rows between progress reports.

// For a timing, the mean of its samples. For a gauge, the time-weighted mean at each node, averaged
// over the nodes.
class MetricMeans : public record::Listener {
 public:
  void on_name(record::NameId id, std::string_view name) override {
    if (metrics_.size() <= id) metrics_.resize(id + 1);
    metrics_[id].name = name;
    metrics_[id].timing = catalog::is_timing(name);
    metrics_[id].counter = catalog::is_counter(name);
    metrics_[id].of_part = core::is_part_name(name);
  }
  void on_event(const record::Event& e, core::BytesView) override {
    if (e.kind != record::EventKind::metric || std::isnan(e.value)) return;
    Metric& metric = metrics_[e.type];
    if (metric.counter || metric.of_part) return;
    if (metric.timing) {
      metric.sum += e.value;
      ++metric.samples;
      return;
    }
    Gauge& gauge = metric.nodes[e.node];
    gauge.advance_to(e.at);
    gauge.value = e.value;
    gauge.known = true;
  }
  // Discards everything measured so far.
  void begin(core::Time now) {
    for (Metric& metric : metrics_) {
      metric.sum = 0;
      metric.samples = 0;
      for (auto& [node, gauge] : metric.nodes) {
        gauge.area = 0;
        gauge.time = 0;
        gauge.since = now;
      }
    }
  }
  void append_figures(std::vector<Figure>& figures, core::Time now) {
    std::map<std::string, Figure> by_name;
    for (Metric& metric : metrics_) {
      if (metric.samples > 0)
        by_name[metric.name] = {metric.name + " mean", "ms",
                                metric.sum / static_cast<double>(metric.samples)};
      double sum = 0, nodes = 0;
      for (auto& [node, gauge] : metric.nodes) {
        gauge.advance_to(now);
        if (gauge.time > 0) {
          sum += gauge.area / gauge.time;
          nodes += 1;
        }
      }
      if (nodes > 0) by_name[metric.name] = {"mean(" + metric.name + ")", "", sum / nodes};
    }
    for (auto& [name, figure] : by_name) figures.push_back(std::move(figure));
  }

 private:
  struct Gauge {
    double value = 0, area = 0, time = 0;
    bool known = false;
    core::Time since{};
    void advance_to(core::Time now) {
      const double seconds = std::chrono::duration<double>(now - since).count();
      if (known) {
        area += value * seconds;
        time += seconds;
      }
      since = now;
    }
  };
  struct Metric {
    std::string name;
    bool timing = false, counter = false, of_part = false;
    double sum = 0;
    std::uint64_t samples = 0;
    std::map<core::NodeId, Gauge> nodes;
  };
  std::vector<Metric> metrics_;  // By name id.
};

struct FigureAccumulator {
  explicit FigureAccumulator(const record::Recording& read)
      : run(read), facts(read.header().nodes), before(read.header().nodes) {
    for (record::NameId id = 1; id < run.names(); ++id) {
      facts.on_name(id, run.name(id));
      means.on_name(id, run.name(id));
    }
    if (!run.gaps().empty()) {
      facts.allow_gaps();
      before.allow_gaps();
    }
  }
  void scan_rows(std::size_t begin, std::size_t end, const Progress& progress) {
    for (std::size_t row = begin; row < end; row += kSlice) {
      run.visit(row, std::min(end, row + kSlice),
                [&](const record::Event& event, core::BytesView body) {
                  facts.on_event(event, body);
                  means.on_event(event, body);
                });
      progress(static_cast<double>(row) / static_cast<double>(run.size()));
    }
  }
  // The figures for what was read since the last call.
  std::vector<Figure> take_figures(core::Time now) {
    facts.advance_time(now);
    std::vector<Figure> figures;
    for (const auto& some : {guide::figures_of(facts, before), guide::final_gauge_figures(facts)})
      for (const auto& figure : some) figures.push_back({figure.name, figure.unit, figure.value});
    means.append_figures(figures, now);
    before = facts;
    means.begin(now);
    return figures;
  }

  const record::Recording& run;
  guide::RunStats facts, before;
  MetricMeans means;
};

}  // namespace

std::vector<Figure> figures_of(const record::Recording& run, const Progress& progress) {
  FigureAccumulator readers(run);
  readers.scan_rows(0, run.size(), progress);
  return readers.take_figures(run.end());
}

SplitFigures split_figures_at(const record::Recording& run, core::Time moment,
                              const Progress& progress) {
  FigureAccumulator readers(run);
  const std::size_t row = run.first_at_or_after(moment);
  readers.scan_rows(0, row, progress);
  SplitFigures halves;
  halves.before = readers.take_figures(moment);
  readers.scan_rows(row, run.size(), progress);
  halves.after = readers.take_figures(run.end());
  return halves;
}

}  // namespace compare
