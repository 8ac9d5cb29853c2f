#include "labs/analysis/review/variants/branches.h"

#include "labs/analysis/review/runs/periods.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/strings.h"

namespace review {

std::string set_conditions(const Branches& branches, const std::string& unless,
                           world::System& system) {
  for (world::Group& group : system.groups)
    change_actions(group,
                   [&](handlers::Action& action, const std::string& handler, std::size_t position) {
                     if (!branches.contains({group.name, handler, position})) return;
                     action.above = action.up_to = std::nullopt;
                     action.when = "";
                     action.unless = unless;
                   });
  std::vector<std::string> steps;
  for (const auto& [id, action] : branches) steps.push_back(describe_action(id, action));
  return strings::join_list(steps);
}

std::vector<Branches> parts_of(const Branches& branches) {
  constexpr std::size_t kFew = 4;
  std::vector<Branches> parts;
  if (branches.size() < 2) return parts;
  for (const auto& branch : branches) parts.push_back({branch});
  if (branches.size() == kFew)
    for (auto first = branches.begin(); first != branches.end(); ++first)
      for (auto second = std::next(first); second != branches.end(); ++second)
        parts.push_back({*first, *second});
  if (branches.size() > 2)
    for (const auto& [step, action] : branches) parts.emplace_back(branches).erase(step);
  return parts;
}

std::optional<WorstCase> with_slowest_path(const Design& design, const Branches& rare) {
  constexpr double kIdleRate = 0.2;  // So that only the way of one message counts, and no queue.
  if (!std::ranges::contains(design.requirements.rules, world::Rule::Type::max_lag,
                             &world::Rule::type))
    return std::nullopt;
  world::System system = design.system;
  Branches slow;
  bool has_cache = false;
  for (const auto& [id, action] : varying_actions(design.system)) {
    const bool is_cached = rare.contains(id) && !action.via.empty();
    if (is_cached || (action.is_work() && action.is_conditional())) slow.emplace(id, action);
    has_cache |= is_cached;
    for (const Period& ttl : cache_lifetimes(design.system))
      if (is_cached && ttl.group == action.via)
        change_settings(*std::ranges::find(system.groups, ttl.group, &world::Group::name),
                        {{ttl.setting, "100ms"}});
  }
  if (slow.size() < 2 && !has_cache) return std::nullopt;
  const std::string steps = set_conditions(slow, /*unless=*/"", system);
  Design idle = with_system(design, system);
  idle.requirements.load = idle.requirements.peak = std::min(kIdleRate, idle.requirements.load);
  idle.requirements.lower_peaks.clear();
  return WorstCase{.design = idle,
                   .gap = "But one message may meet " + steps +
                          (has_cache ? ", and miss a cache." : ".") +
                          " Make that faster, or allow a longer lag.",
                   .is_last = true,
                   .is_only_for_misses = true,
                   .only_topic = Topic::rules};
}

}  // namespace review
