#include "labs/analysis/review/runs/detections.h"

#include <algorithm>

#include "labs/analysis/review/handbook.h"

namespace review {

void Detections::on_name(record::NameId id, std::string_view name) {
  if (id >= is_detection_.size()) is_detection_.resize(id + 1);
  is_detection_[id] = std::ranges::count(handbook().metrics.detection, name) > 0;
}

void Detections::on_event(const record::Event& event, core::BytesView) {
  if (event.kind == record::EventKind::metric && is_detection_[event.type])
    detections_.push_back({.at = event.at, .node = event.node});
}

std::optional<core::Time> Detections::first_after(core::Time at,
                                                  const std::vector<core::NodeId>& except) const {
  for (const Detection& detection : detections_)
    if (detection.at > at && std::ranges::count(except, detection.node) == 0) return detection.at;
  return std::nullopt;
}

}  // namespace review
