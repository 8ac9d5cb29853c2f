#include "labs/analysis/review/runs/metric_events.h"

namespace review {

MetricEvents::MetricEvents(const world::System& system, bool (*is_wanted)(const core::Metric&)) {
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
  if (event.kind == record::EventKind::metric && parts_[event.type]) events_.push_back(event);
}

std::optional<core::Time> MetricEvents::first_after(core::Time at,
                                                    const std::function<bool(core::NodeId)>& counts,
                                                    std::string_view part) const {
  for (const record::Event& event : events_)
    if (event.at > at && parts_[event.type] == part && counts(event.node)) return event.at;
  return std::nullopt;
}

}  // namespace review
