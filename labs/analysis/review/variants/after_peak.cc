#include "labs/analysis/review/variants/after_peak.h"

#include "labs/analysis/review/incidents/faults.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/engine/world/groups/groups.h"

namespace review {
namespace {

using namespace std::chrono_literals;

// With such a cooldown, the added nodes are gone within any trial. With the other, they outlast all trials.
constexpr core::Duration kShortCooldown = 10s, kLongCooldown = 24h;

// Nullopt if the group has no autoscaler.
std::optional<core::Duration> cooldown_of(const world::Group& group) {
  const core::WorkerSettings& workers = group.kind->descriptor.workers;
  core::Duration cooldown{};
  if (!has_any_setting(group, workers.autoscaled) ||
      !core::parse(setting_of(group, workers.cooldown), cooldown))
    return std::nullopt;
  return cooldown;
}

std::optional<core::Duration> longest_cooldown(const world::System& system) {
  return cooldown_of(std::ranges::max(system.groups, {}, cooldown_of));
}

// Short cooldowns stay as they are.
Design after_peak_with(core::Duration cooldown, const Design& design) {
  world::System system = design.system;
  for (world::Group& group : system.groups)
    if (cooldown_of(group) > kShortCooldown)
      change_settings(
          group, {{std::string(group.kind->descriptor.workers.cooldown), core::text(cooldown)}});
  Design later = with_system(design, system);
  later.follows_peak = true;
  return later;
}

// A message that is left waiting through it must be too late for any rule.
core::Duration length_of_calm(const Requirements& required) {
  core::Duration calm = 6 * kShortCooldown;
  for (const world::Rule& rule : required.rules)
    if (rule.type == world::Rule::Type::max_lag) calm = std::max(calm, 2 * rule.lag);
  const double between = required.shortest_peak * (kWeek / required.peak_seconds - 1);
  return std::min(calm, from_seconds(between));
}

}  // namespace

std::vector<AfterPeak> designs_after_peak(const Design& design, const LoadResult& usual,
                                          const LoadResult& peak) {
  if (design.follows_peak || &usual == &peak || !usual.settled || !peak.settled) return {};
  if (!longest_cooldown(design.system) && (!has_adapted(*usual.settled, *peak.settled) ||
                                           std::ranges::any_of(design.system.groups, takes_locks)))
    return {};
  std::vector<AfterPeak> designs{
      {after_peak_with(kShortCooldown, design), "This happens after the system has had a peak."}};
  if (const std::optional<Design> scaled_out = while_scaled_out(design))
    designs.push_back(
        {*scaled_out, "This happens after a peak, until the autoscaler's cooldown has passed."});
  return designs;
}

std::optional<Design> while_scaled_out(const Design& design) {
  if (design.follows_peak || longest_cooldown(design.system) <= kShortCooldown) return std::nullopt;
  return after_peak_with(kLongCooldown, design);
}

double share_of_time_scaled_out(const Design& design) {
  const Requirements& required = design.requirements;
  const double peaks = required.peak_seconds / required.shortest_peak;  // In a week.
  return std::min(peaks * seconds(longest_cooldown(design.system).value_or(0s)),
                  kWeek - required.peak_seconds) /
         kWeek;
}

void go_through_peak(Experiment& experiment, const Design& design) {
  const Requirements& required = design.requirements;
  const Pace own = experiment.pace();
  experiment.set_pace({});
  const double factor =
      std::min(required.peak, design.assumptions.simulated_rate) / experiment.rate();
  experiment.set_pace({.factor = factor});
  // An autoscaler takes a few rounds, and each new node needs time to start.
  const core::Duration rounds = 10s + 3 * longest_cycle(experiment.system());
  experiment.run_for(std::min(from_seconds(required.shortest_peak), rounds));
  run_lightly_for(experiment, length_of_calm(required));
  experiment.set_pace(own);
}

}  // namespace review
