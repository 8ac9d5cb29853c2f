#include "labs/analysis/review/trials/worst_case.h"

#include <cmath>

#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/strings.h"

namespace review {
namespace {

bool tests(const handlers::Action& action, handlers::Placeholder placeholder) {
  return (action.when + action.unless)
             .find(handlers::kPlaceholders[static_cast<std::size_t>(placeholder)]) !=
         std::string::npos;
}

// With only two keys, each is used as often in a minute as it would otherwise be in hours.
ActionCounts counts_with_aged_keys(Runner& runner, const Design& design) {
  world::System system = system_under_load(design, design.requirements.load);
  for (world::Group& users : system.groups)
    change_settings(users, {{std::string(controls_of(users).key_count), "2"}});
  Experiment experiment(runner, system);
  experiment.set_pace({.factor = std::min(1.0, 50 / design.requirements.load), .floor = 1});
  experiment.start_users();
  experiment.run_for(std::chrono::seconds(60));
  const ActionCounts young = experiment.action_counts();
  experiment.run_for(std::chrono::seconds(20));
  return experiment.action_counts().since(young);
}

// In time it passes any threshold, however many others have passed that already.
bool has_drifting_counter(const Design& design, const ActionCounts& measured) {
  const world::System system = system_under_load(design, design.requirements.load);
  return std::ranges::any_of(inflows_of(trace_data(system, measured)), [](const Inflow& inflow) {
    return inflow.write.function == core::Function::add && !inflow.write.has_new_keys() &&
           inflow.rate > 0 && inflow.lifetime == kCountless;
  });
}

using Branches = std::map<ActionId, handlers::Action>;

Branches unsettled_branches(Runner& runner, const Design& design, const ActionCounts& measured) {
  using enum handlers::Placeholder;
  constexpr double kEnough = 5;
  Branches unsettled;
  std::optional<ActionCounts> aged;
  for (const auto& [where, action] : varying_actions(design.system)) {
    const ActionCount count = measured.of(where);
    if (!action.is_conditional() || count.reached == 0 || count.frequency() == 1) continue;
    bool is_settled = count.begun >= kEnough && !tests(action, second) && !tests(action, tick) &&
                      !tests(action, id) &&
                      !(action.compares_result() && has_drifting_counter(design, measured));
    // A value may be a result that was passed on.
    if (is_settled && (action.compares_result() || tests(action, result) || tests(action, value))) {
      if (!aged) aged = counts_with_aged_keys(runner, design);
      const double expected = count.frequency() * aged->of(where).reached;
      is_settled = aged->of(where).begun <= 1.1 * expected + 3 * std::sqrt(expected);
    }
    if (!is_settled) unsettled.emplace(where, action);
  }
  return unsettled;
}

// Both return the gap, which is empty if they have changed nothing.
std::string take_branches(const Branches& branches, world::System& system) {
  for (world::Group& group : system.groups)
    change_actions(group,
                   [&](handlers::Action& action, const std::string& handler, std::size_t position) {
                     if (!branches.contains({group.name, handler, position})) return;
                     action.above = action.up_to = std::nullopt;
                     action.when = action.unless = "";
                   });
  std::vector<std::string> steps;
  for (const auto& [id, action] : branches) steps.push_back(describe_action(id, action));
  if (steps.empty()) return "";
  return "But short runs seldom or never reach " + strings::join_list(steps) +
         ". If that always runs, this is no longer met. Remove the condition to see why, or give "
         "the case an endpoint of its own.";
}

std::string hasten_deferred_work(world::System& system) {
  std::vector<std::string> names;
  for (const OwnSetting& setting : own_settings(system, core::LateEffect::deferral)) {
    if (setting.time() <= std::max<core::Duration>(setting.default_time(), std::chrono::seconds(1)))
      continue;
    change_settings(system.groups[setting.group - system.groups.data()],
                    {{setting.name, setting.declared->initial}});
    names.push_back(wording::group(setting.full_name()));
  }
  if (names.empty()) return "";
  return "But short runs miss the work that is put off by " + strings::join_list(names) +
         ". If that is done sooner, this is no longer met. Use the default to see why.";
}

}  // namespace

std::optional<WorstCase> worst_case_of(Runner& runner, const Design& design,
                                       const ActionCounts& measured) {
  world::System system = design.system;
  std::string gap = take_branches(unsettled_branches(runner, design, measured), system);
  gap += " " + hasten_deferred_work(system);
  if (strings::trim(gap).empty()) return std::nullopt;
  return WorstCase{with_system(design, system), std::string(strings::trim(gap))};
}

}  // namespace review
