#include "labs/analysis/review/causes/bystanders.h"

#include "labs/analysis/review/runs/call_graph.h"

namespace review {
namespace {

std::set<std::string> groups_behind(const world::System& system, const Starts& starts) {
  std::set<std::string> groups;
  for (const auto& [group, handler] : handlers_behind(system, starts)) groups.insert(group);
  return groups;
}

}  // namespace

std::optional<LoadResult> without_bystander(const LoadResult& load, const std::string& endpoint,
                                            const std::string& users) {
  const Starts of_users = [&](const world::Group& group, const CallGraph::Visit& visit) {
    return visit.is_from_users && (users.empty() || group.name == users);
  };
  const Starts of_anyone = [](const world::Group&, const CallGraph::Visit&) { return true; };
  const std::set<std::string> way =
      groups_behind(load.system, endpoint.empty() ? of_users : requests_to(endpoint, users));
  // A group that no handler calls, such as a sidecar or a relay, may matter to any request.
  if (way.contains(load.busiest.group) ||
      !groups_behind(load.system, of_anyone).contains(load.busiest.group))
    return std::nullopt;
  Busiest own;
  for (const std::string& group : way)
    if (const Busiest busiest = busiest_in(load.outcome, group);
        !is_users(*load.system.find(group)) && busiest.utilization >= own.utilization)
      own = busiest;
  // Its workers may all be waiting for the busiest group, on behalf of other requests.
  if (own.group.empty() || own.utilization >= kNearlyFull) return std::nullopt;
  LoadResult narrowed = load;
  narrowed.busiest = own;
  narrowed.busiest_in_outage = {};
  std::tie(narrowed.point.busiest, narrowed.point.utilization) =
      std::tie(own.group, own.utilization);
  return narrowed;
}

}  // namespace review
