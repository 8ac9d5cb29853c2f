#include "labs/analysis/review/incidents/faults.h"

#include <cmath>

#include "labs/analysis/review/incidents/background_work.h"
#include "labs/analysis/review/incidents/long_outage.h"
#include "labs/analysis/review/runs/aged_system.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/runs/periods.h"
#include "labs/analysis/review/runs/reaction.h"
#include "labs/analysis/review/trials/jobs.h"
#include "labs/analysis/review/wording.h"
#include "mechanisms/interfaces/endpoint/versions.h"

namespace review {
namespace {

using namespace std::chrono_literals;

std::optional<core::Duration> detection_time(const Experiment& experiment, const Fault& fault,
                                             core::Time began) {
  const std::optional<core::Time> noticed = experiment.detections().first_after(
      began, [&](core::NodeId node) { return std::ranges::count(fault.victims, node) == 0; });
  return noticed ? std::optional(*noticed - began) : std::nullopt;
}

void set_lasting(Impact& impact, const Baseline& baseline, const outcome::Outcome& end) {
  impact.recovery.reset();
  impact.needs_job = false;
  impact.outcome = end;
  impact.busiest = busiest_of(baseline.calm.system, end);
  for (const auto& [name, share] : excess_failures(end, baseline))
    impact.downtimes[name].lasting_share = share;
}

core::Duration stall_of(const outcome::Requests& requests, const outcome::Requests& calm) {
  const double longest_ms = requests.percentile_ms(1).value_or(0);
  if (longest_ms <= 2 * latency_ms(calm, 0.99) + 50) return {};
  return std::chrono::milliseconds(std::lround(longest_ms - latency_ms(calm, 0.5)));
}

// Each endpoint has its own usual latency, so that a slow one hides no other's wait.
core::Duration stall_between(const Experiment& experiment, core::Time from, core::Time until,
                             const outcome::Outcome& calm) {
  core::Duration longest{};
  for (const auto& [endpoint, usual] : calm.endpoints)
    longest = std::max(
        longest, stall_of(experiment.account().requests(from, until, {.endpoints = {endpoint}}),
                          usual.ended() > 0 ? usual : calm.all));
  return longest;
}

// Until the users have recovered, or the patience is over.
Impact watch(Experiment& experiment, const Baseline& baseline, core::Time began,
             core::Duration patience) {
  const core::Duration slice = baseline.quiet / 4;
  const outcome::Account& account = experiment.account();
  const outcome::Outcome& calm = baseline.calm.outcome;
  core::Time judged = began, last_failure = began;
  while (last_failure - began <= patience && judged - last_failure < baseline.quiet) {
    experiment.run_for(slice);
    for (; judged + slice <= account.settled_until(); judged += slice)
      if (const outcome::Outcome part = account.between(judged, judged + slice);
          is_worse(part, calm))
        last_failure = *part.all.last_failure;
  }
  Impact impact{
      .outcome = account.between(began, judged),
      .recovery = last_failure - began,
      .stall = stall_between(experiment, last_failure, last_failure + slice, calm),
      .busiest = busiest_of(experiment.system(), account.between(judged - baseline.quiet, judged))};
  for (const auto& [name, share] : excess_failures(impact.outcome, baseline))
    impact.downtimes[name].seconds = share * seconds(judged - began);
  // A wait that goes on is not that of a failover.
  if (stall_between(experiment, judged - slice, judged, calm) > impact.stall / 2) impact.stall = {};
  if (last_failure - began > patience)
    set_lasting(impact, baseline, account.between(began + patience * 2 / 3, judged));
  return impact;
}

// Subscribers get as long as the users to find out what has happened.
void check_headroom(Experiment& experiment, const Baseline& baseline, core::Time began,
                    Impact& impact) {
  Effort effort = kBriefEffort;
  effort.shortest = baseline.shortest_window;
  LoadResult load = measure_until_stable(experiment, baseline.design, effort);
  const auto starved = [&] { return starved_subscription(load, baseline.calm.outcome); };
  if ((!load.point.holds || starved()) && load.outcome.from < began + baseline.patience) {
    experiment.run_for(std::max(began + baseline.patience - experiment.now(), core::Duration{}));
    load = measure_until_stable(experiment, baseline.design, effort);
  }
  impact.backlog = starved();
  add_timers(experiment, baseline.design, baseline.patience, load);
  add_job_backlogs(experiment, baseline.design, load);
  impact.fallback = failing_action(load.system, load.actions, 0.1);
  if (load.point.holds && load.worst_job.all.failed > 10 + 3 * baseline.job_failures &&
      is_worse(load.worst_job, baseline.calm.outcome)) {
    set_lasting(impact, baseline, load.worst_job);
    impact.needs_job = true;
  }
  if (load.point.holds) return;
  const bool piles_up = load.queue.rises();
  impact.busiest = load.busiest;
  if (is_worse(load.outcome, baseline.calm.outcome)) {
    set_lasting(impact, baseline, load.outcome);
    impact.needs_job = load.outcome.from == load.worst_job.from;
  } else if (piles_up && load.queue.subscription) {
    impact.backlog = load.queue.subscription;
  } else if (piles_up && !load.queue.relay.empty() && load.over_limit.empty()) {
    // No user waits for a relay.
    impact.backlog.emplace().subscriber = load.queue.relay;
  } else if (piles_up || !load.over_limit.empty()) {
    set_lasting(impact, baseline, load.outcome);
    impact.downtimes[kAllRequests].lasting_share =
        1;  // Once the queue is longer than anyone waits.
  }
}

// Many values expire at once, and the survivors may not take the misses that the whole system does.
void check_stampede(Experiment& experiment, const Baseline& baseline, core::Time began,
                    Impact& impact) {
  for (const Experiment& moment : baseline.before_expiry) {
    if (moment.now() <= experiment.now()) continue;
    run_lightly_for(experiment, moment.now() - experiment.now());
    const outcome::Outcome during = measure_window(experiment, baseline.design, 2s).outcome;
    if (during.all.failed < 5) continue;
    Experiment whole = moment;
    if (is_worse(during, measure_window(whole, baseline.design, 2s).outcome))
      impact.recovery = *during.all.last_failure - began;
  }
}

void check_expiry(Experiment& experiment, const Baseline& baseline, core::Time began,
                  Impact& impact) {
  const core::Duration horizon =
      std::min(horizon_of(experiment.system()).length, baseline.design.assumptions.longest_run);
  const core::Time from = experiment.now();
  if (began + horizon + 1s <= from) return;
  if (baseline.design.requirements.survival) check_stampede(experiment, baseline, began, impact);
  const Pace pace = experiment.pace();
  slow_down_for(experiment, horizon);
  experiment.run_for(std::max<core::Duration>(began + horizon + 1s - experiment.now(), 0s));
  experiment.set_pace({.floor = pace.floor, .ceiling = 20});
  const LoadResult end =
      measure_until_stable(experiment, baseline.design, {.shortest = baseline.quiet});
  experiment.set_pace(pace);
  if (end.queue.grows() && end.queue.subscription) impact.backlog = end.queue.subscription;
  if (!end.failures.are_too_many() || !is_worse(end.outcome, baseline.calm.outcome)) return;
  set_lasting(impact, baseline, end.outcome);
  const core::Duration step = (end.outcome.from - from) / 60 + 1ms;
  core::Time onset = from;
  while (onset < end.outcome.from &&
         !is_worse(experiment.account().between(onset, onset + step), baseline.calm.outcome))
    onset += step;
  impact.onset = onset - began;
  impact.onset_factor =
      shortening_behind(baseline.design.system, experiment.system(), impact.onset);
}

// The requests that still succeed may live on cached values or credentials, or fill a queue that nobody reads.
void follow_partial_outage(Experiment& experiment, const Baseline& baseline, core::Time began,
                           Impact& impact) {
  if (impact.outcome.all.failed_share() > 0.95) return;
  for (const outcome::Subscription& messages : impact.outcome.subscriptions)
    if (2 * messages.processed < messages.published) impact.backlog = messages;
  const Assumptions& assumed = baseline.design.assumptions;
  const core::Duration wait =
      began +
      std::min({horizon_of(experiment.system()).length, assumed.longest_run, assumed.repair_time}) +
      1s - experiment.now();
  if (began + baseline.patience > experiment.now() + wait) return;
  const Pace pace = experiment.pace();
  if (wait > 0s) run_lightly_for(experiment, wait);
  experiment.set_pace({.floor = pace.floor, .ceiling = 100});
  const outcome::Outcome end =
      measure_window(experiment, baseline.design, 2 * baseline.quiet).outcome;
  experiment.set_pace(pace);
  if (!is_worse(end, impact.outcome)) return;
  impact.gets_worse = end.all.failed_share() > 2 * impact.outcome.all.failed_share();
  impact.outcome = end;
  for (const auto& [name, share] : excess_failures(end, baseline))
    impact.downtimes[name].lasting_share = std::max(impact.downtimes[name].lasting_share, share);
}

bool is_being_released(const world::Group& group) {
  return number_of(group, versions::kWantedSetting) > 1;
}

// A node that restarts for its new version is no spare. Each phase begins when some node changes its role.
std::vector<Experiment> phases_of_release(Experiment experiment, const Design& design) {
  constexpr std::size_t kMaxPhases = 8;
  warm_up(experiment, design);
  std::vector<Experiment> phases{experiment};
  experiment.set_pace({.ceiling = 20});
  const core::Time end = experiment.now() + 2 * kLongestPatience;
  const std::uint64_t last_event = experiment.world().event_count() + kBriefEffort.events;
  while (phases.size() < kMaxPhases && experiment.now() < end &&
         experiment.world().event_count() < last_event) {
    experiment.run_for(1s);
    if (has_adapted(experiment, phases.back())) phases.push_back(experiment);
  }
  return phases;
}

// The worst moment for a node to die is when others must wait for its lock to expire.
void await_use_of_lock(Experiment& experiment, const Baseline& baseline, const Nodes& victims) {
  for (const core::NodeId victim : victims) {
    const world::Group& group = group_of(experiment.system(), victim);
    if (!takes_locks(group)) continue;
    if (const auto job = std::ranges::find(baseline.jobs, group.name, &Period::group);
        job != baseline.jobs.end() && !is_started_early(*job))
      run_lightly_for(experiment, job->length - (experiment.now() - core::kStart) % job->length);
    experiment.start_rare_jobs();
    const auto await_next_role = [&](Experiment& run) {
      const auto role = [&] {
        const world::AnyNode* const node = run.world().node(victim);
        return node != nullptr ? node->role_info().role : "";
      };
      const std::string_view before = role();
      for (const core::Time until = run.now() + baseline.quiet;
           run.now() < until && role() == before;)
        run.run_for(1ms);
      return role() != group.kind->descriptor.usual_role;
    };
    if (!await_next_role(experiment)) await_next_role(experiment);
    // From waiting for the lock to holding it.
    if (Experiment ahead = experiment; await_next_role(ahead)) await_next_role(experiment);
    return;
  }
}

// The endpoint of which a far larger share is declined. Empty if there is none.
std::string declines_more(const outcome::Outcome& outcome, const outcome::Outcome& usual) {
  RequestClasses before = request_classes(usual);
  for (const auto& [name, requests] : request_classes(outcome)) {
    const auto answered = static_cast<double>(requests.answered());
    const double expected = answered * static_cast<double>(before[name].declined) /
                            std::max(1.0, static_cast<double>(before[name].answered()));
    if (static_cast<double>(requests.declined) >
        expected + 4 * std::sqrt(expected) + 3 + 0.02 * answered)
      return name;
  }
  return "";
}

// To be declined is no failure, unless a fault has taken what the check looks for. Stocks also run out
// without one, so the run is compared with its twin.
Doubt gap_in_declines(const Baseline& baseline, const Fault& fault) {
  Experiment broken = *baseline.warm, whole = *baseline.warm;
  const core::Time limit = whole.now() + time_to_resume(baseline.design);
  inject(broken, fault);
  const auto measure = [&](Experiment& run) {
    run.run_for(std::max<core::Duration>(limit - run.now(), 0s));
    return measure_window(run, baseline.design, baseline.quiet);
  };
  const LoadResult after = measure(broken);
  const std::string name = declines_more(after.outcome, measure(whole).outcome);
  if (name.empty()) return {};
  return {"But far more of the " + name +
              " are declined than without that fault. Keep what their check needs in a store.",
          after.point.run};
}

// A proxy may have another group to turn to, and a handler may have a fallback.
bool cannot_do_without(world::Group caller, const world::Group& callee) {
  if (std::ranges::count(caller.to, callee.name) == 0 || callee.contract.offer.is_side_cache ||
      callee.kind->descriptor.provides.contains(core::Interface::telemetry))
    return false;
  bool is_needed =
      is_cache(caller) || (!caller.kind->calls_interfaces() && !callee.kind->calls_interfaces());
  change_actions(caller, [&](const handlers::Action& action) {
    is_needed |= (action.group == callee.name && !action.fallback) ||
                 (action.undo && action.undo->group == callee.name);
  });
  return is_needed;
}

// A buffer, a cache or a clock can hide that for longer than any run.
std::string needed_group_among(const world::System& system, const Nodes& victims) {
  const auto is_gone = [&](const world::Group& group) {
    return std::ranges::includes(victims, nodes_of(system, group.name));
  };
  // The keys of one shard in many are asked for too seldom to be missed at once. Nobody calls a
  // relay, and its messages may be few among those of their topic. A subscriber may get none at all
  // until something is undone.
  for (const world::Group& group : system.groups) {
    const Nodes nodes = nodes_of(system, group.name);
    const bool takes_messages =
        (group.kind->descriptor.reads_change_feed && !group.kind->descriptor.archives_store) ||
        std::ranges::any_of(group.connections, &core::Connection::subscribes);
    if (takes_messages && is_gone(group)) return group.name;
    const auto needs_it = [&](const world::Group& caller) {
      return cannot_do_without(caller, group);
    };
    if (group.kind->has_local_store && group.copies() == 1 && group.count > 1 &&
        std::ranges::find_first_of(victims, nodes) != victims.end() &&
        std::ranges::any_of(system.groups, needs_it))
      return group.name;
    if (group.shards < 2 ||
        !(group.kind->has_local_store || std::ranges::any_of(system.groups, needs_it)))
      continue;
    for (std::size_t first = 0; first < nodes.size(); first += group.shard_size())
      if (std::ranges::includes(victims, std::span(nodes).subspan(first, group.shard_size())))
        return group.name;
  }
  for (const world::Group& callee : system.groups)
    for (const world::Group& caller : system.groups)
      if (is_gone(callee) && !is_gone(caller) && cannot_do_without(caller, callee))
        return callee.name;
  return "";
}

// One shard stands for all in these trials, but a timer or a subscriber may use only a few keys, which lie in another.
std::string group_with_leaderless_shard(const world::World& world, const Nodes& victims) {
  const world::System& system = world.system();
  for (const DataUse& use : trace_data(system)) {
    if (use.timing == DataUse::Timing::awaited || use.store == nullptr || use.action.fallback ||
        use.store->cluster_count() == 1 || use.store->kind->leading_role.empty())
      continue;
    const Nodes nodes = nodes_of(system, use.store->name);
    for (std::size_t first = 0; first < nodes.size(); first += use.store->shard_size())
      if (const auto shard = std::span(nodes).subspan(first, use.store->shard_size());
          std::ranges::find_first_of(victims, shard) != victims.end() &&
          leaders_among(world, {shard.begin(), shard.end()}).empty())
        return use.store->name;
  }
  return "";
}

// Requests that are made more frequent than this would use up a quota that the real ones do not.
double highest_floor(const Design& design) {
  double floor = std::numeric_limits<double>::infinity();
  const world::System system = system_under_load(design, design.requirements.load);
  for (const DataUse& use : trace_data(system))
    if (use.action.limit && !use.has_new_keys() && is_users(*use.origin) && use.amount() > 0)
      floor =
          std::min(floor, std::max(use.rate, static_cast<double>(*use.action.limit) / use.amount() *
                                                 variants_of(use.key, *use.origin) /
                                                 seconds(design.assumptions.longest_run)));
  return floor;
}

}  // namespace

bool takes_locks(const world::Group& group) {
  return std::ranges::any_of(
      group.connections, [](const core::Connection& to) { return to.calls && to.offer.is_lock(); });
}

bool has_adapted(const Experiment& one, const Experiment& other) {
  const auto roles_in = [](const Experiment& run, const world::Group& group) {
    std::multiset<std::string_view> roles;
    for (const core::NodeId id : nodes_of(run.system(), group.name))
      if (const world::AnyNode* const node = run.world().node(id))
        roles.insert(node->role_info().role);
    return roles;
  };
  return std::ranges::any_of(one.system().groups, [&](const world::Group& group) {
    return !is_users(group) && roles_in(one, group) != roles_in(other, group);
  });
}

bool is_worse(const outcome::Outcome& outcome, const outcome::Outcome& calm) {
  if (outcome.all.failed == 0) return false;
  RequestClasses usual = request_classes(calm);
  for (const auto& [name, requests] : request_classes(outcome)) {
    const double share = std::max(usual[name].failed_share(), calm.all.failed_share());
    const double expected = share * static_cast<double>(requests.ended());
    if (static_cast<double>(requests.failed) >
        expected + 4 * std::sqrt(expected) + (expected > 0 ? 1 : 0))
      return true;
  }
  return false;
}

std::map<std::string, double> excess_failures(const outcome::Outcome& outcome,
                                              const Baseline& baseline) {
  RequestClasses usual = request_classes(baseline.calm.outcome);
  std::map<std::string, double> shares;
  for (const auto& [name, requests] : request_classes(outcome))
    shares[name] = std::max(0.0, requests.failed_share() - usual[name].failed_share());
  return shares;
}

std::optional<core::Duration> excessive_wait(const Experiment& experiment, const Baseline& baseline,
                                             core::Time since) {
  const auto& required = baseline.design.requirements.survival;
  const outcome::Outcome& calm = baseline.calm.outcome;
  const core::Duration wait = stall_between(experiment, since, experiment.now(), calm);
  if (!required || required->within == 0s || wait <= required->within) return std::nullopt;
  // A wait may also need no fault, as behind a timer.
  Experiment control = *baseline.warm;
  control.start_rare_jobs();
  run_lightly_for(control, experiment.now() - control.now());
  if (stall_between(control, baseline.warm->now(), control.now(), calm) > wait / 2)
    return std::nullopt;
  return wait;
}

core::Duration time_to_resume(const Design& design) {
  const Requirements::Survival usual{}, required = design.requirements.survival.value_or(usual);
  return required.within > 0s ? required.within : usual.within;
}

Baseline::Baseline(Runner& runner, const Design& reviewed, const LoadResult& load)
    : design(reviewed), jobs(load.jobs), job_failures(load.worst_job.all.failed) {
  const double required =
      std::max(design.requirements.load, std::min(load.point.rate, kCostlyPeak));
  rate = std::min(required, design.assumptions.simulated_rate);
  surge = std::max(1.0, load.point.rate / rate);
  double chance = 0;  // That a request fails without any fault, as the design declares.
  for (const OwnSetting& own : own_settings(design.system, core::LateEffect::chance))
    chance += number_of(*own.group, own.name);
  core::Time users_began;
  const double highest = highest_floor(design);
  for (const double wanted : {20.0, 5.0, 1.0, 0.1, 0.0}) {
    const double floor = std::min(wanted, highest);
    warm.emplace(runner, design, required);
    is_real_mix = floor <= warm->rarest_rate();
    warm->set_pace({.floor = floor});
    users_began = warm->now();
    const Experiment cold = *warm;
    warm_up(*warm, design);
    if (has_adapted(*warm, cold)) await_scaling_in(*warm, design, kBriefEffort.events);
    calm = measure_until_stable(*warm, design, {.requests = 1000, .events = kBriefEffort.events});
    const bool has_scaled_out = surge == 1 && load.settled && has_adapted(*warm, *load.settled) &&
                                std::ranges::none_of(warm->system().groups, takes_locks);
    const bool is_faithful =
        calm.point.holds && !has_scaled_out &&
        (calm.failures.requests.failed_share() < 3 * chance ||
         !is_worse(calm.outcome, load.outcome)) &&
        calm.point.utilization <= std::max(0.2, load.point.utilization / surge + 0.05);
    if (is_real_mix || is_faithful) break;
  }
  // Otherwise the first such failure would be blamed on a fault.
  if (chance > 0 && calm.outcome.all.failed == 0) {
    Experiment ahead = *warm;
    LoadResult longer = measure_up_to(ahead, design, from_seconds(5 / chance / warm->rarest_rate()),
                                      kBriefEffort.events / 2);
    if (longer.outcome.all.failed > 0) calm = std::move(longer);
  }
  write_rate = warm->write_rate();
  shortest_window = shortest_window_for(design, surge * warm->rate());
  const double enough = std::max(300 / warm->rate(), 30 / warm->rarest_rate());
  quiet = std::chrono::seconds(static_cast<int>(std::clamp(enough, 2.0, 120.0)));
  const core::Duration within =
      design.requirements.survival.value_or(Requirements::Survival{}).within;
  patience = std::max<core::Duration>({10s, within, quiet});
  for (const Period& ttl : cache_lifetimes(warm->system()))
    if (const core::Duration wait = users_began + ttl.length - warm->now();
        wait > 0s && wait < design.assumptions.longest_run)
      run_lightly_for(before_expiry.emplace_back(*warm), wait);
  if (design.requirements.survival && std::ranges::any_of(design.system.groups, is_being_released))
    in_release = phases_of_release(Experiment(runner, design, required), design);
}

void inject(Experiment& experiment, const Fault& fault) {
  experiment.give(fault.command);
  if (fault.type != FaultType::restart) return;
  experiment.run_for(kRestartTime);
  experiment.give(fault.repair);
}

Impact wait_out(Experiment& experiment, const Baseline& baseline, core::Time began,
                const Nodes& down) {
  if (down == servers_of(experiment.system()))
    return watch(experiment, baseline, began, baseline.quiet);
  Impact impact = watch(experiment, baseline, began, baseline.patience);
  // Workers that wait for a dead node's lock only seem overloaded.
  const bool is_overloaded = impact.busiest.utilization >= kNearlyFull &&
                             !takes_locks(*experiment.system().find(impact.busiest.group));
  if (impact.recovery || is_overloaded) return impact;
  // An open breaker, a lease or a cached address may last a minute. Less load makes the wait cheap.
  const core::Time waited = experiment.now();
  run_lightly_for(experiment, 60s);
  if (!watch(experiment, baseline, experiment.now(), 2 * baseline.quiet).recovery) return impact;
  const core::Time recovered =
      std::max(waited, experiment.requests(began, experiment.now()).last_failure.value_or(waited));
  impact.recovery = recovered - began;
  for (auto& [name, downtime] : impact.downtimes)
    downtime.seconds += std::exchange(downtime.lasting_share, 0) * seconds(recovered - waited);
  return impact;
}

void confirm_recovery(Experiment& experiment, const Baseline& baseline, core::Time began,
                      Impact& impact) {
  if (!impact.recovery) return follow_partial_outage(experiment, baseline, began, impact);
  const Pace pace = experiment.pace();
  experiment.set_pace({.factor = baseline.surge, .floor = pace.floor});
  check_headroom(experiment, baseline, began, impact);
  experiment.set_pace(pace);
  if (impact.recovery) check_expiry(experiment, baseline, began, impact);
  else follow_partial_outage(experiment, baseline, began, impact);
}

Impact try_fault(const Baseline& baseline, const Fault& fault, bool awaits_detection) {
  Experiment experiment = *baseline.warm;
  // An empty cache would have filled again before the surge.
  if (fault.type == FaultType::restart && is_cache(*experiment.system().find(fault.target)))
    experiment.set_pace({.factor = baseline.surge, .floor = experiment.pace().floor});
  await_use_of_lock(experiment, baseline, fault.victims);
  const core::Time began = experiment.now();
  inject(experiment, fault);
  // A whole group has nothing to fail over to, so there is less to wait for.
  const bool is_whole_group = fault.type == FaultType::slow || fault.type == FaultType::cut_off;
  Impact impact = is_whole_group
                      ? watch(experiment, baseline, began, kDetectionTime)
                      : wait_out(experiment, baseline, began,
                                 fault.type == FaultType::restart ? Nodes{} : fault.victims);
  const bool is_declining = !declines_more(impact.outcome, baseline.calm.outcome).empty();
  if (fault.type != FaultType::slow) confirm_recovery(experiment, baseline, began, impact);
  if (!is_whole_group && !impact.exceeds(time_to_resume(baseline.design)))
    impact.stall = excessive_wait(experiment, baseline, began).value_or(impact.stall);
  check_relays(experiment, baseline, began, impact);
  check_subscribers(experiment, baseline, fault, began, impact);
  if (!impact.is_lasting()) check_jobs(experiment, baseline, began, impact);
  if (!impact.is_lasting() && !is_whole_group) check_jobs_messages(baseline, fault, impact);
  if (!impact.is_lasting() && !is_whole_group && !experiment.account().subscriptions().empty())
    check_last_messages(experiment, began, impact);
  if (!impact.is_lasting() && fault.type != FaultType::restart &&
      (fault.type != FaultType::partition || fault.alike.empty())) {
    impact.unmissed = needed_group_among(experiment.system(), fault.victims);
    if (impact.unmissed.empty())
      impact.unmissed = group_with_leaderless_shard(experiment.world(), fault.victims);
  }
  impact.detection = detection_time(experiment, fault, began);
  if (awaits_detection && !impact.detection && fault.type != FaultType::slow &&
      experiment.now() < began + kDetectionTime) {
    slow_down_for(experiment, kDetectionTime);
    experiment.run_for(began + kDetectionTime - experiment.now());
    impact.detection = detection_time(experiment, fault, began);
  }
  impact.run = experiment.evidence(fault.title, began + impact.onset + 1500ms);
  if (!is_whole_group && fault.type != FaultType::restart && !fault.repair.empty() &&
      !impact.is_lasting())
    check_long_outage(experiment, baseline, fault, began, impact);
  if (is_declining && !impact.is_lasting() && impact.later_risk.empty())
    impact.later_risk = gap_in_declines(baseline, fault);
  return impact;
}

Spike try_spike(const Baseline& baseline) {
  const Design& design = baseline.design;
  Experiment experiment = *baseline.warm;
  const Pace usual = experiment.pace();
  experiment.set_pace(
      {.factor =
           std::clamp(design.assumptions.simulated_rate / design.requirements.load, 1.0, 10.0)});
  // Until the first users give up, a queue only grows.
  experiment.run_for(
      std::clamp<core::Duration>(2 * longest_deadline(design.system), 1s,
                                 std::max<core::Duration>(1s, 2 * affordable_time(experiment))));
  Spike spike{.during = measure_until_stable(experiment, design, kBriefEffort), .after = {}};
  experiment.set_pace(usual);
  spike.after = wait_out(experiment, baseline, experiment.now(), {});
  spike.after.run = experiment.evidence("Ten times the load", spike.during.point.run.focus);
  return spike;
}

}  // namespace review
