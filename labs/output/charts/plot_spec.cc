#include "labs/output/charts/plot_spec.h"

#include <algorithm>
#include <charconv>
#include <set>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/regions/traffic_meter.h"
#include "labs/text/strings.h"

namespace charts {
namespace {

using MetricKind = core::Metric::Kind;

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
      (spec.what == PlotSpec::Kind::roles ? "roles " : "metric ") + escaped(spec.name);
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
  if (tokens.size() < 2 || (tokens[0] != "metric" && tokens[0] != "roles")) return std::nullopt;
  PlotSpec spec;
  spec.what = tokens[0] == "roles" ? PlotSpec::Kind::roles : PlotSpec::Kind::metric;
  spec.name = unescaped(tokens[1]);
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
    if (std::find(info.nodes.begin(), info.nodes.end(), series->node) == info.nodes.end())
      info.nodes.push_back(series->node);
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

bool has_samples(const timeline::Timeline& line, const PlotSpec& spec) {
  if (line.end() <= core::kStart) return false;
  if (spec.what == PlotSpec::Kind::roles) return true;
  const record::NameId name = name_id(line.recording(), spec.name);
  return std::ranges::any_of(line.recording().header().nodes, [&](const record::NodeInfo& node) {
    return (spec.nodes != PlotSpec::NodeAggregation::one || node.name == spec.node) &&
           line.find(node.id, name) != nullptr;
  });
}

PlotSpec plot_spec_of(const guide::Direction::Item& plot) {
  const bool is_roles = plot.what.starts_with("roles ");
  return parse_plot_spec(is_roles ? plot.what : "metric " + plot.what).value_or(PlotSpec{});
}

std::string title_of(const PlotSpec& spec, const std::vector<MetricInfo>& metrics) {
  if (spec.what == PlotSpec::Kind::roles) return "Roles of " + spec.name;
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

namespace {

// How informative a metric is: how often it changes, and whether nodes differ.
struct MetricScore {
  std::size_t changes = 0;  // Among a few samples.
  bool up_and_down = false, nodes_differ = false;
};

MetricScore score_metric(const timeline::Timeline& line, const MetricInfo& info,
                         record::NameId name) {
  constexpr std::size_t kLooks = 48;
  MetricScore worth;
  double first_last = 0;
  bool any = false;
  for (const core::NodeId node : info.nodes) {
    const timeline::Series* const series = line.find(node, name);
    if (series == nullptr || series->samples.size() == 0) continue;
    const timeline::MinMaxPyramid& samples = series->samples;
    double before = samples.value(0);
    bool rose = false, fell = false;
    for (std::size_t i = 1; i <= kLooks; ++i) {
      const double now = samples.value((samples.size() - 1) * i / kLooks);
      rose = rose || now > before;
      fell = fell || now < before;
      worth.changes += now != before ? 1 : 0;
      before = now;
    }
    worth.up_and_down = worth.up_and_down || (rose && fell);
    if (any && before != first_last) worth.nodes_differ = true;
    first_last = before;
    any = true;
  }
  return worth;
}

bool has_role_changes(const timeline::Timeline& line, const std::string& group) {
  for (const auto& node : line.recording().header().nodes) {
    if (node.group != group) continue;
    std::set<record::NameId> roles;
    const auto& spells = line.state_intervals(node.id);
    for (std::size_t i = 0; i < std::min<std::size_t>(spells.size(), 64); ++i)
      if (spells[i].role != 0) roles.insert(spells[i].role);
    if (roles.size() > 1) return true;
  }
  return false;
}

struct PlotCandidate {
  const MetricInfo* info = nullptr;
  int rank = 0;
};

}  // namespace

// In order: metrics that the lab mentions, the most informative gauge of each unit, timings, roles,
// and throughput.
std::vector<PlotSpec> default_plots(const timeline::Timeline& line,
                                    const std::vector<MetricInfo>& metrics,
                                    const std::vector<std::string>& requested) {
  constexpr std::size_t kMaxTold = 4;
  std::vector<PlotCandidate> gauges, timings, counters;
  for (const auto& info : metrics) {
    const record::NameId name = name_id(line.recording(), info.name);
    const MetricScore worth = name == 0 ? MetricScore{} : score_metric(line, info, name);
    if (worth.changes == 0) continue;
    const int rank = (worth.up_and_down ? 4 : 0) + (worth.nodes_differ ? 2 : 0);
    if (info.kind == MetricKind::gauge) gauges.push_back({&info, rank});
    if (info.kind == MetricKind::timing) timings.push_back({&info, 0});
    if (info.kind == MetricKind::counter) counters.push_back({&info, info.unit.empty() ? 0 : 1});
  }
  const auto by_rank = [](const PlotCandidate& a, const PlotCandidate& b) {
    return a.rank > b.rank;
  };
  std::stable_sort(counters.begin(), counters.end(), by_rank);
  std::vector<PlotSpec> plots;
  const auto add = [&](const PlotCandidate& c) {
    if (std::any_of(plots.begin(), plots.end(),
                    [&](const PlotSpec& had) { return had.name == c.info->name; }))
      return;
    PlotSpec spec;
    spec.name = c.info->name;
    // More lines than this cannot be told apart.
    if (c.info->nodes.size() > 7)
      spec.nodes = c.info->kind == MetricKind::counter ? PlotSpec::NodeAggregation::sum
                                                       : PlotSpec::NodeAggregation::max;
    plots.push_back(spec);
  };
  for (const auto& name : requested)
    if (const MetricInfo* const info = find_metric(metrics, name);
        info != nullptr && plots.size() < kMaxTold)
      add({info, 0});
  const std::size_t first = plots.size();
  // A strip does not displace another gauge.
  for (const auto& gauge : gauges)
    if (!gauge.info->states.empty()) add(gauge);
  std::erase_if(gauges, [](const PlotCandidate& c) { return !c.info->states.empty(); });
  std::set<std::string> units;
  for (const auto& gauge : gauges) {
    if (!units.insert(gauge.info->unit).second || plots.size() >= first + 3) continue;
    const auto best = std::max_element(gauges.begin(), gauges.end(),
                                       [&](const PlotCandidate& a, const PlotCandidate& b) {
                                         const bool mine = a.info->unit == gauge.info->unit,
                                                    yours = b.info->unit == gauge.info->unit;
                                         return mine != yours ? yours : a.rank < b.rank;
                                       });
    add(*best);
  }
  for (std::size_t i = 0; i < std::min<std::size_t>(2, timings.size()); ++i) add(timings[i]);
  std::set<std::string> groups;
  for (const auto& node : line.recording().header().nodes)
    if (groups.insert(node.group).second && has_role_changes(line, node.group)) {
      PlotSpec spec;
      spec.what = PlotSpec::Kind::roles;
      spec.name = node.group;
      plots.push_back(spec);
    }
  for (std::size_t i = 0; i < std::min<std::size_t>(2, counters.size()); ++i) add(counters[i]);
  return plots;
}

std::vector<std::string> mentioned_metrics(const guide::Lab& lab) {
  std::vector<std::string> names;
  const auto tell = [&](const guide::Condition::Operand& of) {
    using Term = guide::Condition::Term;
    const bool metric = of.term == Term::sum || of.term == Term::max || of.term == Term::min ||
                        of.term == Term::of_node || of.term == Term::gained ||
                        of.term == Term::p50 || of.term == Term::p99;
    if (metric && std::find(names.begin(), names.end(), of.what) == names.end())
      names.push_back(of.what);
  };
  for (const auto& step : lab.steps)
    for (const auto& condition : step.until)
      if (condition.kind == guide::Condition::Kind::compare) {
        tell(condition.left);
        tell(condition.right);
      }
  if (!names.empty()) return names;
  // In a system of one's own, what its users notice comes first.
  for (const world::Group& group : lab.system.groups)
    for (const core::Metric* metric : group.kind->metrics)
      if (group.kind->descriptor.generates_load() && names.size() < 2 &&
          (metric->unit == "percent" || metric->kind == MetricKind::timing))
        names.emplace_back(metric->name);
  return names;
}

}  // namespace charts
