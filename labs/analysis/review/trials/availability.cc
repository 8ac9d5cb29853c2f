#include "labs/analysis/review/trials/availability.h"

#include <cmath>
#include <numeric>

#include "labs/analysis/compare/student_t.h"
#include "labs/analysis/review/runs/scaling.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

using namespace std::chrono_literals;

struct Incident {
  Fault fault;
  Impact impact;
  double downtime_seconds = 0;
};

struct Stratum {
  Fault fault;
  double per_year = 0;
  std::size_t at_once = 0;  // This many victims are drawn from `alike`; 0: they are given.
  std::vector<Incident> sample{};

  double size() const { return static_cast<double>(sample.size()); }
  double yearly_downtime() const {
    double sum = 0;
    for (const Incident& incident : sample) sum += incident.downtime_seconds;
    return per_year * sum / size();
  }
  double variance() const {  // Of that.
    double squares = 0;
    for (const Incident& incident : sample) {
      const double deviation = per_year * incident.downtime_seconds - yearly_downtime();
      squares += deviation * deviation;
    }
    return squares / (size() - 1) / size();
  }
};

// A second node of a group fails before the first is repaired. On average, half of the repair is left.
// Returns the most downtime that those left out could cause.
double add_double_failures(const world::System& system, const Assumptions& assumed,
                           double negligible, std::vector<Stratum>& strata) {
  const double repair = seconds(assumed.repair_time);
  double left_out = 0;
  for (const world::Group& group : system.groups) {
    const auto pairs = static_cast<double>(group.count * (group.shard_size() - 1));
    const double per_year =
        pairs * assumed.node_failures * assumed.node_failures * repair / kSecondsInYear;
    if (is_users(group)) continue;
    if (per_year * repair / 2 <= negligible) {
      left_out += per_year * repair / 2;
      continue;
    }
    Nodes shard = nodes_of(system, group.name);
    shard.resize(group.shard_size());
    strata.push_back({.fault = {.target = group.name,
                                .title = "Two nodes of " + wording::group(group.name) + " are down",
                                .alike = shard},
                      .per_year = per_year,
                      .at_once = 2});
  }
  return left_out;
}

std::vector<Stratum> strata_of(const world::World& world, const Design& design) {
  const Assumptions& assumed = design.assumptions;
  std::vector<Stratum> strata;
  for (const Fault& fault : faults_of(world, FaultType::node_dies))
    strata.push_back({.fault = fault,
                      .per_year = assumed.node_failures * static_cast<double>(fault.alike.size()),
                      .at_once = 1});
  for (const Fault& fault : faults_of(world, FaultType::zone_lost))
    strata.push_back({.fault = fault, .per_year = assumed.zone_failures});
  for (const Fault& fault : faults_of(world, FaultType::region_lost))
    strata.push_back({.fault = fault, .per_year = assumed.region_failures});
  std::erase_if(strata, [](const Stratum& stratum) { return stratum.per_year == 0; });
  return strata;
}

Incident draw_incident(const Design& design, const Baseline& baseline, const Stratum& stratum,
                       std::size_t number) {
  core::Rng rng(core::derive_seed(number, stratum.fault.title));
  Experiment experiment = *baseline.warm;
  Fault fault = stratum.fault;
  if (stratum.at_once > 0) {
    fault.victims = fault.alike;
    while (fault.victims.size() > stratum.at_once)
      fault.victims.erase(fault.victims.begin() +
                          static_cast<std::ptrdiff_t>(rng.below(fault.victims.size())));
    const bool crashes = number % 2 == 0;
    fault.command = crashes ? "crash " + selector_of(experiment.world(), fault.victims)
                            : cut_off_command(experiment.world(), fault.victims);
    fault.repair = crashes ? "restart " + selector_of(experiment.world(), fault.victims) : "heal";
  }
  experiment.run_for(std::chrono::milliseconds(rng.below(1000)));
  const core::Time began = experiment.now();
  experiment.give(fault.command);
  Impact during = wait_out(experiment, baseline, began, fault.victims);
  experiment.give(fault.repair);
  // What goes on failing now needs a second repair.
  const Impact after = wait_out(experiment, baseline, experiment.now(), {});
  during.run = experiment.evidence(fault.title, began + 1500ms);
  const double repair = seconds(design.assumptions.repair_time) / (stratum.at_once == 2 ? 2 : 1);
  const double downtime = during.downtime_seconds + after.downtime_seconds +
                          (during.lasting_share + after.lasting_share) * repair;
  return {.fault = fault, .impact = during, .downtime_seconds = downtime};
}

// By the rule of three, n requests without an error show only that fewer than 3 in n fail.
LoadResult measure_calm(Runner& runner, const Design& design, const Baseline& baseline,
                        const LoadResult& usual) {
  const double needed = std::min(3 / (1 - design.requirements.availability.value_or(0)),
                                 8 * design.assumptions.simulated_rate);
  if (needed <= static_cast<double>(usual.requests.ended())) return usual;
  const double scale = usual.point.load_run.scale;
  Experiment experiment(runner, system_under_load(design, baseline.rate, scale), scale);
  measure_when_warm(experiment, design, baseline.rate, 1000);
  return measure_window(experiment, design, baseline.rate, needed);
}

// With Satterthwaite's degrees of freedom (Cochran, section 5.4).
Availability interval_of(const std::vector<Stratum>& strata, const outcome::Requests& calm,
                         double left_out) {
  const double failed = calm.failed_share(), requests = static_cast<double>(calm.ended());
  double downtime = failed * kSecondsInYear;
  double variance = failed * (1 - failed) / requests * kSecondsInYear * kSecondsInYear;
  double weights = variance * variance / requests;
  for (const Stratum& stratum : strata) {
    downtime += stratum.yearly_downtime();
    variance += stratum.variance();
    weights += stratum.variance() * stratum.variance() / (stratum.size() - 1);
  }
  const double margin =
      weights > 0
          ? compare::student_quantile(0.975, variance * variance / weights) * std::sqrt(variance)
          : 0;
  const auto share = [](double down) { return std::clamp(1 - down / kSecondsInYear, 0.0, 1.0); };
  return {.estimate = share(downtime),
          .low = share(downtime + margin + left_out),
          .high = share(downtime - margin)};
}

}  // namespace

AvailabilityResult estimate_availability(Runner& runner, const Design& design,
                                         const Baseline& baseline, const LoadResult& usual) {
  const LoadResult calm = measure_calm(runner, design, baseline, usual);
  std::vector<Stratum> strata = strata_of(baseline.warm->world(), design);
  const double allowed = (1 - design.requirements.availability.value_or(0.999)) * kSecondsInYear;
  const double left_out =
      add_double_failures(baseline.warm->system(), design.assumptions, allowed / 200, strata);
  const auto draw_two_of_first = [&](std::size_t count) {
    std::vector<std::size_t> draws(2 * std::min(count, strata.size()));
    std::iota(draws.begin(), draws.end(), 0);
    std::vector<Incident> incidents = runner.map(draws, [&](std::size_t i) {
      return draw_incident(design, baseline, strata[i / 2], strata[i / 2].sample.size() + i % 2);
    });
    for (const std::size_t i : draws) strata[i / 2].sample.push_back(std::move(incidents[i]));
    return interval_of(strata, calm.requests, left_out);
  };
  AvailabilityResult result{.figures = draw_two_of_first(strata.size()), .worst = {}, .calm = calm};
  const double required = design.requirements.availability.value_or(0);
  for (int round = 0; round < 8 && result.figures.low < required && required < result.figures.high;
       ++round) {
    std::ranges::stable_sort(strata, std::greater(), &Stratum::variance);
    result.figures = draw_two_of_first(2);
  }
  if (calm.requests.failed > 0) {
    const Fault none{.title = "Requests fail without any fault"};
    const Incident always{.fault = none,
                          .impact = {.run = calm.point.load_run},
                          .downtime_seconds = calm.requests.failed_share() * kSecondsInYear};
    strata.push_back({.fault = none, .per_year = 1, .sample = {always}});
  }
  std::ranges::stable_sort(strata, std::greater(), &Stratum::yearly_downtime);
  for (const Stratum& stratum : strata) {
    const Incident& worst =
        *std::ranges::max_element(stratum.sample, {}, &Incident::downtime_seconds);
    result.figures.causes.push_back({.title = stratum.fault.title,
                                     .per_year = stratum.per_year,
                                     .downtime_seconds = stratum.yearly_downtime(),
                                     .runs = stratum.sample.size(),
                                     .worst = worst.impact.run});
    result.worst.emplace_back(worst.fault, worst.impact);
  }
  return result;
}

}  // namespace review
