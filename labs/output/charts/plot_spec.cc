#include "labs/output/charts/plot_spec.h"

#include <algorithm>
#include <charconv>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/regions/traffic_meter.h"
#include "labs/output/charts/dashboard/outcome_plots.h"
#include "labs/text/strings.h"

namespace charts {
namespace {

using MetricKind = core::Metric::Kind;

constexpr std::array<std::string_view, 3> kPlotKinds{"metric", "roles", "outcome"};

bool includes_node(const PlotSpec& spec, const record::NodeInfo& node) {
  return (spec.nodes != PlotSpec::NodeAggregation::one || node.name == spec.node) &&
         (spec.group.empty() || node.group == spec.group);
}

// Names come from lab files, and words end at a space.
std::string escaped(std::string_view word) {
  std::string out;
  for (const char c : word) {
    if (c == ' ') out += "%20";
    else if (c == '%') out += "%25";
    else if (c == '\n' || c == '\r' || c == '\t') out += "%09";
    else out += c;
  }
  return out;
}

std::string unescaped(std::string_view word) {
  std::string out;
  for (std::size_t i = 0; i < word.size(); ++i) {
    const std::string_view code = word.substr(i, 3);
    const char c = code == "%20" ? ' ' : code == "%25" ? '%' : code == "%09" ? '\t' : '\0';
    out += c != '\0' ? c : word[i];
    if (c != '\0') i += 2;
  }
  return out;
}

bool parse_plot_option(std::string_view word, PlotSpec& spec) {
  if (word == "log") return spec.log = true;
  if (word == "total") return spec.total = true;
  if (word == "samples") return spec.samples = true;
  if (word == "groups") return spec.by_group = true;
  if (word.starts_with("group=") || word.starts_with("to=")) {
    std::string& group = word.starts_with("to=") ? spec.to : spec.group;
    group = unescaped(word.substr(word.find('=') + 1));
    return !group.empty();
  }
  if (word == "nodes=sum") {
    spec.nodes = PlotSpec::NodeAggregation::sum;
    return true;
  }
  if (word == "nodes=max") {
    spec.nodes = PlotSpec::NodeAggregation::max;
    return true;
  }
  if (word.starts_with("node=") && word.size() > 5) {
    spec.nodes = PlotSpec::NodeAggregation::one;
    spec.node = unescaped(word.substr(5));
    return true;
  }
  if (word.starts_with("tall=")) {
    const auto number = std::from_chars(word.data() + 5, word.data() + word.size(), spec.tall);
    return number.ec == std::errc{} && number.ptr == word.data() + word.size() && spec.tall >= 1 &&
           spec.tall <= 4;
  }
  return false;
}

}  // namespace

std::string text_of(const PlotSpec& spec) {
  std::string out =
      std::string(kPlotKinds[static_cast<std::size_t>(spec.what)]) + " " + escaped(spec.name);
  if (!spec.group.empty()) out += " group=" + escaped(spec.group);
  if (!spec.to.empty()) out += " to=" + escaped(spec.to);
  if (spec.by_group) out += " groups";
  if (spec.nodes == PlotSpec::NodeAggregation::sum) out += " nodes=sum";
  if (spec.nodes == PlotSpec::NodeAggregation::max) out += " nodes=max";
  if (spec.nodes == PlotSpec::NodeAggregation::one) out += " node=" + escaped(spec.node);
  if (spec.log) out += " log";
  if (spec.total) out += " total";
  if (spec.samples) out += " samples";
  if (spec.tall != 1) out += " tall=" + std::to_string(spec.tall);
  return out;
}

std::optional<PlotSpec> parse_plot_spec(std::string_view text) {
  const auto tokens = strings::split_nonempty(text, ' ');
  if (tokens.size() < 2) return std::nullopt;
  const auto kind = std::ranges::find(kPlotKinds, tokens[0]);
  if (kind == kPlotKinds.end()) return std::nullopt;
  PlotSpec spec;
  spec.what = static_cast<PlotSpec::Kind>(kind - kPlotKinds.begin());
  spec.name = unescaped(tokens[1]);
  if (spec.what == PlotSpec::Kind::outcome && !guide::is_outcome_plot(spec.name))
    return std::nullopt;
  for (std::size_t i = 2; i < tokens.size(); ++i)
    if (!parse_plot_option(tokens[i], spec)) return std::nullopt;
  return spec;
}

std::vector<MetricInfo> metrics_of(const timeline::Timeline& line) {
  std::vector<MetricInfo> metrics;
  const auto entry = [&](std::string_view name) -> MetricInfo& {
    for (auto& info : metrics)
      if (info.name == name) return info;
    return metrics.emplace_back(MetricInfo{std::string(name), MetricKind::gauge, {}, {}, {}});
  };
  const record::Recording& run = line.recording();
  const auto declare = [&](std::span<const core::Metric* const> declared, core::NodeId node) {
    for (const core::Metric* metric : declared) {
      MetricInfo& info = entry(metric->name);
      info.declared = metric;
      info.kind = metric->kind;
      info.unit = metric->unit;
      info.help = metric->help;
      if (info.nodes.empty() && !metric->states.empty())
        info.states = strings::split<std::string>(metric->states, '|');
      if (std::ranges::count(info.nodes, node) == 0) info.nodes.push_back(node);
    }
  };
  std::vector<core::NodeId> callers;
  std::vector<const world::Kind*> libraries;  // They run inside the callers.
  for (const auto& node : run.header().nodes) {
    const world::Kind* const kind = catalog::find_kind(node.kind);
    if (kind == nullptr) continue;
    declare(kind->metrics, node.id);
    for (const core::KeyMetric& key : kind->descriptor.key_metrics)
      if (!key.name.empty()) entry(key.name).key = &key;
    if (kind->calls_interfaces()) callers.push_back(node.id);
    if (kind->library != nullptr && std::ranges::count(libraries, kind->library) == 0)
      libraries.push_back(kind->library);
  }
  for (const world::Kind* const library : libraries)
    for (const core::NodeId caller : callers) declare(library->metrics, caller);
  for (const auto& node : run.header().nodes)
    if (node.location.region != core::Region::none) declare(world::kNetworkMetrics, node.id);
  // A metric that no kind declares is shown as a gauge.
  for (const auto& series : line.series()) {
    const std::string name = run.name(series->name);
    if (core::is_part_name(name)) continue;  // The node's own metric has the total.
    if (const core::Metric* const known = catalog::find_metric(name);
        known != nullptr && entry(name).help.empty())
      declare({&known, 1}, series->node);  // Such as the attacker's.
    MetricInfo& info = entry(name);
    if (!std::ranges::contains(info.nodes, series->node)) info.nodes.push_back(series->node);
  }
  return metrics;
}

const MetricInfo* find_metric(const std::vector<MetricInfo>& metrics, std::string_view name) {
  for (const auto& info : metrics)
    if (info.name == name) return &info;
  return nullptr;
}

record::NameId name_id(const record::Recording& recording, std::string_view name) {
  for (std::size_t id = 1; id < recording.names(); ++id)
    if (recording.name(static_cast<record::NameId>(id)) == name)
      return static_cast<record::NameId>(id);
  return 0;
}

const MetricInfo* metric_of(const PlotSpec& spec, const std::vector<MetricInfo>& metrics) {
  return spec.what == PlotSpec::Kind::metric ? find_metric(metrics, spec.name) : nullptr;
}

std::vector<core::NodeId> plotted_nodes(const timeline::Timeline& line, const PlotSpec& spec,
                                        const MetricInfo& info) {
  std::vector<core::NodeId> nodes = info.nodes;
  std::erase_if(nodes, [&](core::NodeId id) {
    const record::NodeInfo* const node = line.recording().node(id);
    return node == nullptr || !includes_node(spec, *node);
  });
  return nodes;
}

record::NameId series_id(const timeline::Timeline& line, const PlotSpec& spec) {
  if (spec.to.empty()) return line.metric_id(spec.name);
  const record::Recording& run = line.recording();
  for (const auto& series : line.series()) {
    if (series->peer == core::kNobody) continue;
    const record::NodeInfo *const caller = run.node(series->node), *const callee =
                                                                       run.node(series->peer);
    if (caller == nullptr || callee == nullptr) continue;
    if (callee->group != spec.to || !includes_node(spec, *caller)) continue;
    const core::Metric* const metric = catalog::find_metric(run.name(series->name));
    if (metric != nullptr && metric->name == spec.name) return series->name;
  }
  return 0;
}

bool has_samples(const timeline::Timeline& line, const PlotSpec& spec) {
  if (line.end() <= core::kStart) return false;
  if (spec.what == PlotSpec::Kind::roles) return true;
  if (spec.what == PlotSpec::Kind::outcome) return has_outcome(line, spec);
  const record::NameId name = series_id(line, spec);
  return std::ranges::any_of(line.recording().header().nodes, [&](const record::NodeInfo& node) {
    return includes_node(spec, node) && line.find(node.id, name) != nullptr;
  });
}

PlotSpec plot_spec_of(const guide::Direction::Item& plot) {
  const std::string_view first = std::string_view(plot.what).substr(0, plot.what.find(' '));
  std::string prefix = "metric ";
  if (first == "roles") prefix = "";
  if (guide::is_outcome_plot(first)) prefix = "outcome ";
  return parse_plot_spec(prefix + plot.what).value_or(PlotSpec{});
}

std::string title_of(const PlotSpec& spec, const std::vector<MetricInfo>& metrics) {
  if (spec.what == PlotSpec::Kind::roles) return "Roles of " + spec.name;
  if (spec.what == PlotSpec::Kind::outcome) return outcome_title(spec);
  std::string text = spec.name;
  const auto cut = [&](std::string_view end) {
    if (text.size() > end.size() + 2 && text.ends_with(end)) text.resize(text.size() - end.size());
  };
  cut("_total");
  if (const MetricInfo* const info = find_metric(metrics, spec.name);
      info != nullptr && !info->unit.empty()) {
    // Keep a word such as `operations` that is both the subject and the unit.
    const std::size_t first = text.find('_');
    if (first != std::string::npos && text.find('_', first + 1) != std::string::npos)
      cut("_" + info->unit);
    else if (info->unit == "ms" || info->unit == "bytes" || info->unit == "percent")
      cut("_" + info->unit);
  }
  // The first word is the mechanism's shared prefix. Drop it if the rest still identifies one
  // metric.
  const std::size_t first = spec.name.find('_');
  if (first != std::string::npos && first + 1 < text.size()) {
    const auto shares = [&](const MetricInfo& m) {
      return m.name != spec.name && m.name.starts_with(spec.name.substr(0, first + 1));
    };
    const auto ends_alike = [&](const MetricInfo& m) {
      return m.name != spec.name && m.name.ends_with(spec.name.substr(first));
    };
    if (std::any_of(metrics.begin(), metrics.end(), shares) &&
        std::none_of(metrics.begin(), metrics.end(), ends_alike))
      text.erase(0, first + 1);
  }
  std::replace(text.begin(), text.end(), '_', ' ');
  if (!text.empty() && text[0] >= 'a' && text[0] <= 'z')
    text[0] = static_cast<char>(text[0] - 'a' + 'A');
  return text;
}

}  // namespace charts
