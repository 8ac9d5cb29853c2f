#include "labs/analysis/review/blind_spots/untried_cases.h"

#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/runs/periods.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

// `k1*` and `k1` are the same for the first few keys, and differ for later ones.
std::optional<BlindSpot> nested_conditions(const world::System& system) {
  std::map<std::string, std::string> groups;  // By condition.
  for (const auto& [id, action] : varying_actions(system))
    if (!action.is_work()) groups[action.when] = groups[action.unless] = id.group;
  for (const auto& [wide, group] : groups)
    for (const auto& [narrow, other] : groups)
      if (wide != narrow && wide.ends_with('*') &&
          narrow.starts_with(wide.substr(0, wide.size() - 1)))
        return BlindSpot{group,
                         "those runs may have no request that matches " + wording::group(wide) +
                             " and not " + wording::group(narrow),
                         "Use conditions that are equal, or that exclude each other."};
  return std::nullopt;
}

}  // namespace

std::optional<BlindSpot> one_sided_branch(const world::System& system, const ActionCounts& counts) {
  if (const auto spot = nested_conditions(system)) return spot;
  for (const auto& [id, action] : varying_actions(system)) {
    const ActionCount count = counts.of(id);
    if (!action.is_conditional() || action.is_work() || count.reached == 0) continue;
    if (count.begun == 0 || count.begun == count.reached)
      return BlindSpot{
          id.group,
          std::string("those runs never ") + (count.begun == 0 ? "reach " : "skip ") +
              describe_action(id, action),
          "Try it with a condition that changes within a hundred requests to the first few keys."};
  }
  return std::nullopt;
}

std::optional<BlindSpot> untraced_handler(const world::System& system, const ActionCounts& counts) {
  HandlerNames traced;
  for (const CallGraph::Visit& visit : trace_calls(system, Traffic::with_undos).visits)
    traced.emplace(system.groups[visit.group].name, visit.request);
  for (const ActionId& id : counts.reached())
    if (!traced.contains({id.group, id.handler}))
      return BlindSpot{id.group,
                       wording::group(id.group + ".on." + id.handler) +
                           " runs, and the review cannot tell which requests lead there",
                       "Call it from a handler, or through a route without conditions."};
  return std::nullopt;
}

std::optional<BlindSpot> untried_timeout(const world::System& system) {
  for (const OwnSetting& own : own_settings(system)) {
    const bool is_of_store = own.callee == nullptr && own.group->kind->has_local_store &&
                             own.group->shard_size() > 1 &&
                             own.declared->late_effect == core::LateEffect::none &&
                             own.name != own.group->kind->descriptor.data.history;
    if ((own.is_of_protocol() || is_of_store) && own.time() > kLongestPatience)
      return BlindSpot{own.group->name, "no fault has outlasted " + wording::group(own.full_name()),
                       "Try it with at most " + wording::time(kLongestPatience) + "."};
  }
  return std::nullopt;
}

}  // namespace review
