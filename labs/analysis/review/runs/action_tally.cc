#include "labs/analysis/review/runs/action_tally.h"

#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"

namespace review {

std::map<ActionId, handlers::Action> varying_actions(world::System system) {
  std::map<ActionId, handlers::Action> actions;
  for (world::Group& group : system.groups) {
    std::erase_if(group.settings, [](const auto& entry) {
      return handlers::without_version(entry.first) != entry.first;
    });
    change_actions(group, [&](const handlers::Action& action, const std::string& handler,
                              std::size_t position) {
      if (action.varies()) actions.emplace(ActionId{group.name, handler, position}, action);
    });
  }
  return actions;
}

std::string describe_action(const ActionId& id, const handlers::Action& action) {
  return "the step " + wording::group(handlers::format_action(action)) + " of " +
         wording::group(id.group);
}

void ActionCounts::add(const ActionId& id, const ActionCount& more, double sign) {
  ActionCount& count = counts_[id];
  count.reached += sign * more.reached;
  count.begun += sign * more.begun;
  count.fell_back += sign * more.fell_back;
  count.stopped += sign * more.stopped;
}

std::vector<ActionId> ActionCounts::reached() const {
  std::vector<ActionId> ids;
  for (const auto& [id, count] : counts_)
    if (count.reached > 0) ids.push_back(id);
  return ids;
}

double ActionCounts::reach_of(const ActionId& id) const {
  ActionId earlier{id.group, id.handler, 1};
  const double runs = of(earlier).reached;
  double stopped = 0;
  for (; earlier.position < id.position; ++earlier.position) stopped += of(earlier).stopped;
  return runs > 0 ? std::max(0.0, 1 - stopped / runs) : 1;
}

bool ActionCounts::is_never_passed(const ActionId& id) const {
  for (auto later = counts_.upper_bound(id); later != counts_.end(); ++later)
    if (const auto& [other, count] = *later;
        other.group == id.group && other.handler == id.handler && count.reached + count.stopped > 0)
      return false;
  return of({id.group, id.handler, 1}).reached > 0;
}

void ActionCounts::add(const ActionCounts& more) {
  for (const auto& [id, count] : more.counts_) add(id, count);
}

ActionCounts ActionCounts::since(const ActionCounts& earlier) const {
  ActionCounts difference = *this;
  for (const auto& [id, count] : earlier.counts_) difference.add(id, count, -1);
  return difference;
}

std::string failing_action(const world::System& system, const ActionCounts& counts, double share) {
  for (const auto& [id, action] : varying_actions(system))
    if (const ActionCount count = counts.of(id);
        count.begun > 0 && count.fell_back >= share * count.begun)
      return describe_action(id, action);
  return "";
}

std::optional<world::EffectCheck::Finding> ActionTally::after(const Step& step) {
  using Type = core::ActionFact::Type;
  for (const core::ActionFact& fact : step.effects.actions) {
    const auto add = [&](const ActionCount& count) {
      counts_.add({step.group.name, fact.handler, fact.action}, count);
    };
    if (fact.type == Type::reached) add({.reached = 1, .begun = static_cast<double>(fact.count)});
    if (fact.type == Type::fell_back) add({.fell_back = 1});
    if (fact.type == Type::stopped) add({.stopped = 1});
  }
  return std::nullopt;
}

}  // namespace review
