#include "labs/analysis/review/incidents/availability.h"

#include <cmath>
#include <numeric>

#include "labs/analysis/compare/student_t.h"
#include "labs/analysis/review/incidents/long_outage.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/periods.h"
#include "labs/analysis/review/trials/rare_requests.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

using namespace std::chrono_literals;

constexpr char kCalmFailures[] = "Requests fail without any fault";

struct Incident {
  Fault fault;
  Impact impact;
  std::map<std::string, double> downtimes{};  // In seconds, by class of requests.

  std::map<std::string, Downtime> aftermath{};  // Of the repair.

  // What goes on failing does so until the repair.
  void add(const Impact& phase, double repair_seconds) {
    for (const auto& [name, downtime] : phase.downtimes)
      downtimes[name] +=
          downtime.seconds +
          downtime.lasting_share * std::max(0.0, repair_seconds - seconds(phase.onset));
  }
  // What fails even after the repair is estimated to need another one.
  void add_aftermath(const Impact& phase, double repair_seconds) {
    add(phase, repair_seconds);
    aftermath = phase.downtimes;
  }
  double downtime(const std::string& name) const {
    return downtimes.contains(name) ? downtimes.at(name) : 0;
  }
};

// One fault, or two that overlap.
struct Hazard {
  Fault first;
  std::optional<Fault> second{};
  double per_year = 0;
};

struct Stratum {
  std::string title;
  std::vector<Hazard> hazards{};  // Each draw takes one, by its rate.
  std::vector<Incident> sample{};
  // The trial of this fault, if it has `late_seconds`. Each draw adds those.
  std::optional<Impact> late{};
  bool is_settled = false;  // Some incident of it lasts until the repair, so chance hardly matters.
  bool may_fail_later = false;  // Than its trials have lasted, but before the repair.

  double size() const { return static_cast<double>(sample.size()); }
  bool has_pairs() const { return hazards.front().second.has_value(); }
  double per_year() const {
    double sum = 0;
    for (const Hazard& hazard : hazards) sum += hazard.per_year;
    return sum;
  }
  double yearly_downtime(const std::string& name) const {
    double mean = 0;
    for (const Incident& incident : sample) mean += incident.downtime(name) / size();
    return per_year() * mean;
  }
  double variance(const std::string& name) const {  // Of that.
    double squares = 0;
    for (const Incident& incident : sample) {
      const double deviation = per_year() * incident.downtime(name) - yearly_downtime(name);
      squares += deviation * deviation;
    }
    return sample.size() < 2 ? 0 : squares / (size() - 1) / size();
  }
  // No run shows that an outage ends which has outlasted its repair. At worst it takes a week.
  double unended_downtime(const std::string& name) const {
    double share = 0;
    for (const Incident& incident : sample)
      if (incident.aftermath.contains(name))
        share += incident.aftermath.at(name).lasting_share / size();
    return per_year() * share * kWeek;
  }
  // The most that pairs which no draw has met could add. By the rule of three, n draws without an
  // outage show only that fewer than 3 in n have one.
  double unseen_downtime(double repair_seconds, const std::string& name = kAllRequests) const {
    if (may_fail_later) return std::max(0.0, per_year() * repair_seconds - yearly_downtime(name));
    if (!has_pairs() || (hazards.size() == 1 && !sample.empty())) return 0;
    return per_year() * repair_seconds / 2 * 3 / std::max(3.0, size());
  }
};

// Such as a timer that resets a quota or refills a stock.
bool prepares_for_requests(const world::System& system, const std::string& timer_group) {
  const DataUses uses = trace_data(system);
  return std::ranges::any_of(uses, [&](const DataUse& write) {
    return write.origin->name == timer_group && write.writes() &&
           std::ranges::any_of(uses, [&](const DataUse& use) {
             return use.timing == DataUse::Timing::awaited && use.meets(write);
           });
  });
}

// A log drops old messages, but a queue that is full refuses new ones. A relay's backlog has no broker yet.
bool can_refuse_handlers(const world::System& system, const std::string& broker) {
  return !broker.empty() && system.find(broker)->kind->descriptor.data.max_age.empty();
}

// Of many shards, only some are tried. Each of the others is taken to do the harm of the next busier one that was.
void weigh_by_calls(const Baseline& baseline, Stratum& stratum) {
  const auto calls_to = [&](core::NodeId node) {
    const outcome::NodeLoad& load = baseline.calm.outcome.nodes.at(node - 1);
    return static_cast<double>(std::max(load.calls, load.answered));
  };
  const Nodes& all = stratum.hazards[0].first.alike;
  if (all.size() <= stratum.sample.size()) return;
  std::map<const Incident*, double> weights;
  for (const core::NodeId node : all) {
    const auto distance = [&](const Incident& tried) {
      const double more = calls_to(tried.fault.victims[0]) - calls_to(node);
      return std::tuple(tried.fault.victims[0] != node, more < -0.2 * calls_to(node),
                        std::abs(more));
    };
    weights[&*std::ranges::min_element(stratum.sample, {}, distance)] +=
        stratum.size() / static_cast<double>(all.size());
  }
  for (Incident& incident : stratum.sample)
    for (auto& [name, downtime] : incident.downtimes) downtime *= weights[&incident];
}

// Those of a role that get far more than their share of some group's calls, or whose trial has done far
// more harm than that of another.
Nodes prominent_nodes(const Baseline& baseline, const Stratum& stratum) {
  const Nodes& all = stratum.hazards[0].first.alike;
  std::set<core::NodeId> prominent;
  for (const outcome::Connection& connection : baseline.calm.outcome.connections) {
    std::map<core::NodeId, double> calls;
    double mean = 0;
    for (const outcome::Leg& leg : connection.legs)
      calls[leg.callee] += static_cast<double>(leg.calls);
    for (const core::NodeId node : all) mean += calls[node] / static_cast<double>(all.size());
    for (const core::NodeId node : all)
      if (calls[node] > 1.4 * mean + 4 * std::sqrt(mean)) prominent.insert(node);
  }
  for (const Incident& one : stratum.sample)
    for (const Incident& other : stratum.sample)
      for (const auto& [name, downtime] : one.downtimes)
        if (!all.empty() && downtime > 4 * other.downtime(name) + 2)
          prominent.insert(one.fault.victims[0]);
  return {prominent.begin(), prominent.end()};
}

Stratum narrowed_to(const Nodes& nodes, const world::World& world, Stratum stratum) {
  Hazard& hazard = stratum.hazards[0];
  hazard.per_year *=
      static_cast<double>(nodes.size()) / static_cast<double>(hazard.first.alike.size());
  hazard.first = with_victim(world, hazard.first, nodes[0]);
  hazard.first.alike = nodes;
  return stratum;
}

// Its trials had no repair, and all began at the same moment, so it is drawn anew. A few draws could
// all hit standbys, and so the nodes that matter most get draws of their own.
std::vector<Stratum> strata_to_draw(const Baseline& baseline, Stratum stratum) {
  const Nodes prominent = prominent_nodes(baseline, stratum);
  Nodes others;
  std::ranges::set_difference(stratum.hazards[0].first.alike, prominent,
                              std::back_inserter(others));
  stratum.sample.clear();
  if (prominent.empty() || others.empty()) return {stratum};
  const world::World& world = baseline.warm->world();
  std::vector parts{narrowed_to(prominent, world, stratum), narrowed_to(others, world, stratum)};
  parts[0].title += " (most used)";
  parts[1].title += " (less used)";
  return parts;
}

std::vector<Stratum> single_strata(const Baseline& baseline,
                                   const std::vector<std::pair<Fault, Impact>>& singles) {
  const Design& design = baseline.design;
  const Assumptions& assumed = design.assumptions;
  std::vector<Stratum> strata;
  for (const auto& [fault, impact] : singles) {
    const auto units = static_cast<double>(std::max<std::size_t>(fault.alike.size(), 1));
    if (strata.empty() || strata.back().title != fault.title)
      strata.push_back({.title = fault.title,
                        .hazards = {{.first = fault,
                                     .per_year = units * failures_per_year(assumed, fault.type)}}});
    Stratum& stratum = strata.back();
    stratum.sample.push_back({.fault = fault, .impact = impact});
    stratum.sample.back().add(impact, seconds(assumed.repair_time));
    if (!impact.late_seconds.empty() && !stratum.late) stratum.late = impact;
    if (!impact.recovery) stratum.is_settled = true;
    stratum.may_fail_later |=
        (!impact.unmissed.empty() && !stratum.is_settled) || !impact.later_risk.empty() ||
        prepares_for_requests(design.system, impact.stopped_job) ||
        (impact.backlog && can_refuse_handlers(design.system, impact.backlog->broker));
  }
  std::vector<Stratum> all;
  for (Stratum& stratum : strata) {
    if (stratum.is_settled) weigh_by_calls(baseline, all.emplace_back(std::move(stratum)));
    else std::ranges::move(strata_to_draw(baseline, stratum), std::back_inserter(all));
  }
  return all;
}

// Such as a primary and its monitor, or a log and its controller.
bool belong_together(const world::System& system, const Fault& one, const Fault& other) {
  const world::Group *a = system.find(one.target), *b = system.find(other.target);
  if (a == nullptr || b == nullptr) return false;
  return a == b || a->kind->descriptor.companion.kind == b->kind->name ||
         b->kind->descriptor.companion.kind == a->kind->name;
}

// Such as two zones that each have a replica.
bool take_different_copies(const world::System& system, const Fault& one, const Fault& other) {
  for (const core::NodeId a : one.victims)
    for (const core::NodeId b : other.victims)
      if (a != b && &group_of(system, a) == &group_of(system, b) && holds_data(group_of(system, a)))
        return true;
  return false;
}

// A second fault strikes before the first is repaired. Faults that belong together get strata of their
// own, since they are the likeliest to do harm. All other pairs are the last stratum.
std::vector<Stratum> pair_strata(const Baseline& baseline, const std::vector<Stratum>& singles) {
  const world::World& world = baseline.warm->world();
  const double exposure = seconds(baseline.design.assumptions.repair_time) / kSecondsInYear;
  std::vector<Stratum> strata;
  Stratum copies{.title = "Two places that hold the same data fail"},
      others{.title = "Two other faults overlap"};
  for (const Stratum& earlier : singles)
    for (const Stratum& later : singles) {
      const Fault &first = earlier.hazards[0].first, &second = later.hazards[0].first;
      Hazard pair{.first = first,
                  .second = second,
                  .per_year = earlier.per_year() * exposure * later.per_year()};
      if (&earlier == &later)
        pair.per_year *= 1 - 1 / std::max(1.0, static_cast<double>(first.alike.size()));
      // Only two nodes of the same shard do more harm together than each does alone.
      if (const world::Group* const group = world.system().find(first.target);
          group != nullptr && first.target == second.target && group->shard_size() > 1)
        pair.per_year *=
            static_cast<double>(group->shard_size() - 1) / static_cast<double>(group->count - 1);
      if (pair.per_year == 0) continue;
      if (!belong_together(world.system(), first, second)) {
        (take_different_copies(world.system(), first, second) ? copies : others)
            .hazards.push_back(pair);
        continue;
      }
      const std::string title = overlap(world, first, second).title;
      auto stratum = std::ranges::find(strata, title, &Stratum::title);
      if (stratum == strata.end()) stratum = strata.insert(stratum, {.title = title});
      stratum->hazards.push_back(pair);
    }
  if (!copies.hazards.empty()) strata.push_back(copies);
  if (!others.hazards.empty()) strata.push_back(others);
  return strata;
}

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

// Enough requests to see three failures at the allowed rate, as far as that is affordable.
LoadResult measure_calm(const Baseline& baseline, const LoadResult& usual) {
  const std::optional<double> required = baseline.design.requirements.availability;
  if (!required) return usual;
  Experiment experiment = *baseline.warm;
  const double length = std::min(
      {3 / (1 - *required) / experiment.rarest_rate(), 100'000 / experiment.rate(), 1200.0});
  const auto has_enough = [&](const outcome::Endpoint& endpoint) {
    return static_cast<double>(endpoint.requests.ended()) >= length * experiment.rarest_rate();
  };
  const bool is_known = length <= seconds(usual.usage.length) &&
                        std::ranges::all_of(usual.outcome.endpoints, has_enough);
  LoadResult calm =
      is_known ? usual : measure_window(experiment, baseline.design, from_seconds(length));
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
      unseen += stratum.unseen_downtime(repair_seconds(), name) + stratum.unended_downtime(name);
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
  std::vector<Stratum> strata = single_strata(baseline, runner.map(singles, with_catch_up));
  std::ranges::move(pair_strata(baseline, strata), std::back_inserter(strata));
  return AvailabilitySurvey(runner, baseline, measure_calm(baseline, usual), std::move(strata))
      .run();
}

bool faults_at_peak_matter(const Design& design, const LoadResult& peak,
                           const Availability& usual) {
  constexpr double kNotable = 0.05, kBusy = 0.4;
  const double weight = weight_of_peak(design.requirements);
  double faults = 0;  // In a year. At worst, each of them fails all requests of the peak.
  for (const Availability::Cause& cause : usual.causes) faults += cause.per_year;
  const double worst = weight * faults * seconds(design.assumptions.repair_time) / kSecondsInYear,
               spare = usual.low - *design.requirements.availability;
  return weight > kNotable || (peak.point.utilization > kBusy && spare >= 0 && worst > spare);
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
       {&Availability::estimate, &Availability::low, &Availability::high}) {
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
