// When nodes have reported certain metrics, such as those that show that a failure was noticed.
#pragma once
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "labs/engine/record/event.h"
#include "labs/engine/world/system.h"

namespace review {

class MetricEvents : public record::Listener {
 public:
  // Of a node's samples that follow each other within `resolution`, it keeps the last value.
  MetricEvents(const world::System& system, bool (*is_wanted)(const core::Metric&),
               core::Duration resolution = {});
  bool has_metrics() const { return !names_.empty(); }

  void on_name(record::NameId id, std::string_view name) override;
  void on_event(const record::Event& event, core::BytesView body) override;

  // `part`: of the node, if it matters.
  std::optional<core::Time> first_after(core::Time at,
                                        const std::function<bool(core::NodeId)>& counts,
                                        std::string_view part = {}) const;
  std::map<core::NodeId, double> values_at(core::Time at) const;
  // Of a queue's length at that node: the most that it has held, and the longest that it was not empty.
  struct Extremes {
    double length = 0;
    core::Duration busy{};
  };
  Extremes extremes(core::NodeId node, core::Time from, core::Time until) const;

 private:
  core::Duration resolution_;
  std::set<std::string_view> names_;
  std::vector<std::optional<std::string>> parts_;  // By name. Nullopt: it is not wanted.
  std::vector<record::Event> events_;
};

}  // namespace review
