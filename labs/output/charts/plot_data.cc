#include "labs/output/charts/plot_data.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <span>

#include "labs/output/charts/dashboard/outcome_plots.h"
#include "labs/output/charts/dashboard/smoothing.h"
#include "labs/output/charts/metric_alerts.h"

namespace charts {
namespace {

using core::Duration;
using core::Time;
using MetricKind = core::Metric::Kind;
using Aggregation = core::KeyMetric::Aggregation;
using NodeAggregation = PlotSpec::NodeAggregation;

constexpr double kNoValue = std::numeric_limits<double>::quiet_NaN();

// The inputs shared by all lines of one run.
struct PlotContext {
  const PlotSpec& spec;
  const MetricInfo& info;
  const PlotSource& source;
  record::NameId name;
  BucketGrid grid;
  Time until;  // The run is known up to here.
  ColumnCache& columns;
};

std::string node_name(const record::Recording& run, core::NodeId id) {
  const record::NodeInfo* const node = run.node(id);
  return node != nullptr ? node->name : "node " + std::to_string(id);
}

bool is_rate(const PlotSpec& spec, const MetricInfo& info) {
  return info.kind == MetricKind::counter && !spec.total;
}

// A counter starts again with its node. A sum over the cluster must keep what it had counted.
std::vector<Bucket> lifetime_totals(const PlotContext& m, const timeline::Series& series,
                                    const timeline::ColumnSummary* columns) {
  const auto last_between = [&](Time from, Time to) {
    std::vector<timeline::ColumnSummary> column(1);
    if (from < to) series.samples.summarize_columns(from, to, column);
    return column[0].samples > 0 ? column[0].last : 0;
  };
  const auto downs = downtimes_of(*m.source.line, series.node, core::kStart, m.until);
  auto down = downs.begin();
  Time started{}, begin = m.grid.bucket_start_time(m.grid.first);
  double earlier = 0, current = last_between(started, begin);
  std::vector<Bucket> cells(m.grid.count(), kNoCell);
  for (std::size_t i = 0; i < cells.size() && begin <= m.until; ++i, begin += m.grid.step) {
    const double before = earlier + current;
    if (columns[i].samples > 0) current = columns[i].last;
    for (; down != downs.end() && down->from < begin + m.grid.step; ++down) {
      earlier += last_between(started, down->from + Duration(1));
      started = down->from + Duration(1);
      current = last_between(started, begin + m.grid.step);
    }
    const double total = earlier + current;
    cells[i] = {i == 0 ? total : before, total, total};
  }
  return cells;
}

// One node's.
std::vector<Bucket> node_buckets(const PlotContext& m, core::NodeId node) {
  std::vector<Bucket> cells;
  const timeline::Timeline& line = *m.source.line;
  const timeline::Series* const series = line.find(node, m.name);
  if (series == nullptr || series->samples.size() == 0) return cells;
  const timeline::ColumnSummary* const columns = m.columns.columns_for(line, *series, m.grid);
  if (m.info.kind == MetricKind::timing) min_max_buckets(columns, m.grid, cells);
  else if (is_rate(m.spec, m.info)) rate_buckets(*series, columns, m.grid, m.until, cells);
  else if (m.info.kind == MetricKind::counter && m.spec.nodes == NodeAggregation::sum)
    cells = lifetime_totals(m, *series, columns);
  else
    gauge_buckets(*series, columns, m.grid,
                  downtimes_of(line, node, m.grid.bucket_start_time(m.grid.first),
                               m.grid.bucket_start_time(m.grid.end)),
                  m.until, cells);
  return cells;
}

void combine(std::vector<Bucket>& combined, const std::vector<Bucket>& more, Aggregation how) {
  if (combined.empty()) return void(combined = more);
  const auto of = [how](double a, double b) {
    if (how == Aggregation::highest) return std::max(a, b);
    return how == Aggregation::lowest ? std::min(a, b) : a + b;
  };
  for (std::size_t i = 0; i < std::min(combined.size(), more.size()); ++i) {
    Bucket& a = combined[i];
    const Bucket& b = more[i];
    if (std::isnan(b.last)) continue;
    if (std::isnan(a.last)) a = b;
    else a = {of(a.least, b.least), of(a.greatest, b.greatest), of(a.last, b.last)};
  }
}

void divide_by_line_count(std::vector<Bucket>& sums, std::span<const PlotLine> lines) {
  for (std::size_t i = 0; i < sums.size(); ++i) {
    const auto count = static_cast<double>(std::ranges::count_if(lines, [i](const PlotLine& line) {
      return i < line.cells.size() && !std::isnan(line.cells[i].last);
    }));
    if (count > 0)
      sums[i] = {sums[i].least / count, sums[i].greatest / count, sums[i].last / count};
  }
}

// Before a run diverges from the first one it is identical, so it is not drawn again.
void clear_before(std::vector<Bucket>& cells, const BucketGrid& grid, Time from) {
  for (std::size_t i = 0;
       i < cells.size() &&
       grid.bucket_start_time(grid.first + static_cast<std::int64_t>(i) + 1) <= from;
       ++i)
    cells[i] = kNoCell;
}

PlotLine& add_line(PlotData& plot, const PlotContext& m, std::string name, std::size_t look,
                   core::NodeId node, std::vector<Bucket> cells) {
  PlotLine& line = plot.lines.emplace_back();
  line.name = std::move(name);
  line.look = look;
  line.node = node;
  line.grid = m.grid;
  line.cells = std::move(cells);
  line.stepped = !is_rate(m.spec, m.info) && m.info.kind != MetricKind::timing;
  line.band = m.info.kind == MetricKind::timing;
  plot.looks = std::max(plot.looks, look + 1);
  return line;
}

void add_percentiles(PlotData& plot, const PlotContext& m, std::size_t look, core::NodeId node,
                     const std::string& prefix) {
  for (const double part : {0.5, 0.99}) {
    const double* const values = m.columns.percentiles(*m.source.line, m.name, node, part, m.grid);
    std::vector<Bucket> cells(m.grid.count());
    for (std::size_t i = 0; i < cells.size(); ++i) cells[i] = {values[i], values[i], values[i]};
    PlotLine& line =
        add_line(plot, m, prefix + (part == 0.5 ? "p50" : "p99"), look++, node, std::move(cells));
    line.part = part;
    line.band = false;
  }
}

void add_lines(PlotData& plot, const PlotContext& m) {
  const auto nodes = plotted_nodes(*m.source.line, m.spec, m.info);
  const record::Recording& run = m.source.line->recording();
  const bool percentiles = m.info.kind == MetricKind::timing && !m.spec.samples;
  if (percentiles && (m.spec.nodes != NodeAggregation::one || nodes.size() != 1)) {
    if (m.spec.nodes != NodeAggregation::one) add_percentiles(plot, m, 0, core::kNobody, "");
    return;
  }
  if (percentiles) return add_percentiles(plot, m, 0, nodes[0], m.spec.node + " ");
  if (m.spec.nodes == NodeAggregation::sum || m.spec.nodes == NodeAggregation::max ||
      (m.info.kind == MetricKind::timing && m.spec.nodes == NodeAggregation::each)) {
    std::vector<Bucket> combined;
    if (m.info.kind == MetricKind::timing) {
      for (const core::NodeId node : nodes) {
        const auto cells = node_buckets(m, node);
        if (combined.empty()) combined = cells;
        else
          for (std::size_t i = 0; i < std::min(combined.size(), cells.size()); ++i)
            if (!std::isnan(cells[i].last))
              combined[i] =
                  std::isnan(combined[i].last)
                      ? cells[i]
                      : Bucket{std::min(combined[i].least, cells[i].least),
                               std::max(combined[i].greatest, cells[i].greatest), cells[i].last};
      }
    } else {
      const auto how =
          m.spec.nodes == NodeAggregation::sum ? Aggregation::sum : Aggregation::highest;
      for (const core::NodeId node : nodes) combine(combined, node_buckets(m, node), how);
    }
    add_line(plot, m,
             m.info.kind == MetricKind::timing      ? "all samples"
             : m.spec.nodes == NodeAggregation::sum ? "sum"
                                                    : "highest",
             0, core::kNobody, std::move(combined));
    return;
  }
  for (std::size_t i = 0; i < nodes.size(); ++i)
    add_line(plot, m, node_name(run, nodes[i]), i, nodes[i], node_buckets(m, nodes[i]));
}

void compute_value_range(PlotData& plot, const std::vector<PlotSource>& sources,
                         const std::vector<std::string>& hidden) {
  plot.least = plot.greatest = kNoValue;
  for (const auto& line : plot.lines) {
    if (is_hidden(line, sources, hidden)) continue;
    for (const Bucket& cell : line.cells) {
      if (!(plot.least <= cell.least))
        plot.least = std::isnan(cell.least) ? plot.least : cell.least;
      if (!(plot.greatest >= cell.greatest))
        plot.greatest = std::isnan(cell.greatest) ? plot.greatest : cell.greatest;
    }
  }
}

Duration pixel_duration(const TimeRange& shown, float pixels) {
  const double length = static_cast<double>(shown.length().count());
  const double each = std::ceil(length / std::max(1.0, static_cast<double>(pixels)));
  return Duration(std::max<Duration::rep>(1, static_cast<Duration::rep>(each)));
}

// A fraction of the value at which a gauge means trouble, so that trouble is seen long before.
double axis_floor_of(const MetricInfo& info) {
  if (info.declared == nullptr || info.kind != MetricKind::gauge) return 0;
  if (info.key != nullptr && info.key->limit > 0)
    return info.declared->better == core::BetterDirection::higher ? 2 * info.key->limit
                                                                  : std::ceil(info.key->limit / 5);
  return info.declared->trouble.empty() ? 0 : std::ceil(alert_threshold(*info.declared) / 5);
}

PlotData empty_metric_plot(const PlotSpec& spec, const MetricInfo& info, Duration piece) {
  PlotData plot;
  plot.kind = info.kind;
  plot.help = info.help;
  plot.rate = is_rate(spec, info);
  plot.unit = plot.rate ? (info.unit.empty() ? "per second" : info.unit + "/s") : info.unit;
  plot.axis_floor = axis_floor_of(info);
  plot.from_zero = (info.kind != MetricKind::gauge && !spec.total) || plot.axis_floor > 0;
  if (plot.rate || (info.kind == MetricKind::timing && !spec.samples)) plot.piece = piece;
  return plot;
}

}  // namespace

bool is_hidden(const PlotLine& line, const std::vector<PlotSource>& sources,
               const std::vector<std::string>& hidden) {
  if (hidden.empty()) return false;
  const auto has = [&](const std::string& name) { return std::ranges::contains(hidden, name); };
  return has(line.name) || has(hidden_run_key(sources[line.source].name));
}

std::string hidden_run_key(const std::string& run) { return "run " + run; }

const Bucket* PlotLine::at(Time at) const {
  const std::int64_t k = (at - shift).time_since_epoch().count() / grid.step.count();
  if (at - shift < core::kStart || k < grid.first ||
      k - grid.first >= static_cast<std::int64_t>(cells.size()))
    return nullptr;
  return &cells[static_cast<std::size_t>(k - grid.first)];
}

PlotData plot_data(const PlotSpec& spec, const std::vector<MetricInfo>& metrics,
                   const std::vector<PlotSource>& sources, const TimeRange& shown, float pixels,
                   float piece, const std::vector<std::string>& hidden, ColumnCache& columns) {
  const MetricInfo* const info = metric_of(spec, metrics);
  const Duration pixel = pixel_duration(shown, pixels);
  // Pieces are 1 to 1.5 pixels wide, so they mostly stay the same during a zoom and need not be
  // reread.
  Duration step = round_up_coarse(pixel);
  const Duration wide = round_up_nice(Duration(
      static_cast<Duration::rep>(static_cast<double>(pixel.count()) * static_cast<double>(piece))));
  PlotData plot;
  if (spec.what == PlotSpec::Kind::outcome) plot = empty_outcome_plot(spec, wide);
  else if (info != nullptr) plot = empty_metric_plot(spec, *info, wide);
  plot.title = title_of(spec, metrics);
  const bool pieces = plot.piece > Duration{};
  if (pieces) step = plot.piece;
  for (std::size_t i = 0; i < sources.size(); ++i) {
    const PlotSource& source = sources[i];
    const Time end = std::max(source.line->end(), source.quiet_until);
    BucketGrid grid =
        grid_of(shown.from - source.shift, std::min(shown.to - source.shift, end), step);
    // One extra piece on the left, so that the line enters from the edge.
    if (pieces && grid.first > 0) --grid.first;
    const std::size_t first = plot.lines.size();
    if (spec.what == PlotSpec::Kind::outcome)
      add_outcome_lines(plot, spec, *source.line, grid, columns);
    else if (const record::NameId name = series_id(*source.line, spec);
             name != 0 && info != nullptr)
      add_lines(plot, {spec, *info, source, name, grid, end, columns});
    for (PlotLine& line : std::span(plot.lines).subspan(first)) {
      line.source = i;
      line.shift = source.shift;
      if (i > 0) clear_before(line.cells, grid, source.from - source.shift);
      smooth(line, pixel);
    }
  }
  compute_value_range(plot, sources, hidden);
  // For a percentage that is always 0, use an axis up to 100: one that ends at 1 would make 1 %
  // look like everything.
  if (plot.unit == "percent" && plot.least == 0 && plot.greatest == 0) plot.greatest = 100;
  return plot;
}

void combine_node_lines(PlotData& plot, Aggregation how, const TimeRange& shown, float pixels) {
  constexpr std::array<std::string_view, 4> kNames{"highest", "lowest", "sum", "mean"};
  std::vector<PlotLine> combined;
  for (auto first = plot.lines.begin(); first != plot.lines.end();) {
    const auto end = std::find_if(first, plot.lines.end(), [&](const PlotLine& line) {
      return line.source != first->source;
    });
    PlotLine& all = combined.emplace_back();
    all.name = kNames[static_cast<std::size_t>(how)];
    all.source = first->source;
    all.grid = first->grid;
    all.shift = first->shift;
    for (auto line = first; line != end; ++line) combine(all.cells, line->cells, how);
    if (how == Aggregation::mean) divide_by_line_count(all.cells, {first, end});
    smooth(all, pixel_duration(shown, pixels));
    first = end;
  }
  plot.lines = std::move(combined);
  plot.looks = 1;
  compute_value_range(plot, {}, {});
}

std::string value_text_at(const PlotData& plot, const PlotLine& line, const PlotSource& source,
                          record::NameId name, Time at) {
  if (line.source > 0 && at < source.from) return value_text(kNoValue);
  if (line.stepped && line.node != core::kNobody) {
    const timeline::Series* const series = source.line->find(line.node, name);
    const Time line_time = at - line.shift;
    const auto downs = downtimes_of(*source.line, line.node, line_time, line_time + Duration(1));
    if (!downs.empty()) return "down";
    double value = 0;
    return series != nullptr && series->samples.value_at(line_time, value) ? value_text(value)
                                                                           : value_text(kNoValue);
  }
  const Bucket* cell = line.at(at);
  // The current piece is incomplete or empty, so use one of the two before it.
  for (int back = 1;
       back <= 2 && plot.piece > Duration(0) && (cell == nullptr || std::isnan(cell->last)); ++back)
    cell = line.at(at - plot.piece * back);
  if (cell == nullptr || std::isnan(cell->last)) return value_text(kNoValue);
  if (line.band && cell->least != cell->greatest)
    return value_text(cell->least) + "\u2013" + value_text(cell->greatest);
  return value_text(cell->last);
}

std::string range_summary_text(const PlotSpec& spec, const MetricInfo& info,
                               const PlotSource& source, core::NodeId node, double part, Time from,
                               Time to, ColumnCache& columns) {
  const timeline::Timeline& line = *source.line;
  const record::NameId name = series_id(line, spec);
  from -= source.shift;
  to -= source.shift;
  const double seconds = static_cast<double>((to - from).count()) / 1e9;
  if (seconds <= 0) return "";
  if (info.kind == MetricKind::timing) {
    if (part > 0) return value_text(columns.percentile(line, name, node, part, from, to));
    const double half = columns.percentile(line, name, node, 0.5, from, to),
                 most = columns.percentile(line, name, node, 0.99, from, to);
    return std::isnan(half) ? "none" : "p50 " + value_text(half) + "  p99 " + value_text(most);
  }
  const timeline::Series* const series = line.find(node, name);
  if (series == nullptr) return "none";
  double before = 0, after = 0;
  const bool had = series->samples.value_at(from, before);
  if (!series->samples.value_at(to, after)) return "none";
  if (info.kind == MetricKind::gauge)
    return (had ? value_text(before) : "\u2013") + " \u2192 " + value_text(after);
  std::vector<timeline::ColumnSummary> column(1);
  series->samples.summarize_columns(from, to, column);
  const double rise = column[0].samples > 0 ? counter_increase(column[0], had ? before : 0) : 0;
  return "+" + value_text(rise) + "  " + value_text(rise / seconds) + "/s";
}

}  // namespace charts
