#include "labs/analysis/review/incidents/long_outage.h"

#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/trials/wear.h"

namespace review {
namespace {

using namespace std::chrono_literals;

double events_for_outage(const Design& design) { return design.assumptions.soak_events * 1e6 / 6; }

// The baseline is too short to know rare failures that need no fault, so a run of the same length tells.
bool is_due_to_fault(const outcome::Outcome& outcome, const Baseline& baseline, const Pace& pace) {
  if (outcome.all.failed < 3 || !is_worse(outcome, baseline.calm.outcome)) return false;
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

// Callers may trust the node again only after several probes, and it may take its old role back even later.
std::optional<Impact> outage_after_repair(Experiment& experiment, const Baseline& baseline) {
  const core::Duration within =
      baseline.design.requirements.survival.value_or(Requirements::Survival{}).within;
  const core::Time until =
      experiment.now() + baseline.patience + 3 * longest_cycle(baseline.design.system);
  const auto last_event = experiment.world().event_count() +
                          static_cast<std::uint64_t>(events_for_outage(baseline.design));
  while (experiment.now() < until && experiment.world().event_count() < last_event) {
    const outcome::Outcome slice = measure_window(experiment, baseline.design, 250ms).outcome;
    if (experiment.requests(slice.from, experiment.now()).failed == 0) continue;
    const Impact impact = wait_out(experiment, baseline, slice.from, {});
    if (impact.exceeds(within) && is_due_to_fault(impact.outcome, baseline, experiment.pace()))
      return impact;
  }
  return std::nullopt;
}

}  // namespace

void check_long_outage(Experiment experiment, const Baseline& baseline, const Fault& fault,
                       core::Time began, Impact& impact) {
  const Design& design = baseline.design;
  if (events_for_outage(design) == 0) return;
  experiment.set_pace({});
  warm_up(experiment, design);
  const core::Time from = std::max(experiment.now(), began + baseline.patience);
  const core::Time until =
      measure_up_to(experiment, design,
                    std::min(design.assumptions.repair_time,
                             time_for_new_data(design, events_for_outage(design))),
                    events_for_outage(design))
          .outcome.until;
  if (const outcome::Outcome late = experiment.account().between(std::min(from, until), until);
      is_due_to_fault(late, baseline, experiment.pace())) {
    add_late_failures(late, baseline, began, impact);
    impact.run = experiment.evidence(fault.title, *late.all.last_failure);
    return;
  }
  experiment.give(fault.repair);
  const core::Time repaired = experiment.now();
  const std::optional<Impact> again = outage_after_repair(experiment, baseline);
  if (!again || (again->recovery && again->recovery <= impact.recovery)) return;
  impact.repaired_after = repaired - began;
  impact.outcome = again->outcome;
  impact.recovery = again->recovery;
  impact.stall = again->stall;
  for (const auto& [name, downtime] : again->downtimes)
    impact.late_seconds[name] += downtime.seconds;
  if (!again->recovery) impact.downtimes = again->downtimes;
  impact.run = experiment.evidence(fault.title + ", and is repaired", repaired + 1500ms);
}

}  // namespace review
