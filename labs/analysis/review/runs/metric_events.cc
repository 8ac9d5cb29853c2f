#include "labs/analysis/review/runs/metric_events.h"

namespace review {

MetricEvents::MetricEvents(const world::System& system, bool (*is_wanted)(const core::Metric&),
                           core::Duration resolution)
    : resolution_(resolution) {
  for (const core::Metric* metric : system.metrics())
    if (is_wanted(*metric)) names_.insert(metric->name);
}

void MetricEvents::on_name(record::NameId id, std::string_view name) {
  if (id >= parts_.size()) parts_.resize(id + 1);
  const std::size_t split = name.rfind(core::kInside);
  if (names_.contains(name)) parts_[id] = "";
  else if (split != name.npos && names_.contains(name.substr(split + core::kInside.size())))
    parts_[id] = name.substr(0, split);
}

void MetricEvents::on_event(const record::Event& event, core::BytesView) {
  if (event.kind != record::EventKind::metric || !parts_[event.type]) return;
  if (!events_.empty() && events_.back().node == event.node &&
      event.at - events_.back().at < resolution_)
    events_.back().value = event.value;
  else events_.push_back(event);
}

std::map<core::NodeId, double> MetricEvents::values_at(core::Time at) const {
  std::map<core::NodeId, double> values;
  for (const record::Event& event : events_)
    if (event.at <= at) values[event.node] = event.value;
  return values;
}

std::optional<core::Time> MetricEvents::first_after(core::Time at,
                                                    const std::function<bool(core::NodeId)>& counts,
                                                    std::string_view part) const {
  for (auto event = std::ranges::upper_bound(events_, at, {}, &record::Event::at);
       event != events_.end(); ++event)
    if (parts_[event->type] == part && counts(event->node)) return event->at;
  return std::nullopt;
}

MetricEvents::Extremes MetricEvents::extremes(core::NodeId node, core::Time from,
                                              core::Time until) const {
  Extremes most;
  core::Time since = until;
  for (const record::Event& event : events_) {
    if (event.node != node || event.at < from || event.at > until) continue;
    most = {std::max(most.length, event.value), std::max(most.busy, event.at - since)};
    since = event.value > 0 ? std::min(since, event.at) : until;
  }
  return most;
}

}  // namespace review
