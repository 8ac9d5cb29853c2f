#include "labs/analysis/review/incidents/long_outage.h"

#include <cmath>

#include "labs/analysis/review/incidents/background_work.h"
#include "labs/analysis/review/incidents/coincidences.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/trials/rare_failures.h"
#include "labs/analysis/review/trials/soak.h"
#include "labs/analysis/review/trials/wear.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/strings.h"

namespace review {
namespace {

using namespace std::chrono_literals;

double events_for_outage(const Design& design) { return design.assumptions.soak_events * 1e6 / 6; }

// Without health checks, a caller tries a dead node again when its ejection or its breaker ends. This is how
// long that can take, or 0 if the callers of that fault's victims detect failures as they do by default.
core::Duration time_to_relapse(const Design& design, const world::System& system,
                               const Fault& fault) {
  const auto changes_detection = [&](const OwnSetting& own) {
    return own.callee != nullptr && own.declared->type == core::SettingInfo::Type::toggle &&
           std::ranges::any_of(fault.victims, [&](core::NodeId node) {
             return group_of(system, node).name == own.callee->name;
           });
  };
  if (std::ranges::none_of(own_settings(design.system), changes_detection)) return 0s;
  core::Duration penalty{};
  for (const OwnSetting& own : own_settings(design.system, core::LateEffect::penalty))
    penalty = std::max(penalty, own.time());
  return 70s + std::min(penalty, design.assumptions.longest_run);
}

// The baseline is too short to know rare failures that need no fault, so a run of the same length tells.
bool is_due_to_fault(const outcome::Outcome& outcome, const Baseline& baseline, const Pace& pace) {
  if (outcome.all.failed < 2 || !is_worse(outcome, baseline.calm.outcome)) return false;
  Experiment control = *baseline.warm;
  control.set_pace(pace);
  if (const core::Duration wait = outcome.from - control.now() - 15s; wait > 0s) {
    run_lightly_for(control, wait);
    warm_up(control, baseline.design);
  }
  control.run_for(std::max(outcome.from - control.now(), core::Duration{}));
  const outcome::Outcome usual =
      measure_window(control, baseline.design, outcome.until - outcome.from).outcome;
  // Both counts vary by chance.
  const bool is_chancy =
      usual.all.failed > 0 || !own_settings(control.system(), core::LateEffect::chance).empty();
  return is_worse(outcome, usual) && (!is_chancy || outcome.all.failed > 2 * usual.all.failed + 10);
}

// A load holds with a few failures, but users have not recovered while the fault goes on causing some.
// Returns whether it does in that stretch.
bool add_late_failures(Experiment& experiment, const outcome::Outcome& late,
                       const Baseline& baseline, core::Time began, Impact& impact) {
  if (!is_due_to_fault(late, baseline, experiment.pace())) return false;
  const core::Duration watched = late.until - late.from;
  const bool goes_on = *late.all.last_failure > late.from + watched / 2;
  for (const auto& [name, share] : excess_failures(late, baseline))
    impact.late_seconds[name] =
        share * seconds(goes_on ? baseline.design.assumptions.repair_time : watched);
  impact.recovery = *late.all.last_failure - began;
  impact.outcome = late;
  impact.run = experiment.evidence(impact.run.title, *late.all.last_failure);
  return true;
}

// A broker may keep messages for one dead node, while the rest of that group has processed them.
std::string gap_in_brokers(const world::System& system, const Gauges& gauges) {
  for (const auto& [group, gauge] : gauges.rising())
    if (const world::Group& broker = *system.find(group);
        broker.contract.offer.is_topic() && broker.kind->descriptor.data.max_age.empty())
      return "But " + wording::group(gauge) + " of " + wording::group(group) +
             " keeps rising. Let it keep no messages for a node that is gone.";
  return "";
}

// The survivors are busier, and there is no other node to turn to when their breakers open.
Doubt bad_luck_after(const Experiment& experiment, const Design& design, const Fault& fault,
                     const LoadResult& degraded, bool is_strained) {
  const core::Duration horizon = design.assumptions.repair_time;
  Doubt gap = is_strained ? gap_in_stability(experiment, design, degraded, horizon) : Doubt{};
  // Survivors may be slow, but they must stay up through all the repairs of a year.
  const double repairs = std::max(1.0, design.assumptions.node_failures) * seconds(horizon);
  Design staying_up = design;
  staying_up.requirements.latency.reset();
  if (const auto& survival = design.requirements.survival)
    staying_up.requirements.availability = 1 - seconds(survival->within + 1s) / repairs;
  if (gap.empty()) gap = gap_after_bursts(experiment, staying_up, degraded, repairs);
  if (!gap.empty()) return gap;
  for (const OwnSetting& chance : own_settings(design.system, core::LateEffect::chance))
    for (const core::NodeId victim : fault.victims)
      if (group_of(experiment.system(), victim).name == chance.group->name)
        return gap_in_rare_failures(experiment, design, {});
  return {};
}

// Retries hide attempts that go on failing, until a call is unlucky in all of them.
std::string gap_in_attempts(const Design& design, const LoadResult& degraded) {
  constexpr double kNegligible = 0.05;  // Failed calls before the repair.
  const Requirements::Survival& required = *design.requirements.survival;
  if (const auto flaky = flaky_subscription(degraded.system, degraded.outcome);
      flaky && !required.may_lose_writes)
    return describe_flaky(*flaky);
  for (const outcome::Connection& calls : degraded.outcome.connections) {
    const world::Group* const caller = degraded.system.find(calls.caller);
    if (required.within > 0s || caller == nullptr || calls.retries < 5) continue;
    const double share = static_cast<double>(calls.retries) /
                         static_cast<double>(calls.calls + calls.retries),
                 attempts =
                     number_of(*caller, world::connection_prefix(calls.callee) + kAttemptsSetting);
    if (attempts > 1 && degraded.outcome.per_second(calls.calls) *
                                seconds(design.assumptions.repair_time) *
                                std::pow(share, attempts) >
                            kNegligible)
      return wording::percent(share) + " of the attempts from " + wording::group(calls.caller) +
             " to " + wording::group(calls.callee) +
             " go on failing, so a call may use up all of its own. Stop calling a dead node, as "
             "health checks do.";
  }
  return "";
}

// The slowest tail, named after all classes of requests that miss the required latency.
Tail tail_of_late_classes(const LoadResult& load, const Requirements& required) {
  std::vector<std::string> names;
  for (const auto& [name, count] : count_late(load.system, load.outcome, required))
    if (count.share() > 1 - required.latency->share) names.push_back(name);
  Tail tail = load.tail;
  if (names.size() > 1) tail.name = strings::join_list(names);
  return tail;
}

core::Duration allowed_outage(const Design& design) {
  return design.requirements.survival.value_or(Requirements::Survival{}).within;
}

// Callers may trust the node again only after several probes, and it may take its old role back even later.
// This is the longest outage of more than `least`.
std::optional<Impact> outage_after_repair(Experiment& experiment, const Baseline& baseline,
                                          core::Duration least) {
  std::optional<Impact> longest;
  const core::Time repaired = experiment.now(),
                   until = repaired + baseline.patience + 3 * longest_cycle(baseline.design.system);
  const auto last_event = experiment.world().event_count() +
                          static_cast<std::uint64_t>(events_for_outage(baseline.design));
  while (experiment.now() < until && experiment.world().event_count() < last_event) {
    const outcome::Outcome slice = measure_window(experiment, baseline.design, 250ms).outcome;
    if (experiment.requests(slice.from, experiment.now()).failed == 0) continue;
    const Impact impact = wait_out(experiment, baseline, slice.from, {});
    if (!impact.exceeds(least) || !is_due_to_fault(impact.outcome, baseline, experiment.pace()))
      continue;
    if (impact.exceeds(allowed_outage(baseline.design))) return impact;
    longest = impact;
    least = *impact.outage();
  }
  if (const auto wait = excessive_wait(experiment, baseline, repaired))
    return Impact{.outcome = experiment.account().between(repaired, experiment.now()),
                  .recovery = 0s,
                  .stall = *wait};
  return longest;
}

// A node that returns may have to catch up, which takes longer the longer it was away.
std::string gap_in_catching_up(const Baseline& baseline, const Fault& fault, core::Duration away,
                               core::Duration outage) {
  Experiment brief = *baseline.warm;
  brief.set_pace({});
  brief.give(fault.command);
  brief.run_for(away / 4);
  brief.give(fault.repair);
  if (outage_after_repair(brief, baseline, outage / 2)) return "";
  return "But requests fail for " + wording::time(outage) + " if it returns after " +
         wording::time(away) +
         ", and probably for longer after a longer repair. Keep requests away from a node until it "
         "has caught up.";
}

void check_repair(Experiment& experiment, const Baseline& baseline, const Fault& fault,
                  core::Time began, Impact& impact) {
  experiment.give(fault.repair);
  const core::Time repaired = experiment.now();
  const Design& design = baseline.design;
  const core::Duration allowed = allowed_outage(design), away = repaired - began;
  // A shorter outage would be too long if it grew with the time until the repair.
  const core::Duration telling =
      design.requirements.survival && away > 4 * baseline.patience
          ? from_seconds(std::max(
                1.0, seconds(allowed) * seconds(away) / seconds(design.assumptions.repair_time)))
          : allowed;
  const std::optional<Impact> again =
      outage_after_repair(experiment, baseline, std::min(allowed, telling));
  if (!again) return;
  const Evidence run = experiment.evidence(fault.title + ", and is repaired", repaired + 1500ms);
  if (!again->exceeds(allowed)) {
    if (impact.later_risk.empty())
      impact.later_risk = {gap_in_catching_up(baseline, fault, away, *again->outage()), run};
    return;
  }
  if (again->recovery && again->recovery <= impact.recovery && again->outage() <= impact.outage())
    return;
  impact.repaired_after = repaired - began;
  impact.outcome = again->outcome;
  impact.recovery = again->recovery;
  impact.stall = again->stall;
  for (const auto& [name, downtime] : again->downtimes)
    impact.late_seconds[name] += downtime.seconds;
  if (!again->recovery) impact.downtimes = again->downtimes;
  impact.run = run;
}

// A node that starts may need the other one, such as a registry that it did not miss while it ran.
void check_single_repairs(const Baseline& baseline, const Fault& pair, Impact& impact) {
  Experiment broken = *baseline.warm;
  broken.set_pace({.floor = broken.pace().floor, .ceiling = 100});
  const core::Time began = broken.now();
  broken.give(pair.command);
  broken.run_for(baseline.patience + baseline.quiet);
  for (const core::NodeId node : pair.victims) {
    if (impact.exceeds(allowed_outage(baseline.design))) return;
    Experiment experiment = broken;
    Fault half = pair;
    half.repair = with_victim(broken.world(), pair, node).repair;
    check_repair(experiment, baseline, half, began, impact);
    if (impact.exceeds(allowed_outage(baseline.design)))
      impact.repaired_first = group_of(broken.system(), node).name;
  }
}

}  // namespace

void check_long_outage(Experiment experiment, const Baseline& baseline, const Fault& fault,
                       core::Time began, Impact& impact) {
  const Design& design = baseline.design;
  const bool is_decisive =
      design.requirements.availability ||
      (design.requirements.survival && !impact.exceeds(time_to_resume(design)));
  const bool is_strained =
      impact.busiest.utilization > std::max(0.4, 1.2 * baseline.calm.busiest.utilization);
  const bool has_failed_again = is_worse(
      experiment.account().between(began + *impact.recovery + outcome::kTick, experiment.now()),
      baseline.calm.outcome);
  const core::Duration relapse = time_to_relapse(design, experiment.system(), fault);
  const double events = std::max(is_decisive ? events_for_outage(design) : 0,
                                 is_strained || has_failed_again || relapse > 0s ? 200'000.0 : 0);
  if (events == 0) return;
  experiment.set_pace({});
  if (const core::Duration wait = began + baseline.patience - experiment.now(); wait > 0s)
    run_lightly_for(experiment, wait);
  warm_up(experiment, design);
  const core::Duration length =
      std::min(design.assumptions.repair_time, time_for_new_data(design, events));
  const StretchStart start(experiment);
  // However large the system is, it takes thousands of requests to show a trickle of failures.
  if (has_failed_again || is_strained)
    experiment.run_for(from_seconds(std::min(6000 / experiment.rate(), 300.0)));
  Gauges gauges(experiment.system());
  experiment.add_listener(gauges);
  measure_up_to(experiment, design, length, events);
  experiment.remove_listener(gauges);
  const LoadResult degraded = measure_since(experiment, design, start);
  if (add_late_failures(experiment, degraded.outcome, baseline, began, impact)) return;
  if (const auto& latency = design.requirements.latency;
      latency && std::isfinite(degraded.tail.ms) && degraded.tail.is_certain &&
      degraded.tail.ms > std::max(core::to_ms(latency->limit), 1.5 * baseline.calm.tail.ms))
    impact.slow_tail = tail_of_late_classes(degraded, design.requirements);
  if (design.requirements.survival)
    impact.bad_odds = {gap_in_attempts(design, degraded), degraded.point.run};
  impact.later_risk = {gap_in_brokers(experiment.system(), gauges), degraded.point.run};
  if (impact.later_risk.empty())
    impact.later_risk.sentence = gap_in_sessions(design, degraded.outcome);
  if (is_decisive && impact.later_risk.empty())
    impact.later_risk = bad_luck_after(experiment, design, fault, degraded, is_strained);
  if (const core::Duration wait = began + baseline.patience + relapse - experiment.now();
      wait > 0s) {
    Experiment light = experiment;
    light.set_pace({.ceiling = 20});
    if (add_late_failures(light, measure_window(light, design, wait).outcome, baseline, began,
                          impact))
      return;
  }
  check_repair(experiment, baseline, fault, began, impact);
  if (fault.type == FaultType::two_nodes_die && design.requirements.survival &&
      design.requirements.survival->is_of_two_nodes)
    check_single_repairs(baseline, fault, impact);
}

void add_catch_up(const Baseline& baseline, const Fault& fault, Impact& impact) {
  constexpr double kEvents = 500'000;
  const core::Duration repair_time = baseline.design.assumptions.repair_time;
  Experiment experiment = *baseline.warm;
  experiment.set_pace({});
  experiment.give(fault.command);
  const core::Duration outage =
      measure_up_to(experiment, baseline.design, repair_time / 10, kEvents).usage.length;
  experiment.give(fault.repair);
  const LoadResult after = measure_up_to(experiment, baseline.design, 2 * outage, 3 * kEvents);
  // A blip as the node returns does not grow with its outage.
  if (!is_worse(experiment.account().between(after.outcome.from + 3s, after.outcome.until),
                baseline.calm.outcome))
    return;
  for (const auto& [name, share] : excess_failures(after.outcome, baseline))
    impact.late_seconds[name] +=
        share * seconds(after.usage.length) * seconds(repair_time) / seconds(outage);
  impact.run =
      experiment.evidence(fault.title + ", and is repaired", *after.outcome.all.last_failure);
}

std::optional<Census::FullQuota> find_full_quota(const Baseline& baseline, const Fault& fault,
                                                 const Impact& impact) {
  constexpr double kRequests = 6000;
  const Design& design = baseline.design;
  const auto has_quota = [](const DataUse& use) { return use.action.limit && !use.has_new_keys(); };
  if (impact.outcome.all.served == 0 || std::ranges::none_of(trace_data(design.system), has_quota))
    return std::nullopt;
  Experiment experiment = *baseline.warm;
  experiment.set_pace({.factor = baseline.surge});
  const core::Duration length = from_seconds(std::clamp(kRequests / experiment.rate(), 5.0, 600.0));
  const core::Time settled = experiment.now() + baseline.patience;
  Census census(settled, settled + length);
  experiment.add_listener(census);
  inject(experiment, fault);
  experiment.run_for(settled - experiment.now());
  const ActionCounts actions = measure_window(experiment, design, length).actions;

  const world::System system = system_under_load(design, design.requirements.load);
  Inflows inflows = inflows_of(trace_data(system, actions));
  // What has stopped may be the step that resets the counter.
  if (impact.is_lasting() || !failing_action(system, actions, 0.5).empty())
    for (Inflow& inflow : inflows) inflow.lifetime = kCountless;
  return census.find_full_quota(system, inflows, seconds(design.assumptions.repair_time));
}

std::string describe_full_quota(const Fault& fault, const Census::FullQuota& full) {
  return "a quota may run out before the repair. " + fault.title + ", and " + full.clause +
         ". Raise that limit, or give whatever resets it a spare.";
}

}  // namespace review
