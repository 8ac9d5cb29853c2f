// The plots of an overview, and the figures that come from its metrics.
#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>
#include <set>

#include "labs/engine/timeline/percentile.h"
#include "labs/output/charts/dashboard/dashboard.h"
#include "labs/output/overview/parts.h"
#include "labs/text/strings.h"

namespace overview {
namespace {

using Curve = std::vector<double>;
using Kind = core::Metric::Kind;
constexpr double kNoValue = std::numeric_limits<double>::quiet_NaN();

Curve measured_part(Curve curve) {
  std::erase_if(curve, [](double value) { return !std::isfinite(value); });
  return curve;
}

// From 0 to 1: how far the curves of several runs are apart, or how far that of one moves. Single values are chance.
double interest_of(const Plot& plot) {
  Curve all, gaps;
  for (const Curve& curve : plot.curves)
    for (std::size_t i = 0; i < curve.size(); ++i) {
      all.push_back(std::abs(curve[i]));
      if (&curve != &plot.curves.front())
        gaps.push_back(std::abs(curve[i] - plot.curves.front()[i]));
    }
  all = measured_part(std::move(all));
  gaps = measured_part(std::move(gaps));
  const double high = timeline::percentile(all, 0.98);
  if (high == 0) return 0;
  return (plot.curves.size() > 1 ? timeline::percentile(gaps, 0.95)
                                 : high - timeline::percentile(all, 0.05)) /
         high;
}

class PlotMaker {
 public:
  PlotMaker(const Runs& runs, const Overview& overview)
      : runs_(runs),
        overview_(overview),
        count_(static_cast<std::size_t>(
            std::max<std::int64_t>(1, overview.time.length() / overview.step))) {}

  // One for each endpoint that has had failures, or one for all if they are many or none.
  void add_success(std::vector<Plot>& plots) const {
    constexpr std::size_t kMostEndpoints = 3;
    std::set<std::string> failing;
    for (const auto& run : runs_)
      for (const outcome::Incident& incident :
           run->line->account().between(overview_.time.from, overview_.time.to).incidents)
        if (!incident.is_backlog) failing.insert(incident.affected);
    if (failing.empty()) return;
    if (failing.size() > kMostEndpoints) failing = {""};
    for (const std::string& endpoint : failing)
      plots.push_back(requests_plot(
          endpoint, endpoint.empty() ? "Success" : strings::capitalize(endpoint) + ": success",
          "percent", [](const outcome::Requests& requests) {
            return requests.ended() + requests.overdue == 0 ? kNoValue
                                                            : 100 * (1 - requests.failed_share());
          }));
  }

  void add_unanswered(std::vector<Plot>& plots) const {
    if (!decides(compare::UserFigure::Topic::unanswered)) return;
    plots.push_back(requests_plot(
        "", "Failed without any answer", "percent", [](const outcome::Requests& requests) {
          return requests.ended() == 0 ? kNoValue
                                       : 100 * static_cast<double>(requests.unknown) /
                                             static_cast<double>(requests.ended());
        }));
  }

  void add_throughput(std::vector<Plot>& plots) const {
    if (!decides(compare::UserFigure::Topic::throughput)) return;
    Plot plot = requests_plot("", "Requests answered", "/s", [](const outcome::Requests& requests) {
      return static_cast<double>(requests.answered());
    });
    const double seconds =
        core::to_ms(overview_.step) * static_cast<double>(steps_per_value()) / 1000;
    for (Curve& curve : plot.curves)
      for (double& value : curve) value /= seconds;
    plots.push_back(std::move(plot));
  }

  void add_latency_and_backlog(std::vector<Plot>& plots) const {
    const Plot latency =
        requests_plot("", "Latency of answers, p99", "ms", [](const outcome::Requests& requests) {
          return requests.percentile_ms(0.99).value_or(kNoValue);
        });
    if (!measured_part(latency.curves.front()).empty() &&
        (plots.empty() || interest_of(latency) > 0.5 ||
         decides(compare::UserFigure::Topic::latency)))
      plots.push_back(latency);
    Plot backlog{"Age of the oldest waiting message", "ms", {}};
    bool is_behind = false;
    for (const auto& run : runs_) {
      Curve& curve = backlog.curves.emplace_back(count_, 0.0);
      for (const outcome::Subscription& subscription : run->line->account().subscriptions()) {
        const auto series = run->line->account().backlog_series(subscription, overview_.time.from,
                                                                overview_.step, count_);
        for (std::size_t i = 0; i < count_; ++i)
          curve[i] = std::max(curve[i], core::to_ms(series[i].oldest_age));
      }
      is_behind = is_behind || std::ranges::max(curve) >= 1000;
    }
    if (is_behind) plots.push_back(backlog);
  }

  // Of the metrics that the lab and the kinds have chosen to plot.
  std::vector<std::pair<Plot, FigureRow>> measure_metrics(const guide::Lab& lab) const {
    const timeline::Timeline& first = *runs_.front()->line;
    const std::vector<charts::MetricInfo> metrics = charts::metrics_of(first);
    std::set<std::string> titles;
    std::vector<std::pair<Plot, FigureRow>> measured;
    for (const charts::PlotSpec& spec : charts::default_plots(first, metrics, lab)) {
      const charts::MetricInfo* const info = charts::metric_of(spec, metrics);
      if (info == nullptr || info->declared == nullptr || !info->states.empty() ||
          is_of_users(*info, lab))
        continue;
      Plot plot{title_of(spec, metrics, *info),
                info->kind == Kind::counter ? info->unit + "/s" : info->unit,
                {}};
      if (!titles.insert(plot.title).second) continue;
      for (const auto& run : runs_) plot.curves.push_back(metric_curve(*run->line, spec, *info));
      measured.emplace_back(plot, figure_of(plot, *info));
    }
    return measured;
  }

 private:
  // Then the headline speaks of it.
  bool decides(compare::UserFigure::Topic topic) const {
    const FigureRow* const row = decisive_row(overview_);
    return row != nullptr && row->figure.topic == topic;
  }

  // Half a second at least, because a share of a few requests is mostly chance.
  std::size_t steps_per_value() const {
    return static_cast<std::size_t>(
        std::max<std::int64_t>(1, std::chrono::milliseconds(500) / overview_.step));
  }

  // Then the outcome says the same, and better.
  static bool is_of_users(const charts::MetricInfo& info, const guide::Lab& lab) {
    const bool tells_outcome =
        info.kind == Kind::timing || info.declared->better == core::BetterDirection::higher;
    return tells_outcome && std::ranges::any_of(lab.system.groups, [&](const world::Group& group) {
             return group.kind->descriptor.generates_load() &&
                    std::ranges::count(group.kind->metrics, info.name, &core::Metric::name) > 0;
           });
  }

  // A counter is named with its unit, which a plot would show beside it.
  std::string title_of(const charts::PlotSpec& spec, std::vector<charts::MetricInfo> metrics,
                       const charts::MetricInfo& info) const {
    for (charts::MetricInfo& each : metrics)
      if (each.kind == Kind::counter) each.unit.clear();
    return charts::plot_title(*runs_.front()->line, spec, metrics) +
           (info.kind == Kind::timing ? ", p99" : "");
  }

  Plot requests_plot(const std::string& endpoint, std::string title, std::string unit,
                     double (*measure)(const outcome::Requests&)) const {
    Plot plot{std::move(title), std::move(unit), {}};
    const std::size_t width = steps_per_value();
    for (const auto& run : runs_) {
      Curve& curve = plot.curves.emplace_back();
      const core::Duration step = overview_.step * static_cast<std::int64_t>(width);
      for (const outcome::Requests& requests : run->line->account().series(
               endpoint, overview_.time.from, step, (count_ + width - 1) / width))
        curve.insert(curve.end(), width,
                     10 * (requests.open - requests.overdue) > requests.offered()
                         ? kNoValue
                         : measure(requests));
      curve.resize(count_);
    }
    return plot;
  }

  // All the plotted nodes together, as the figure on their frame combines them.
  Curve metric_curve(const timeline::Timeline& line, charts::PlotSpec spec,
                     const charts::MetricInfo& info) const {
    using Aggregation = core::KeyMetric::Aggregation;
    using Nodes = charts::PlotSpec::NodeAggregation;
    spec.total = spec.samples = false;
    if (spec.nodes != Nodes::one)
      spec.nodes = info.kind == Kind::counter ? Nodes::sum : Nodes::each;
    charts::ColumnCache columns;
    const auto pixels = static_cast<float>(count_);
    charts::PlotData data = charts::plot_data(spec, charts::metrics_of(line), {{&line, ""}},
                                              overview_.time, pixels, 2, {}, columns);
    const bool is_higher_better = info.declared->better == core::BetterDirection::higher;
    if (info.kind == Kind::gauge)
      charts::combine_node_lines(data,
                                 info.key != nullptr ? info.key->aggregation
                                 : is_higher_better  ? Aggregation::mean
                                                     : Aggregation::highest,
                                 overview_.time, pixels);
    Curve curve(count_, info.kind == Kind::counter ? 0 : kNoValue);
    for (std::size_t i = 0; i < count_ && !data.lines.empty(); ++i)
      if (const charts::Bucket* const cell = data.lines.back().at(
              overview_.time.from + overview_.step * static_cast<std::int64_t>(2 * i + 1) / 2))
        curve[i] = info.kind == Kind::gauge && !is_higher_better ? cell->greatest : cell->last;
    return curve;
  }

  // The peak of a gauge that should be low, and otherwise the average.
  FigureRow figure_of(const Plot& plot, const charts::MetricInfo& info) const {
    const bool is_peak =
        info.kind == Kind::gauge && info.declared->better != core::BetterDirection::higher;
    const std::string name = plot.title + (is_peak ? ", highest" : ", average");
    FigureRow row{{.name = name, .unit = plot.unit, .clause = "\u201c" + name + "\u201d was @"},
                  {}};
    for (const Curve& curve : plot.curves) {
      const Curve values = measured_part(curve);
      if (values.empty()) row.values.push_back(kNoValue);
      else
        row.values.push_back(is_peak ? std::ranges::max(values)
                                     : std::accumulate(values.begin(), values.end(), 0.0) /
                                           static_cast<double>(values.size()));
    }
    row.figure.noise = info.kind == Kind::counter ? 1500 / core::to_ms(overview_.time.length()) : 1;
    judge(row, info.declared->better);
    return row;
  }

  const Runs& runs_;
  const Overview& overview_;
  const std::size_t count_;  // Of steps.
};

}  // namespace

std::vector<FigureRow> metric_figures(const Runs& runs, const guide::Lab& lab,
                                      const Overview& overview) {
  std::vector<FigureRow> rows;
  for (auto& [plot, row] : PlotMaker(runs, overview).measure_metrics(lab))
    rows.push_back(std::move(row));
  return rows;
}

void add_plots(const Runs& runs, const Labs& labs, Overview& overview) {
  constexpr std::size_t kMostPlots = 3, kMostFigures = 6;
  const double enough = runs.size() > 1 ? 0.2 : 0.4;
  const PlotMaker maker(runs, overview);
  maker.add_success(overview.plots);
  maker.add_unanswered(overview.plots);
  maker.add_throughput(overview.plots);
  maker.add_latency_and_backlog(overview.plots);
  std::size_t plots = 0;
  for (auto& [plot, row] : maker.measure_metrics(labs.front().value_or(guide::Lab{}))) {
    const bool decides = row.differs && decisive_row(overview) == nullptr;
    const bool is_shown =
        decides || (interest_of(plot) > enough && (runs.size() == 1 || row.differs));
    if ((row.differs || is_shown) && overview.inner_figures.size() < kMostFigures)
      overview.inner_figures.push_back(row);
    if (is_shown && plots++ < kMostPlots) overview.plots.push_back(std::move(plot));
  }
}

}  // namespace overview
