#include "labs/analysis/review/runs/store_gauges.h"

#include "labs/engine/world/groups/groups.h"

namespace review {

StoreGauges::StoreGauges(const world::System& system) {
  std::set<std::string_view> harmful;
  for (const core::Metric* metric : system.metrics())
    if (metric->kind == core::Metric::Kind::gauge && metric->better == core::BetterDirection::lower)
      harmful.insert(metric->name);
  for (const world::Group& group : system.groups)
    for (const core::KeyMetric& metric : group.kind->descriptor.key_metrics)
      if (holds_data(group) && metric.limit > 0 && harmful.contains(metric.name))
        for (const core::NodeId node : nodes_of(system, group.name))
          watched_.push_back({group.name, metric, node});
}

void StoreGauges::on_name(record::NameId id, std::string_view name) {
  for (std::size_t i = 0; i < watched_.size(); ++i)
    if (watched_[i].metric.name == name) indexes_[{id, watched_[i].node}] = i;
}

void StoreGauges::on_event(const record::Event& event, core::BytesView) {
  if (event.kind != record::EventKind::metric) return;
  const auto index = indexes_.find({event.type, event.node});
  if (index == indexes_.end()) return;
  double& highest =
      watched_[index->second].highest[(event.at - core::kStart) / std::chrono::seconds(1)];
  highest = std::max(highest, event.value);
}

std::optional<StoreGauges::Gauge> StoreGauges::find_rising() const {
  for (const auto& [group, metric, node, highest] : watched_) {
    std::vector<double> values;
    for (const auto& [second, value] : highest) values.push_back(value);
    const std::size_t count = values.size();
    if (count >= 4 && values.back() >= metric.limit && values[count / 4] > 0 &&
        values[count / 2] > 1.25 * values[count / 4] && values[count * 3 / 4] > values[count / 2] &&
        values.back() > 1.25 * values[count / 2])
      return Gauge{group, std::string(metric.title)};
  }
  return std::nullopt;
}

}  // namespace review
