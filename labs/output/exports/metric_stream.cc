#include "labs/output/exports/metric_stream.h"

#include <algorithm>
#include <tuple>

#include "labs/engine/catalog/kinds.h"

namespace exports {
namespace {

// A copy appears with the first sample of its source, but a rate is there even while it is 0.
bool has_derived_metric(const record::NodeInfo& node, const DerivedMetric& metric) {
  if (!metric.kind.empty()) return metric.kind == node.kind;
  if (!metric.is_periodic()) return true;
  const world::Kind* const kind = catalog::find_kind(node.kind);
  return kind != nullptr &&
         std::ranges::count(kind->metrics, metric.from[0], &core::Metric::name) > 0;
}

MetricFamily derived_family(const DerivedMetric& metric) {
  MetricFamily family = metric_family(metric.from[0], catalog::find_metric(metric.from[0]));
  if (family.kind != core::Metric::Kind::timing)
    family = {.name = "", .unit = "", .help = family.help};
  family.name = metric.name;
  if (!metric.help.empty()) family.help = metric.help;
  return family;
}

}  // namespace

bool MetricStream::SeriesOrder::operator()(const Series* a, const Series* b) const {
  return std::tie(a->family.name, a->node, a->labels) <
         std::tie(b->family.name, b->node, b->labels);
}

MetricStream::MetricStream(const std::vector<record::NodeInfo>& nodes, NameLookup name_of,
                           Sink sink)
    : name_of_(std::move(name_of)), sink_(std::move(sink)) {
  for (const record::NodeInfo& info : nodes) {
    Node& node = nodes_.emplace(info.id, Node{.info = info}).first->second;
    for (const DerivedMetric& metric : derived_metrics())
      if (has_derived_metric(info, metric))
        node.derived.push_back({.metric = &metric,
                                .series = {.family = derived_family(metric),
                                           .node = info.id,
                                           .labels = MetricsWriter::format_labels(info)}});
  }
}

void MetricStream::on_event(const record::Event& event) {
  if (!second_began_) second_began_ = event.at;
  if (event.at - *second_began_ >= std::chrono::seconds(1)) {
    for (auto& [id, node] : nodes_)
      if (node.is_up) end_second(node, event.at);
    second_began_ = event.at;
  }
  const auto found = nodes_.find(event.node);
  if (found == nodes_.end()) return;
  Node& node = found->second;
  if (event.kind == record::EventKind::metric && std::isfinite(event.value)) on_sample(node, event);
  if (event.kind == record::EventKind::crash) node.is_up = false;
  if (event.kind != record::EventKind::restart) return;
  node.is_up = true;
  node.saw_start = true;
  for (auto& [id, source] : node.sources) source.last = 0;
  for (Derived& derived : node.derived)
    derived = {.metric = derived.metric, .series = derived.series, .last_rose = event.at};
}

// A node's metric is the total of its parts, so only one of the two is exported.
MetricStream::Source& MetricStream::source_of(Node& node, record::NameId id) const {
  if (const auto found = node.sources.find(id); found != node.sources.end()) return found->second;
  const std::string name = name_of_(id);
  Source& source = node.sources.emplace(id, Source{.name = name}).first->second;
  if (node.saw_start) source.last = 0;
  const core::Metric* const declared = catalog::find_metric(name);
  // A part's sample comes just before the total, so a total that comes first has no parts.
  const auto is_of_part = [&](const auto& entry) {
    return core::is_part_name(entry.second.name) &&
           catalog::find_metric(entry.second.name) == declared;
  };
  const bool by_part = declared != nullptr && !declared->part_label.empty() &&
                       std::ranges::any_of(node.sources, is_of_part);
  if (core::is_part_name(name) != by_part) return source;
  source.series = {.family = metric_family(by_part ? std::string(declared->name) : name, declared),
                   .node = node.info.id,
                   .labels = MetricsWriter::format_labels(node.info)};
  if (by_part)
    source.series->labels.append(",").append(MetricsWriter::format_labels(
        {{declared->part_label, name.substr(0, name.rfind(core::kInside))}}));
  for (Derived& derived : node.derived)
    if (std::ranges::count(derived.metric->from, name) +
            std::ranges::count(derived.metric->against, name) >
        0)
      source.users.push_back(&derived);
  return source;
}

void MetricStream::on_sample(Node& node, const record::Event& event) {
  Source& source = source_of(node, event.type);
  if (source.series) sink_(*source.series, event.at, event.value);
  const double gained = event.value - std::exchange(source.last, event.value).value_or(event.value);
  for (Derived* const derived : source.users) {
    const DerivedMetric& metric = *derived->metric;
    if (metric.formula == Formula::copy) sink_(derived->series, event.at, event.value);
    else if (metric.formula == Formula::rest) sink_(derived->series, event.at, 100 - event.value);
    else if (metric.formula == Formula::age) derived->last_rose = event.at;
    else if (std::ranges::count(metric.from, source.name) > 0) derived->gained += gained;
    else derived->against += gained;
  }
}

void MetricStream::end_second(Node& node, core::Time at) {
  const auto seconds_since = [&](core::Time then) { return core::to_ms(at - then) / 1000; };
  for (Derived& derived : node.derived) {
    const Formula formula = derived.metric->formula;
    const double gained = std::exchange(derived.gained, 0);
    const double all = gained + std::exchange(derived.against, 0);
    if (formula == Formula::rate) sink_(derived.series, at, gained / seconds_since(*second_began_));
    if (formula == Formula::percent && all > 0) sink_(derived.series, at, 100 * gained / all);
    if (formula == Formula::age && derived.last_rose)
      sink_(derived.series, at, seconds_since(*derived.last_rose));
  }
}

}  // namespace exports
