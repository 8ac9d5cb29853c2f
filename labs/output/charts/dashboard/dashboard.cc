#include "labs/output/charts/dashboard/dashboard.h"

#include <algorithm>

#include "labs/engine/catalog/kinds.h"
#include "labs/output/charts/key_figure.h"
#include "labs/text/format.h"

namespace charts {
namespace {

// More lines than this cannot be told apart.
constexpr std::size_t kMaxNodeLines = 7;

PlotSpec plot_of(PlotSpec::Kind kind, std::string_view name) {
  PlotSpec spec;
  spec.what = kind;
  spec.name = name;
  return spec;
}

struct RecordedGroup {
  std::string name;
  const world::Kind* kind = nullptr;
  std::size_t size = 0;
};

std::vector<RecordedGroup> groups_of(const record::Recording& run) {
  std::vector<RecordedGroup> groups;
  for (const record::NodeInfo& node : run.header().nodes) {
    const auto group = std::ranges::find(groups, node.group, &RecordedGroup::name);
    if (group != groups.end()) ++group->size;
    else if (const world::Kind* const kind = catalog::find_kind(node.kind))
      groups.push_back({node.group, kind, 1});
  }
  return groups;
}

void add_key_metric_plots(const RecordedGroup& group, bool with_limit,
                          const std::vector<MetricInfo>& metrics, std::vector<PlotSpec>& plots) {
  for (const core::KeyMetric& key : group.kind->descriptor.key_metrics) {
    const MetricInfo* const info = key.name.empty() ? nullptr : find_metric(metrics, key.name);
    if (info == nullptr || (key.limit > 0) != with_limit) continue;
    PlotSpec spec = plot_of(PlotSpec::Kind::metric, key.name);
    if (info->nodes.size() > group.size) spec.group = group.name;
    if (group.size > kMaxNodeLines)
      spec.nodes = key.aggregation == core::KeyMetric::Aggregation::sum
                       ? PlotSpec::NodeAggregation::sum
                       : PlotSpec::NodeAggregation::max;
    plots.push_back(std::move(spec));
  }
}

// Only a connection that has a breaker samples its state.
void add_breaker_plots(const timeline::Timeline& line, std::vector<PlotSpec>& plots) {
  const record::Recording& run = line.recording();
  for (const auto& series : line.series()) {
    const record::NodeInfo *const caller = run.node(series->node), *const callee =
                                                                       run.node(series->peer);
    if (caller == nullptr || callee == nullptr) continue;
    const core::Metric* const metric = catalog::find_metric(run.name(series->name));
    if (metric == nullptr || metric->meaning != core::Metric::Meaning::breaker_state) continue;
    PlotSpec spec = plot_of(PlotSpec::Kind::metric, metric->name);
    spec.group = caller->group;
    spec.to = callee->group;
    if (std::ranges::count(plots, spec) == 0) plots.push_back(std::move(spec));
  }
}

std::vector<PlotSpec> declared_plots(const timeline::Timeline& line,
                                     const std::vector<MetricInfo>& metrics) {
  using Kind = PlotSpec::Kind;
  std::vector<PlotSpec> plots{plot_of(Kind::outcome, "success"), plot_of(Kind::outcome, "latency")};
  const std::vector<RecordedGroup> groups = groups_of(line.recording());
  // A metric with a limit tells health, so it comes before what only tells how a group works.
  for (const RecordedGroup& group : groups) add_key_metric_plots(group, true, metrics, plots);
  for (const RecordedGroup& group : groups)
    if (group.size > 1 && !group.kind->leading_role.empty())
      plots.push_back(plot_of(Kind::roles, group.name));
  for (const RecordedGroup& group : groups) add_key_metric_plots(group, false, metrics, plots);
  add_breaker_plots(line, plots);
  plots.push_back(plot_of(Kind::outcome, "backlog"));
  plots.push_back(plot_of(Kind::outcome, "backlog_age"));
  return plots;
}

// A mean over unlike groups, such as a busy cache and an idle one, is true of neither.
void add_by_group(const PlotSpec& spec, const std::vector<PlotSpec>& declared,
                  std::vector<PlotSpec>& plots) {
  const auto is_part = [&](const PlotSpec& other) {
    return other.what == spec.what && other.name == spec.name && !other.group.empty() &&
           other.to.empty();
  };
  if (spec == plot_of(PlotSpec::Kind::metric, spec.name) &&
      std::ranges::count_if(declared, is_part) > 1)
    std::ranges::copy_if(declared, std::back_inserter(plots), is_part);
  else plots.push_back(spec);
}

// Whether the plot shows the nodes as the figure of its key metric combines them.
bool agrees_with_key(const PlotSpec& spec, const core::KeyMetric& key) {
  using Aggregation = core::KeyMetric::Aggregation;
  return spec.nodes != PlotSpec::NodeAggregation::sum || key.aggregation == Aggregation::sum;
}

}  // namespace

std::vector<PlotSpec> default_plots(const timeline::Timeline& line,
                                    const std::vector<MetricInfo>& metrics, const guide::Lab& lab) {
  std::vector<PlotSpec> plots;
  const auto is_among_first = [&](const PlotSpec& spec, std::size_t count) {
    return std::ranges::any_of(std::span(plots).first(count), [&](const PlotSpec& other) {
      return other.what == spec.what && other.name == spec.name;
    });
  };
  const std::vector<PlotSpec> declared = declared_plots(line, metrics);
  for (const guide::LabStep& step : lab.steps)
    for (const guide::Direction::Item& item : step.show.plots)
      if (const PlotSpec spec = plot_spec_of(item); !is_among_first(spec, plots.size()))
        add_by_group(spec, declared, plots);
  const std::size_t of_lab = plots.size();
  const auto is_about_companion = [&](const PlotSpec& spec) {
    const world::Group* const group =
        spec.what == PlotSpec::Kind::roles ? lab.system.find(spec.name) : nullptr;
    return group != nullptr && !group->owner.empty();
  };
  for (const PlotSpec& spec : declared)
    if (!is_among_first(spec, of_lab) && !is_about_companion(spec)) plots.push_back(spec);
  return plots;
}

std::vector<PlotSpec> plots_with_samples(const timeline::Timeline& line,
                                         const std::vector<MetricInfo>& metrics,
                                         std::vector<PlotSpec> plots) {
  constexpr std::size_t kFew = 4;
  std::erase_if(plots, [&](const PlotSpec& spec) { return !has_samples(line, spec); });
  if (!plots.empty()) return plots;
  for (const MetricInfo& info : metrics) {
    PlotSpec spec = plot_of(PlotSpec::Kind::metric, info.name);
    if (info.nodes.size() > kMaxNodeLines) spec.nodes = PlotSpec::NodeAggregation::max;
    if (plots.size() < kFew && has_samples(line, spec)) plots.push_back(std::move(spec));
  }
  return plots;
}

std::string plot_title(const timeline::Timeline& line, const PlotSpec& spec,
                       const std::vector<MetricInfo>& metrics) {
  if (spec.what == PlotSpec::Kind::roles && has_leaders(line.recording(), spec.name))
    return "Who leads " + spec.name;
  std::string title = title_of(spec, metrics);
  if (const MetricInfo* const info = metric_of(spec, metrics)) {
    if (info->key != nullptr) title = info->key->title;
    if (info->declared != nullptr &&
        info->declared->meaning == core::Metric::Meaning::breaker_state)
      title = "Breaker";
  }
  if (!spec.group.empty()) title += ", " + spec.group;
  if (!spec.to.empty()) title += " to " + spec.to;
  return title;
}

std::optional<PlotFigure> plot_figure(const timeline::Timeline& line, const PlotSpec& spec,
                                      const std::vector<MetricInfo>& metrics, core::Time at) {
  if (spec.what == PlotSpec::Kind::outcome) return outcome_figure(line, spec, at);
  const MetricInfo* const info = metric_of(spec, metrics);
  if (info == nullptr) return std::nullopt;
  const bool is_state = !info->states.empty();
  if (!is_state && (info->key == nullptr || !agrees_with_key(spec, *info->key)))
    return std::nullopt;
  core::KeyMetric key = is_state ? core::KeyMetric{} : *info->key;
  const std::string series = line.recording().name(series_id(line, spec));
  key.name = series;
  const auto figure = key_figure(line, plotted_nodes(line, spec, *info), key, at);
  if (!figure) return std::nullopt;
  PlotFigure result{figure->value, outcome::Health::normal};
  if (figure->is_alarming) result.health = outcome::Health::degraded;
  if (is_state && figure->value == info->states.back()) result.health = outcome::Health::failing;
  return result;
}

std::optional<double> recent_value(const timeline::Timeline& line, const PlotSpec& spec,
                                   const std::vector<MetricInfo>& metrics, const PlotLine& curve,
                                   core::Time at, ColumnCache& columns) {
  if (spec.what == PlotSpec::Kind::outcome) return recent_outcome_value(line, spec, curve.name, at);
  const MetricInfo* const info = metric_of(spec, metrics);
  const outcome::Outcome& recent = line.recent_outcome(at);
  if (info == nullptr || recent.all.offered() == 0) return std::nullopt;
  const record::NameId name = series_id(line, spec);
  if (curve.part > 0)
    return columns.percentile(line, name, curve.node, curve.part, recent.from, recent.until);
  if (info->kind != core::Metric::Kind::counter || spec.total) return std::nullopt;
  if (curve.node != core::kNobody) return recent_rate(line, curve.node, name, at);
  double total = 0;
  for (const core::NodeId node : plotted_nodes(line, spec, *info)) {
    const double rate = recent_rate(line, node, name, at);
    total = spec.nodes == PlotSpec::NodeAggregation::max ? std::max(total, rate) : total + rate;
  }
  return total;
}

std::optional<PlotFigure> leader_figure(const LeaderHistory& leaders, core::Time from,
                                        core::Time at) {
  using Tenure = LeaderHistory::Tenure;
  const auto has_leader = [](const Tenure& tenure) { return tenure.leader != core::kNobody; };
  std::uint64_t elections = 0;
  bool has_begun = false;
  for (const LeaderHistory::Shard& shard : leaders.shards()) {
    const auto end = std::ranges::upper_bound(shard.tenures, at, {}, &Tenure::since);
    // The election with which a shard begins is no news.
    const auto first = std::find_if(shard.tenures.begin(), end, has_leader);
    if (first == end) continue;
    has_begun = true;
    if (!has_leader(*(end - 1))) return PlotFigure{"no leader", outcome::Health::failing};
    const auto begin = std::ranges::upper_bound(first + 1, end, from, {}, &Tenure::since);
    elections += static_cast<std::uint64_t>(std::count_if(begin, end, has_leader));
  }
  if (!has_begun) return std::nullopt;
  return PlotFigure{elections == 0 ? "stable" : strings::format_integer(elections, "election"),
                    outcome::Health::normal};
}

bool is_strip(const PlotSpec& spec, const std::vector<MetricInfo>& metrics) {
  const MetricInfo* const info = metric_of(spec, metrics);
  return spec.what == PlotSpec::Kind::roles || (info != nullptr && !info->states.empty());
}

std::vector<RoleRow> strip_rows(const timeline::Timeline& line, const PlotSpec& spec,
                                const std::vector<MetricInfo>& metrics, const TimeAxis& time,
                                core::Time until, std::size_t max_rows, LeaderHistory& leaders) {
  if (const MetricInfo* const info = metric_of(spec, metrics)) {
    auto rows = state_gauge_rows(line, spec, *info, time, until);
    if (rows.empty() || (rows.size() <= max_rows && max_rows > 1 && spec.to.empty())) return rows;
    return {worst_state_row(line, rows)};
  }
  leaders.catch_up(line, spec.name);
  const auto nodes = static_cast<std::size_t>(
      std::ranges::count(line.recording().header().nodes, spec.name, &record::NodeInfo::group));
  const std::size_t shards = leaders.shards().size();
  if (shards == 0 || (shards == 1 && nodes <= max_rows))
    return role_rows(line, spec.name, time, until);
  auto rows = leader_rows(line, leaders, time, until);
  if (shards == 1) {
    rows[0].name.clear();
    rows[0].shard = spec.name;
  }
  return rows;
}

}  // namespace charts
