// Metrics over time as a static picture: one plot per metric, stacked, with commands marked across
// all of them.
#include <algorithm>
#include <cmath>

#include "labs/engine/catalog/labs.h"
#include "labs/output/exports/svg.h"
#include "labs/output/exports/writers.h"
#include "mechanisms/core/text.h"

namespace exports {
namespace {

using MetricKind = core::Metric::Kind;
constexpr float kPlotLeft = 70, kPlotRight = 16, kPlotHeight = 175, kStripHeight = 24,
                kBelowPlot = 38;
constexpr std::size_t kMaxStripRows = 100;
constexpr float kRateOver = 12;         // Pixels covered by each rate or percentile value.
constexpr std::size_t kBandsApart = 3;  // More percentile bands than this would hide each other.

class PlotRenderer {
 public:
  PlotRenderer(const timeline::Timeline& line, const charts::TimeRange& shown)
      : line_(line),
        run_(line.recording()),
        time_{shown, kPlotLeft, kPictureWidth - kPlotRight},
        svg_(run_.header().lab + ": metrics over time"),
        labels_(svg_, line, time_),
        marks_(charts::merge_marks_into_glyphs(line.marks(), time_, 3)),
        metrics_(charts::metrics_of(line)),
        sources_{{&line, "this run", {}, {}}} {
    charts::FaultTracker faults;
    faults.catch_up(line);
    bands_ = faults.bands(line, time_, line.end());
  }

  Picture draw(const std::vector<charts::PlotSpec>& plots, bool alone) {
    svg_.text({8, 6},
              ellipsize(run_.header().lab, 60) + ", seed " + std::to_string(run_.header().seed),
              svg_.theme.text, charts::Font::strong);
    y_ = 26 + labels_.height();
    labels_.paint(svg_, y_);
    for (const auto& spec : plots) draw_plot(spec);
    const std::string note = labels_.overflow_note();
    if (!note.empty()) svg_.text({8, y_}, note, svg_.theme.muted);
    return {svg_.to_document(y_ + (note.empty() ? 4 : 18), alone), note};
  }

 private:
  void draw_plot(const charts::PlotSpec& spec) {
    const auto* info = charts::metric_of(spec, metrics_);
    if (!charts::is_strip(spec, metrics_)) return draw_line_plot(spec, info);
    charts::LeaderHistory leaders;
    const auto rows =
        charts::strip_rows(line_, spec, metrics_, time_, line_.end(), kMaxStripRows, leaders);
    draw_state_strip(spec, rows, info != nullptr ? info->help : "");
  }

  void draw_heading(const std::string& title, const std::string& explained) {
    svg_.text({8, y_ + 10}, title, svg_.theme.text, charts::Font::strong);
    svg_.text({18 + svg_.measure_text(title, charts::Font::strong).x, y_ + 12},
              ellipsize(explained, 130), svg_.theme.muted);
    y_ += 30;
  }

  // Reserves the area of the next plot, and paints its time axis.
  charts::Area begin_plot_area(float height) {
    const charts::Area area{time_.left, y_, time_.right, y_ + height};
    charts::paint_time_grid(svg_, time_, area.top, area.bottom);
    charts::paint_mark_numbers(svg_, charts::place_marks(labels_.actions(), time_, 16),
                               area.bottom + 18);
    y_ = area.bottom + kBelowPlot;
    return area;
  }

  // Nodes as rows of bars.
  void draw_state_strip(const charts::PlotSpec& spec, const std::vector<charts::RoleRow>& rows,
                        std::string_view help) {
    draw_heading(charts::plot_title(line_, spec, metrics_), std::string(help));
    const charts::Area area =
        begin_plot_area(kStripHeight * static_cast<float>(std::max<std::size_t>(1, rows.size())));
    charts::paint_fault_line(svg_, bands_, time_, line_.end(), area);
    float y = area.top;
    for (const auto& row : rows) {
      svg_.text({area.left - 8, y + 5}, ellipsize(row.name, 9), svg_.theme.muted,
                charts::Font::small, 1);
      charts::paint_role_strip(svg_, row, time_,
                               {area.left, y + 4, area.right, y + kStripHeight - 4}, true);
      y += kStripHeight;
    }
    charts::paint_mark_lines(svg_, line_, marks_, area);
  }

  static const char* kind_label(const charts::PlotData& plot, const charts::PlotSpec& spec) {
    if (spec.what == charts::PlotSpec::Kind::outcome) return "outcome";
    if (plot.kind == MetricKind::timing) return "timing, p50 to p99";
    if (plot.kind == MetricKind::counter)
      return spec.total ? "counter, total since its node started" : "counter, as a rate";
    return "gauge";
  }

  // The bands of a timing: per node if there are few, otherwise combined.
  charts::PlotData build_plot_data(const charts::PlotSpec& spec, const charts::MetricInfo* info) {
    const auto fold = [&](const charts::PlotSpec& plot_spec) {
      return charts::plot_data(plot_spec, metrics_, sources_, time_.shown, time_.right - time_.left,
                               kRateOver, {}, columns_);
    };
    std::vector<std::string> nodes;
    if (info != nullptr && info->kind == MetricKind::timing &&
        spec.nodes == charts::PlotSpec::NodeAggregation::each)
      for (const auto id : info->nodes)
        if (const auto* series = line_.find(id, charts::name_id(run_, info->name));
            series != nullptr && series->samples.size() > 0)
          nodes.push_back(run_.node(id)->name);
    if (nodes.size() < 2 || nodes.size() > kBandsApart) return fold(spec);
    charts::PlotData data;
    for (const auto& node : nodes) {
      charts::PlotSpec of = spec;
      of.nodes = charts::PlotSpec::NodeAggregation::one;
      of.node = node;
      charts::PlotData plot = fold(of);
      for (auto& one_line : plot.lines) one_line.look += data.looks;
      if (data.lines.empty()) {
        data = std::move(plot);
        continue;
      }
      data.looks += plot.looks;
      data.least = std::fmin(data.least, plot.least);
      data.greatest = std::fmax(data.greatest, plot.greatest);
      for (auto& one_line : plot.lines) data.lines.push_back(std::move(one_line));
    }
    return data;
  }

  void draw_line_plot(const charts::PlotSpec& spec, const charts::MetricInfo* info) {
    const charts::PlotData plot = build_plot_data(spec, info);
    const bool timing = plot.kind == MetricKind::timing;
    std::string explained =
        spec.name + ", " + kind_label(plot, spec) + (plot.unit.empty() ? "" : ", " + plot.unit);
    if (spec.nodes == charts::PlotSpec::NodeAggregation::sum) explained += ", sum of all nodes";
    if (spec.nodes == charts::PlotSpec::NodeAggregation::max)
      explained += ", maximum across all nodes";
    draw_heading(charts::plot_title(line_, spec, metrics_),
                 explained + (plot.help.empty() ? "" : ". " + plot.help));
    draw_legend(plot);
    const charts::Area area = begin_plot_area(kPlotHeight);
    svg_.text({area.right, area.top - 14}, plot.unit, svg_.theme.muted, charts::Font::small, 1);
    charts::paint_plot(svg_, {.data = plot,
                              .sources = sources_,
                              .hidden = {},
                              .bands = bands_,
                              .marks = marks_,
                              .time = time_,
                              .end = line_.end(),
                              .area = area,
                              .log = spec.log,
                              .shade_percentiles = timing});
    if (plot.lines.empty())
      svg_.text({(area.left + area.right) / 2, (area.top + area.bottom) / 2},
                "nothing was measured in this range", svg_.theme.muted, charts::Font::small, 0.5f);
  }

  // Above the plot, where it hides nothing.
  void draw_legend(const charts::PlotData& plot) {
    float x = time_.left;
    for (const auto& series : plot.lines) {
      const std::string name = ellipsize(series.name, 24);
      const float width = 26 + svg_.measure_text(name).x + 16;
      if (x + width > time_.right && x > time_.left) {
        x = time_.left;
        y_ += 16;
      }
      const charts::Color color = charts::line_color(svg_.theme, series);
      svg_.line({x, y_ + 8}, {x + 20, y_ + 8}, color, 2);
      if (plot.looks > 1) charts::paint_marker(svg_, series.look, {x + 10, y_ + 8}, 3, color);
      svg_.text({x + 25, y_ + 1}, name, svg_.theme.muted);
      x += width;
    }
    y_ += 22;
  }

  const timeline::Timeline& line_;
  const record::Recording& run_;
  charts::TimeAxis time_;
  SvgPainter svg_;
  MarkLabelLayout labels_;
  std::vector<charts::MarkGlyph> marks_;
  std::vector<charts::FaultBand> bands_;
  std::vector<charts::MetricInfo> metrics_;
  std::vector<charts::PlotSource> sources_;
  charts::ColumnCache columns_;
  float y_ = 0;
};

}  // namespace

std::vector<charts::PlotSpec> exported_plots(const timeline::Timeline& line) {
  const record::RunHeader& header = line.recording().header();
  guide::Lab lab;
  try {
    lab = guide::read_lab(header.lab, header.lab_text, catalog::kind_resolver());
  } catch (const guide::BadLab&) {  // The run's kinds still say what to plot.
  }
  const auto metrics = charts::metrics_of(line);
  return charts::plots_with_samples(line, metrics, charts::default_plots(line, metrics, lab));
}

std::vector<charts::PlotSpec> parse_plot_list(const std::string& names,
                                              const timeline::Timeline& line) {
  const auto metrics = charts::metrics_of(line);
  std::vector<std::string> valid_names(guide::kOutcomePlots.begin(), guide::kOutcomePlots.end());
  for (const auto& info : metrics)
    if (charts::name_id(line.recording(), info.name) != 0) valid_names.push_back(info.name);
  std::vector<charts::PlotSpec> plots;
  for (std::size_t at = 0; at <= names.size();) {
    const std::size_t comma = std::min(names.find(',', at), names.size());
    const std::string name = names.substr(at, comma - at);
    at = comma + 1;
    if (!std::ranges::contains(valid_names, name)) {
      const std::string near = core::closest_match(name, valid_names);
      throw UnsupportedExport("this run has no metric `" + name + "`" +
                              (near.empty() ? "" : ", did you mean `" + near + "`?"));
    }
    charts::PlotSpec spec;
    spec.name = name;
    const auto* info = charts::find_metric(metrics, name);
    if (guide::is_outcome_plot(name)) spec.what = charts::PlotSpec::Kind::outcome;
    // More lines than this cannot be told apart.
    else if (info->nodes.size() > 8)
      spec.nodes = info->kind == MetricKind::counter ? charts::PlotSpec::NodeAggregation::sum
                                                     : charts::PlotSpec::NodeAggregation::max;
    plots.push_back(std::move(spec));
  }
  return plots;
}

Picture plots_picture(const timeline::Timeline& line, const std::vector<charts::PlotSpec>& plots,
                      const charts::TimeRange& shown, bool alone) {
  return PlotRenderer(line, shown).draw(plots, alone);
}

void write_plot(ExportContext& e) {
  const auto line = e.build_timeline();
  const auto plots =
      e.request.metric.empty() ? exported_plots(*line) : parse_plot_list(e.request.metric, *line);
  if (plots.empty())
    throw UnsupportedExport("nothing was measured in this run: there is no metric to plot");
  const Picture picture = plots_picture(*line, plots, e.export_time_range(), true);
  e.warning = picture.note;
  e.out.write(picture.svg);
}

}  // namespace exports
