#include "labs/analysis/review/incidents/fault_timing.h"

#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/runs/reaction.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

using namespace std::chrono_literals;

// Under the full load, since a light one fills no bulkhead and no pool of workers.
std::optional<Impact> long_outage_at(Experiment experiment, const Baseline& baseline,
                                     const Fault& fault) {
  experiment.set_pace(baseline.warm->pace());
  const core::Time began = experiment.now();
  inject(experiment, fault);
  Impact impact = wait_out(experiment, baseline, began, {});
  impact.run = experiment.evidence(fault.title, began + 1500ms);
  if (!impact.exceeds(baseline.design.requirements.survival->within)) return std::nullopt;
  return impact;
}

// Few requests meet a fault under a light load. Luck may spare them all, or let each retry find another node.
std::optional<Impact> errors_by_chance(const Baseline& baseline, const Fault& fault) {
  constexpr std::int64_t kMostTries = 24;
  Experiment moment = *baseline.warm;
  for (auto tries = std::min(kMostTries, affordable_time(moment) / 10s); tries > 0; --tries) {
    moment.run_for(3130ms);  // Tries that overlap would meet the same requests.
    if (std::optional<Impact> impact = long_outage_at(moment, baseline, fault)) return impact;
  }
  return std::nullopt;
}

// The other nodes of its shard.
Nodes peers_of(const world::System& system, core::NodeId node) {
  const world::Group& group = group_of(system, node);
  const Nodes all = nodes_of(system, group.name);
  Nodes peers = core::equal_share(all, (node - all[0]) / group.shard_size(), group.cluster_count());
  std::erase(peers, node);
  return peers;
}

std::string length_of_outage(const Impact& impact) {
  return impact.recovery ? wording::time(*impact.outage()) : "as long as the run lasts";
}

// An election sometimes takes a second round. The outage should then be longer by only that time, but it may
// pass a threshold, such as that of a breaker. The survivors pause to bring that about.
Doubt gap_in_slow_election(const Baseline& baseline, const Fault& fault, core::Duration outage) {
  Experiment experiment = *baseline.warm;
  const Nodes peers = peers_of(experiment.system(), fault.victims[0]);
  if (peers.empty()) return {};
  const core::Time began = experiment.now();
  inject(experiment, fault);
  experiment.give("pause " + selector_of(experiment.world(), peers));
  experiment.run_for(2 * outage);
  experiment.give("resume " + selector_of(experiment.world(), peers));
  const Impact impact = wait_out(experiment, baseline, began, {});
  if (!impact.exceeds(time_to_resume(baseline.design))) return {};
  return {"But the election may take twice as long. In that case, requests fail for " +
              length_of_outage(impact) + wording::because(impact.outcome.all.reason) +
              " Let calls wait out an election.",
          experiment.evidence(fault.title + ", and the election is slow", began + 1500ms)};
}

// The range from which the nodes of that group draw the time until they stand for election. Empty if they draw none.
core::Span election_timeouts(const world::Group& group) {
  core::Span longest;
  for (const core::SettingInfo& setting : group.kind->settings)
    if (core::Span own; setting.type == core::SettingInfo::Type::span &&
                        core::parse(setting_of(group, setting.name), own) &&
                        own.high > longest.high)
      longest = own;
  return longest;
}

// Two candidates may draw nearly the same time and split the vote (Ongaro, Consensus, 2014, section 9.2). That is
// too rare for the trials to meet, and too common to leave out.
Doubt gap_in_split_vote(const Baseline& baseline, const Fault& fault, const Impact& impact) {
  const world::System& system = baseline.warm->system();
  const auto [shortest, longest] = election_timeouts(group_of(system, fault.victims[0]));
  const bool has_failed = impact.outcome.all.failed > 0;
  const core::Duration wait = from_seconds(impact.outcome.all.percentile_ms(1).value_or(0) / 1000);
  if (shortest == longest || (!has_failed && wait < shortest / 2)) return {};
  // A request fails only if the election outlasts its deadline. Against a limit in seconds, a stall counts too.
  const core::Duration within = baseline.design.requirements.survival->within;
  const core::Duration outage =
      std::max(std::max(wait, longest) + longest - longest_deadline(system),
               has_failed || within > 0s ? *impact.outage() + longest : 0s);
  if (outage <= within) return {};
  return {"the outage lasts up to " + wording::time(outage) +
              " if the vote is split, since a second round takes up to " + wording::time(longest) +
              ". Shorten the election timeout, or allow more time.",
          impact.run};
}

// What is repaired just before that fault: a peer of its node, or another place that has leaders.
std::optional<Fault> earlier_fault(const world::World& world, const Fault& fault) {
  if (fault.type == FaultType::zone_lost || fault.type == FaultType::region_lost)
    for (const Fault& place : faults_of(world, fault.type))
      if (place.target != fault.target && !leaders_among(world, place.victims).empty())
        return place;
  if (fault.type != FaultType::node_dies) return std::nullopt;
  const Nodes peers = peers_of(world.system(), fault.victims[0]);
  // A light load would not fill a cache again.
  if (peers.empty() || is_cache(group_of(world.system(), peers[0]))) return std::nullopt;
  return with_victim(world, fault, peers[0]);
}

// A node that has been repaired may be no spare for a long time: its callers avoid it, or it never rejoins. And a
// failover may leave the leaders where the next fault does more harm.
Doubt gap_in_earlier_repair(const Baseline& baseline, const Fault& fault) {
  const std::optional<Fault> earlier = earlier_fault(baseline.warm->world(), fault);
  if (!earlier) return {};
  Experiment experiment = *baseline.warm;
  experiment.give(earlier->command);
  run_lightly_for(experiment, baseline.patience);
  experiment.give(earlier->repair);
  run_lightly_for(experiment, 1min);
  const bool is_node = fault.type == FaultType::node_dies;
  if (!is_node && has_caches(experiment.system())) warm_up(experiment, baseline.design);
  const core::Time began = experiment.now();
  inject(experiment, fault);
  const Impact impact = wait_out(experiment, baseline, began, {});
  if (!impact.exceeds(time_to_resume(baseline.design))) return {};
  return {"requests fail for " + length_of_outage(impact) + " if " +
              (is_node ? "another of its nodes" : earlier->target) +
              " was repaired a minute earlier" + wording::because(impact.outcome.all.reason) +
              (is_node ? " Let a repaired node take over again sooner."
                       : " Check that it can fail over wherever its leaders are."),
          experiment.evidence(fault.title + " after another was repaired", began + 1500ms)};
}

// Requests keep this pace for as long as the outage may last. After that they are frequent enough to
// show whether every caller has learned of the fault.
std::optional<Impact> late_failures_at(Experiment experiment, const Baseline& baseline,
                                       const Fault& fault, Pace pace) {
  constexpr double kProbeRate = 4;
  const core::Duration within = time_to_resume(baseline.design);
  experiment.set_pace(pace);
  const core::Time began = experiment.now();
  inject(experiment, fault);
  experiment.run_for(std::max<core::Duration>(began + within - experiment.now(), 0s));
  pace.floor = std::min(kProbeRate, baseline.warm->pace().floor);
  experiment.set_pace(pace);
  const double callers = static_cast<double>(
      std::ranges::max(experiment.system().groups, {}, &world::Group::count).count);
  const LoadResult later = measure_window(
      experiment, baseline.design, from_seconds(std::min((20 + 3 * callers) / pace.floor, 120.0)));
  // Where some requests fail by chance, a few prove nothing.
  const std::uint64_t by_chance =
      own_settings(experiment.system(), core::LateEffect::chance).empty()
          ? 0
          : 2 + later.outcome.all.ended() / 200;
  if (later.outcome.all.failed <= by_chance || !is_worse(later.outcome, baseline.calm.outcome))
    return std::nullopt;
  const core::Time last = *later.outcome.all.last_failure;
  return Impact{.outcome = later.outcome,
                .recovery = last - began,
                .run = experiment.evidence(fault.title, last)};
}

// At their real rate, the same number of failures is a longer outage.
std::map<std::string, double> time_to_fail_as_often(const Baseline& baseline,
                                                    const outcome::Outcome& late) {
  std::map<std::string, double> rates, times;
  for (const world::Group& users : baseline.warm->system().groups)
    if (baseline.warm->sends_load(users))
      for (const auto& [endpoint, rate] : request_rates(users)) rates[endpoint] += rate;
  for (const auto& [endpoint, requests] : late.endpoints)
    if (rates.contains(endpoint))
      times[class_name(endpoint)] = static_cast<double>(requests.failed) / rates[endpoint];
  return times;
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
  for (const Experiment& phase : baseline.in_release)
    if (!worse) worse = long_outage_at(phase, baseline, fault);
  const core::Duration cycle = longest_cycle(baseline.design.system),
                       spare = within - *impact.outage();
  const bool is_election = fault.type == FaultType::node_dies &&
                           !leaders_among(baseline.warm->world(), fault.victims).empty();
  if (is_election && impact.outage() > 0s && 8 * *impact.outage() < within &&
      impact.later_risk.empty())
    impact.later_risk = gap_in_slow_election(baseline, fault, *impact.outage());
  // A split vote takes another round, and then perhaps a third.
  if (spare < cycle || (is_election && spare < 2 * *impact.outage())) {
    const core::Duration step = within == 0s
                                    ? cycle / kMomentsWithoutErrors
                                    : std::max(spare < cycle ? spare / 8 : 0s, cycle / kMaxMoments);
    Experiment moment = *baseline.warm;
    slow_down_for(moment, cycle);
    for (core::Duration waited = step; waited < cycle && !worse; waited += step) {
      moment.run_for(step);
      worse = long_outage_at(moment, baseline, fault);
    }
  }
  if (!worse && within == 0s) worse = errors_by_chance(baseline, fault);
  if (!worse && impact.bad_odds.empty()) impact.bad_odds = gap_in_earlier_repair(baseline, fault);
  if (!worse && is_election && impact.bad_odds.empty())
    impact.bad_odds = gap_in_split_vote(baseline, fault, impact);
  if (!worse) return;
  worse->lost_messages = impact.lost_messages;
  worse->detection = impact.detection;
  impact = *worse;
}

void try_real_rate(const Baseline& baseline, const Fault& fault, Impact& impact) {
  constexpr int kMoments = 6;
  constexpr double kLightRate = 100;
  if (baseline.is_real_mix || impact.recovery == 0s ||
      impact.exceeds(time_to_resume(baseline.design)))
    return;
  // If a third of the requests are enough to teach the callers, luck does not matter.
  if (!late_failures_at(*baseline.warm, baseline, fault,
                        {.factor = 1 / 3.0, .ceiling = kLightRate}))
    return;
  Experiment moment = *baseline.warm;
  for (int i = 0; i < kMoments; ++i, moment.run_for(170ms))
    if (const std::optional<Impact> late =
            late_failures_at(moment, baseline, fault, {.ceiling = 10 * kLightRate})) {
      impact.recovery = late->recovery;
      impact.repaired_after.reset();
      impact.run = late->run;
      impact.late_seconds = time_to_fail_as_often(baseline, late->outcome);
      return;
    }
}

}  // namespace review
