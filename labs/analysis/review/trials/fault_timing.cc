#include "labs/analysis/review/trials/fault_timing.h"

namespace review {
namespace {

using namespace std::chrono_literals;

Impact impact_at(Experiment experiment, const Baseline& baseline, const Fault& fault,
                 const Pace& pace) {
  experiment.set_pace(pace);
  const core::Time began = experiment.now();
  inject(experiment, fault);
  Impact impact = wait_out(experiment, baseline, began, {});
  impact.run = experiment.evidence(fault.title, began + 1500ms);
  return impact;
}

// A light load is cheap, but callers may learn of a fault more slowly under it. So it can only acquit.
std::optional<Impact> long_outage_at(const Experiment& moment, const Baseline& baseline,
                                     const Fault& fault) {
  const core::Duration within = baseline.design.requirements.survival->within;
  const Pace full = baseline.warm->pace();
  if (!impact_at(moment, baseline, fault, {.floor = full.floor, .ceiling = 100}).exceeds(within))
    return std::nullopt;
  const Impact impact = impact_at(moment, baseline, fault, full);
  return impact.exceeds(within) ? std::optional(impact) : std::nullopt;
}

}  // namespace

// A fault that strikes earlier is not over any later. So its outage is longer by at most the time between
// the two, and a design with a whole cycle to spare needs no further trial.
void try_other_moments(const Baseline& baseline, const Fault& fault, Impact& impact) {
  constexpr int kMaxMoments = 16, kMomentsWithoutErrors = 4;
  const core::Duration within = baseline.design.requirements.survival->within;
  if (impact.exceeds(within)) return;
  std::optional<Impact> worse;
  for (const Experiment& moment : baseline.before_expiry)
    if (!worse) worse = long_outage_at(moment, baseline, fault);
  const core::Duration cycle = longest_cycle(baseline.design.system),
                       spare = within - *impact.outage();
  if (spare < cycle) {
    const core::Duration step =
        within == 0s ? cycle / kMomentsWithoutErrors : std::max(spare / 8, cycle / kMaxMoments);
    Experiment moment = *baseline.warm;
    slow_down_for(moment, cycle);
    for (core::Duration waited = step; waited < cycle && !worse; waited += step) {
      moment.run_for(step);
      worse = long_outage_at(moment, baseline, fault);
    }
  }
  if (!worse) return;
  worse->lost_messages = impact.lost_messages;
  worse->detection = impact.detection;
  impact = *worse;
}

}  // namespace review
