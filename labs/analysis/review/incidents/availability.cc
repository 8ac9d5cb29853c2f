#include "labs/analysis/review/incidents/availability.h"

#include <cmath>
#include <numeric>

#include "labs/analysis/compare/student_t.h"
#include "labs/analysis/review/incidents/long_outage.h"
#include "labs/analysis/review/incidents/strata.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/periods.h"
#include "labs/analysis/review/trials/rare_requests.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

using namespace std::chrono_literals;

constexpr char kCalmFailures[] = "Requests fail without any fault";

const Hazard& draw_hazard(const Stratum& stratum, core::Rng& rng) {
  double left = rng.uniform01() * stratum.per_year();
  for (const Hazard& hazard : stratum.hazards) {
    left -= hazard.per_year;
    if (left < 0) return hazard;
  }
  return stratum.hazards.back();
}

Fault draw_victim(const world::World& world, const Fault& fault, const Nodes& down,
                  core::Rng& rng) {
  Nodes choices;
  std::ranges::set_difference(fault.alike, down, std::back_inserter(choices));
  const auto is_elsewhere = [&](core::NodeId node) {
    const core::NodeId first = nodes_of(world.system(), fault.target).front();
    const std::size_t size = world.system().find(fault.target)->shard_size();
    return down.size() != 1 || down[0] < first || (node - first) / size != (down[0] - first) / size;
  };
  if (!std::ranges::all_of(choices, is_elsewhere)) std::erase_if(choices, is_elsewhere);
  return choices.empty() ? fault : with_victim(world, fault, choices[rng.below(choices.size())]);
}

// A fault that strikes just after a health probe is noticed a whole interval later than one just before it.
void await_any_phase(Experiment& experiment, const Design& design, core::Rng& rng) {
  const core::Duration cycle = std::min<core::Duration>(longest_cycle(design.system), 2min);
  if (cycle > 1s) run_lightly_for(experiment, 1ms + from_seconds(rng.uniform01() * seconds(cycle)));
}

Incident draw_incident(const Baseline& baseline, const Stratum& stratum, std::size_t number) {
  core::Rng rng(core::derive_seed(number, stratum.title));
  const bool meets_expiry =
      !stratum.has_pairs() && !baseline.before_expiry.empty() && number % 2 == 0;
  Experiment experiment = meets_expiry ? baseline.before_expiry.back() : *baseline.warm;
  const world::World& world = experiment.world();
  const Hazard& hazard = draw_hazard(stratum, rng);
  Fault fault = draw_victim(world, hazard.first, {}, rng);
  if (hazard.second) {
    experiment.give(fault.command);
    wait_out(experiment, baseline, experiment.now(), fault.victims);
    const Fault second = draw_victim(world, *hazard.second, fault.victims, rng);
    fault = overlap(world, fault, second);
    fault.command = second.command;
  } else {
    if (!meets_expiry) await_any_phase(experiment, baseline.design, rng);
    if (!fault.alike.empty() && number % 2 == 1) {
      fault.command = check::cut_off_command(world, fault.victims);
      fault.repair = "heal";
    }
  }
  experiment.run_for(std::chrono::milliseconds(rng.below(1000)));
  const core::Time began = experiment.now();
  experiment.give(fault.command);
  Incident incident{.fault = fault, .impact = wait_out(experiment, baseline, began, fault.victims)};
  if (hazard.second) confirm_recovery(experiment, baseline, began, incident.impact);
  // On average, half of the first fault's repair is left when a second one strikes.
  const double repair = seconds(baseline.design.assumptions.repair_time) / (hazard.second ? 2 : 1);
  incident.add(incident.impact, repair);
  experiment.give(fault.repair);
  incident.add_aftermath(wait_out(experiment, baseline, experiment.now(), {}), repair);
  incident.impact.run = experiment.evidence(fault.title, began + incident.impact.onset + 1500ms);
  if (!stratum.late) return incident;
  incident.impact = *stratum.late;
  for (const auto& [name, time] : stratum.late->late_seconds)
    incident.downtimes[name] += std::min(time, repair);
  return incident;
}

// Retries that have piled up, or a cache that has gone cold, may keep the system down after the repair.
Impact aftermath_of(const Baseline& baseline, const Fault& fault) {
  Experiment experiment = *baseline.warm;
  experiment.give(fault.command);
  experiment.run_for(
      std::clamp<core::Duration>(2 * longest_deadline(experiment.system()), 3s, baseline.patience));
  experiment.give(fault.repair);
  return wait_out(experiment, baseline, experiment.now(), {});
}

// Enough requests to see three failures at the allowed rate, as far as that is affordable. If a few do
// fail, it takes all that is affordable to tell how many.
LoadResult measure_calm(const Baseline& baseline, const LoadResult& usual) {
  const std::optional<double> required = baseline.design.requirements.availability;
  if (!required) return usual;
  Experiment experiment = *baseline.warm;
  const double longest = std::min(100'000 / experiment.rate(), 1200.0);
  const double length = std::min(3 / (1 - *required) / experiment.rarest_rate(), longest);
  const auto has_enough = [&](const outcome::Endpoint& endpoint) {
    return static_cast<double>(endpoint.requests.ended()) >= length * experiment.rarest_rate();
  };
  const bool is_known = length <= seconds(usual.usage.length) &&
                        std::ranges::all_of(usual.outcome.endpoints, has_enough);
  LoadResult calm =
      is_known ? usual : measure_window(experiment, baseline.design, from_seconds(length));
  if (const std::uint64_t failed = calm.outcome.all.failed + usual.outcome.all.failed;
      failed > 0 && failed < 100 && 2 * seconds(calm.usage.length) < longest)
    calm = measure_window(experiment, baseline.design, from_seconds(longest));
  add_failures_of_misses(*baseline.warm, baseline.design, calm);
  calm.periodic_failures = usual.periodic_failures;
  calm.occasion = usual.occasion;  // It has more rare requests, which are judged by themselves.
  return calm;
}

// Of a timer or an expiry that this stretch may not have met.
double unmet_failures(const LoadResult& calm) {
  double share = 0;
  for (const auto& [period, failed] : calm.periodic_failures)
    if (period > calm.usage.length) share += failed;
  return share;
}

// The peak counts by its share of the requests, and not of the time.
double weight_of_peak(const Requirements& required) {
  return required.peak_seconds / kWeek * required.peak / mean_load(required);
}

class AvailabilitySurvey {
 public:
  AvailabilitySurvey(Runner& runner, const Baseline& baseline, LoadResult calm,
                     std::vector<Stratum> strata)
      : runner_(runner), baseline_(baseline), calm_(std::move(calm)), strata_(std::move(strata)) {}

  AvailabilityResult run() {
    const std::optional<double> required = baseline_.design.requirements.availability;
    const double negligible = (1 - required.value_or(0.999)) * kSecondsInYear / 20;
    std::vector<Stratum*> first;
    for (Stratum& stratum : strata_)
      if (!stratum.has_pairs() && !stratum.is_settled) first.push_back(&stratum);
    draw_two_of(first);
    if (required && lowest().high >= required) add_aftermaths();
    // Pairs matter where single faults cost little.
    const double worth_drawing =
        std::min(negligible, (1 - lowest().estimate) * kSecondsInYear / 20);
    first.clear();
    for (Stratum& stratum : strata_)
      if (stratum.has_pairs() && stratum.unseen_downtime(repair_seconds()) > worth_drawing)
        first.push_back(&stratum);
    draw_two_of(first);
    for (int round = 0; round < 48 && !strata_.empty(); ++round) {
      const Availability so_far = lowest();
      if (!(so_far.low < required && required <= so_far.high) || required > kMaxAvailability) break;
      Stratum& widest = *std::ranges::max_element(strata_, {}, [&](const Stratum& stratum) {
        return 2 * std::sqrt(chance_variance(stratum, so_far.requests)) +
               stratum.unseen_downtime(repair_seconds());
      });
      // More draws would not tell.
      if (widest.may_fail_later || !unended_outage(so_far).empty()) break;
      draw_two_of({&widest});
    }
    return result();
  }

 private:
  double repair_seconds() const { return seconds(baseline_.design.assumptions.repair_time); }
  static double chance_variance(const Stratum& stratum, const std::string& name) {
    return stratum.is_settled ? 0 : stratum.variance(name);
  }

  // The title of a fault whose aftermath alone could overturn that estimate. Empty if there is none.
  std::string unended_outage(const Availability& figures) const {
    for (const Stratum& stratum : strata_)
      if (const double lost = stratum.unended_downtime(figures.requests) / kSecondsInYear;
          lost > 0 && figures.estimate - lost < baseline_.design.requirements.availability)
        return stratum.title;
    return "";
  }

  // For the strata that are never drawn.
  void add_aftermaths() {
    std::vector<Incident*> lasting;
    for (Stratum& stratum : strata_)
      for (Incident& incident : stratum.sample)
        if (stratum.is_settled && !incident.impact.recovery) lasting.push_back(&incident);
    const std::vector<Impact> after = runner_.map(lasting, [&](const Incident* incident) {
      return aftermath_of(baseline_, incident->fault);
    });
    for (std::size_t i = 0; i < lasting.size(); ++i)
      lasting[i]->add_aftermath(after[i], repair_seconds());
  }

  void draw_two_of(const std::vector<Stratum*>& strata) {
    std::vector<std::size_t> draws(2 * strata.size());
    std::iota(draws.begin(), draws.end(), 0);
    std::vector<Incident> incidents = runner_.map(draws, [&](std::size_t i) {
      return draw_incident(baseline_, *strata[i / 2], strata[i / 2]->sample.size() + i % 2);
    });
    for (const std::size_t i : draws) strata[i / 2]->sample.push_back(std::move(incidents[i]));
  }

  // With Satterthwaite's degrees of freedom (Cochran, section 5.4).
  Availability interval_of(const std::string& name, const outcome::Requests& calm) const {
    const double failed = calm.failed_share(),
                 requests = std::max(1.0, static_cast<double>(calm.ended()));
    double downtime = (failed + unmet_failures(calm_)) * kSecondsInYear, unseen = 0;
    double variance = failed * (1 - failed) / requests * kSecondsInYear * kSecondsInYear;
    double weights = variance * variance / requests;
    for (const Stratum& stratum : strata_) {
      downtime += stratum.yearly_downtime(name);
      unseen += stratum.unseen_downtime(repair_seconds(), name) + stratum.unended_downtime(name) +
                stratum.yearly_grace(name);
      const double own = chance_variance(stratum, name);
      variance += own;
      if (own > 0) weights += own * own / (stratum.size() - 1);
    }
    const double margin =
        weights > 0
            ? compare::student_quantile(0.975, variance * variance / weights) * std::sqrt(variance)
            : 0;
    const auto share = [](double down) {
      return std::clamp(1 - down / kSecondsInYear, 0.0, kMaxAvailability);
    };
    return {.requests = name,
            .estimate = share(downtime),
            .low = share(downtime + margin + unseen),
            .high = share(downtime - margin)};
  }

  Availability lowest() const {
    RequestClasses classes = request_classes(calm_.outcome);
    classes.merge(request_classes(baseline_.calm.outcome));
    Availability worst = interval_of(kAllRequests, calm_.outcome.all);
    double low = worst.low;
    for (const auto& [name, requests] : classes) {
      const Availability own = interval_of(name, requests);
      if (1 - own.estimate > 1.02 * (1 - worst.estimate)) worst = own;
      low = std::min(low, own.low);
    }
    worst.low = low;
    // The runs have more rare requests than the users send.
    const world::System system = system_under_load(baseline_.design, /*rate=*/1);
    for (const world::Group& users : system.groups)
      for (const auto& [endpoint, share] : request_rates(users))
        if (const std::string name = class_name(endpoint); is_active(users))
          worst.of_all +=
              share * (classes.contains(name) ? interval_of(name, classes[name]) : worst).estimate;
    return worst;
  }

  AvailabilityResult result() {
    AvailabilityResult found{.figures = lowest(), .worst = {}, .calm = calm_};
    found.unended_outage = unended_outage(found.figures);
    const std::string name = found.figures.requests;
    if (const double failed =
            request_classes(calm_.outcome)[name].failed_share() + unmet_failures(calm_);
        failed > 0) {
      const Fault none{.title = kCalmFailures};
      const Incident always{.fault = none,
                            .impact = {.run = calm_.point.load_run},
                            .downtimes = {{name, failed * kSecondsInYear}}};
      strata_.push_back(
          {.title = none.title, .hazards = {{.first = none, .per_year = 1}}, .sample = {always}});
    }
    std::ranges::stable_sort(strata_, std::greater(),
                             [&](const Stratum& stratum) { return stratum.yearly_downtime(name); });
    for (const Stratum& stratum : strata_) {
      if (stratum.sample.empty()) continue;
      const Incident& worst = *std::ranges::max_element(
          stratum.sample, {}, [&](const Incident& incident) { return incident.downtime(name); });
      found.figures.causes.push_back(
          {.title = stratum.title,
           .per_year = stratum.title == kCalmFailures ? 0 : stratum.per_year(),
           .downtime_seconds = stratum.yearly_downtime(name),
           .runs = stratum.sample.size(),
           .worst = worst.impact.run});
      found.worst.emplace_back(worst.fault, worst.impact);
    }
    return found;
  }

  Runner& runner_;
  const Baseline& baseline_;
  LoadResult calm_;
  std::vector<Stratum> strata_;
};

}  // namespace

double failures_per_year(const Assumptions& assumptions, FaultType type) {
  if (type == FaultType::node_dies) return assumptions.node_failures;
  return type == FaultType::zone_lost ? assumptions.zone_failures : assumptions.region_failures;
}

AvailabilityResult estimate_availability(Runner& runner, const Baseline& baseline,
                                         const LoadResult& usual,
                                         const std::vector<std::pair<Fault, Impact>>& singles) {
  const auto with_catch_up = [&](std::pair<Fault, Impact> single) {
    if (auto& [fault, impact] = single; impact.recovery && impact.backlog)
      add_catch_up(baseline, fault, impact);
    return single;
  };
  std::vector<Stratum> strata = single_strata(runner, baseline, runner.map(singles, with_catch_up));
  std::ranges::move(pair_strata(baseline, strata), std::back_inserter(strata));
  return AvailabilitySurvey(runner, baseline, measure_calm(baseline, usual), std::move(strata))
      .run();
}

bool faults_at_peak_matter(const Design& design, const Availability& usual) {
  constexpr double kNotable = 0.05;
  const double weight = weight_of_peak(design.requirements);
  double faults = 0;  // In a year. At worst, each of them fails all requests of the peak.
  for (const Availability::Cause& cause : usual.causes) faults += cause.per_year;
  const double worst = weight * faults * seconds(design.assumptions.repair_time) / kSecondsInYear,
               spare = usual.low - *design.requirements.availability;
  return weight > kNotable || (spare >= 0 && worst > spare);
}

void add_peak(const Requirements& required, const LoadResult& peak, const Availability* always,
              AvailabilityResult& result) {
  Availability& figures = result.figures;
  Availability::Cause cause{.title = kPeakFailures,
                            .per_year = kSecondsInYear / kWeek,
                            .runs = 1,
                            .worst = peak.point.load_run};
  double failed = unmet_failures(peak) - unmet_failures(result.calm);
  if (is_worse(peak.outcome, result.calm.outcome)) failed += peak.failures.requests.failed_share();
  // A rate limit sheds at most what the peak adds. A queue that grows is soon longer than anyone waits.
  if (!peak.over_limit.empty()) failed = std::max(failed, 1 - required.load / required.peak);
  else if (peak.point.waits_grow && !peak.point.holds) failed = 1;
  const double before = figures.estimate;
  for (double Availability::*share :
       {&Availability::estimate, &Availability::low, &Availability::high, &Availability::of_all}) {
    const double worse = always != nullptr ? figures.*share - always->*share : failed;
    figures.*share -= std::clamp(worse * weight_of_peak(required), 0.0, figures.*share);
  }
  const double lost = before - figures.estimate;
  if (lost == 0) return;
  if (always != nullptr && !always->causes.empty()) cause.worst = always->causes.front().worst;
  cause.downtime_seconds = lost * kSecondsInYear;
  const auto place =
      std::ranges::lower_bound(figures.causes, cause.downtime_seconds, std::greater(),
                               &Availability::Cause::downtime_seconds);
  result.worst.emplace(result.worst.begin() + (place - figures.causes.begin()),
                       Fault{.title = cause.title}, Impact{.run = cause.worst});
  figures.causes.insert(place, cause);
}

}  // namespace review
