#include "labs/analysis/review/trials/load.h"

#include <cmath>

#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/trials/jobs.h"
#include "labs/analysis/review/trials/rare_requests.h"
#include "labs/analysis/review/trials/request_mix.h"
#include "labs/analysis/review/variants/after_peak.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/format.h"

namespace review {
namespace {

using namespace std::chrono_literals;

// So many requests take about a second to simulate.
constexpr double kAffordableRequests = 30'000;

Effort curve_effort(const Design& design) {
  return {
      .requests = requests_for(design, 20), .events = kBriefEffort.events, .gives_verdict = true};
}

std::string group_over_its_limit(const world::System& system, const outcome::Outcome& outcome) {
  for (const outcome::NodeLoad& node : outcome.nodes)
    if (const double limit = system.find(node.group)->contract.max_rate;
        limit > 0 && outcome.per_second(node.answered) > limit)
      return node.group;
  return "";
}

std::string broker_that_refuses(const world::System& system, const outcome::Outcome& outcome) {
  for (const outcome::Connection& calls : outcome.connections)
    if (outcome.lost_writes > 0 && calls.failed > 0 &&
        system.find(calls.caller)->kind->descriptor.reads_change_feed &&
        system.find(calls.callee)->contract.offer.is_topic())
      return calls.callee;
  return "";
}

bool has_had_answer(const Experiment& experiment, const outcome::Connection& calls,
                    core::Time until) {
  const outcome::Outcome whole = experiment.account().between(core::kStart, until);
  const outcome::Connection* const all = whole.find_connection(calls.caller, calls.callee);
  return all != nullptr && all->failed < all->calls;
}

void name_fullest_queue(const LoadResult& load, LoadPoint& point) {
  // The transactions that contend for a row fill any pool on their way, too.
  const double fullest = std::max(point.utilization, load.lock.utilization);
  if (const outcome::Contention rows = worst_contention(load.outcome);
      fullest < kNearlyFull && (rows.share() > std::max({0.05, fullest, load.pool.utilization}) ||
                                (!point.holds && rows.is_heavy()))) {
    point.contention = rows;
    return;
  }
  if (!load.busiest.link.empty() &&
      point.utilization >= std::min(kNearlyFull, fullest_queue(load))) {
    std::tie(point.queue, point.queue_utilization) =
        std::pair(load.busiest.link, point.utilization);
    return;
  }
  const double utilization = std::max(load.lock.utilization, load.pool.utilization);
  // A pool is also full if its callee is.
  const bool is_symptom = point.utilization >= kNearlyFull && utilization > load.lock.utilization &&
                          load.pool.calls.callee == point.busiest;
  if (utilization <= point.utilization || is_symptom) return;
  point.queue_utilization = utilization;
  point.queue = load.lock.utilization == utilization
                    ? "lock at " + wording::group(load.lock.group)
                    : "pool for " + wording::group(load.pool.calls.callee);
}

// A stretch may have sent rare requests far more often than the users do.
double failed_share_of_real_mix(const LoadResult& stretch) {
  RequestClasses classes = request_classes(stretch.outcome);
  double failed = 0, all = 0;
  for (const world::Group& users : stretch.system.groups) {
    if (!is_users(users)) continue;
    for (const auto& [endpoint, rate] : request_rates(users)) {
      failed += rate * classes[class_name(endpoint)].failed_share();
      all += rate;
    }
  }
  return all > 0 ? failed / all : stretch.outcome.all.failed_share();
}

// --- The steady state.

core::Duration first_window(const Experiment& experiment, double requests) {
  // With few requests for each node, one of many would look saturated by chance.
  for (const world::Group& group : experiment.system().groups)
    requests = std::max(requests, 100.0 * static_cast<double>(group.count));
  const double shortest = experiment.account().subscriptions().empty() ? 1 : 2;
  return std::max(from_seconds(std::clamp(requests / experiment.rate(), shortest, 300.0)),
                  std::min(5 * longest_work(experiment.system()), affordable_time(experiment)));
}

// As while a cache fills, or after a late first election.
bool is_improving(const LoadResult& before, const LoadResult& now) {
  return now.outcome.all.failed_share() < 0.9 * before.outcome.all.failed_share() ||
         now.busiest.utilization < 0.9 * before.busiest.utilization - 0.01 ||
         (has_caches(now.system) && now.tail.ms < 0.9 * before.tail.ms);
}

// A queue forgets its past after about 1 / (1 - utilization)^2 requests (Whitt, Planning Queueing
// Simulations, 1989).
double count_memories(const LoadResult& load) {
  return static_cast<double>(load.outcome.all.ended()) * std::pow(1 - fullest_queue(load), 2);
}

// A stretch that has had no long queue by luck underrates its own error too. This is the relative one of the
// 99th percentile of M/M/1, as fitted to simulations of it.
double error_of_queue(const LoadResult& load) {
  return fullest_queue(load) > kQueuesUp ? 3.7 / std::sqrt(count_memories(load) + 1) : 0;
}

// A percentile that still moves after thousands of memories lies in a gap between two kinds of requests,
// and will never settle.
bool has_precise_tail(const LoadResult& load) {
  const double memories = count_memories(load);
  return memories > 5000 ||
         (memories > 500 && load.tail.relative_error < 0.045 && error_of_queue(load) < 0.07);
}

// Of its rarest endpoint. A few slow requests more or fewer can move the percentile to another kind of request.
bool has_few_samples(const LoadResult& load, const Design& design) {
  return static_cast<double>(load.tail.samples) < requests_for(design, 15);
}

bool is_stable(const LoadResult& load, const Design& design, const Effort& effort) {
  using Direction = QueueTrend::Direction;
  if (!load.point.holds || !load.failures.is_certain) return false;
  // A queue that is sometimes twice as long would make requests fail.
  const bool is_near_deadline =
      effort.gives_verdict && 2 * load.tail.ms > core::to_ms(longest_deadline(load.system));
  if ((effort.shows_tail || is_near_deadline) && load.point.is_rough) return false;
  if (effort.shows_tail && has_few_samples(load, design)) return false;
  // Failures come in bursts, so a few of them say little about their share.
  if (const outcome::Requests& worst = load.failures.requests;
      effort.gives_verdict && worst.failed < 100 && worst.failed_share() > kMaxFailedShare / 10)
    return false;
  if (!effort.is_precise) return load.queue.direction <= Direction::shrinking;
  return load.queue.direction == Direction::steady && load.tail.is_certain &&
         has_precise_tail(load);
}

// Whether a group that gets only a cache's misses has been overloaded since then.
bool is_overrun_by_misses(const Experiment& experiment, core::Time since) {
  const Busiest busiest =
      busiest_of(experiment.system(), experiment.account().between(since, experiment.now()));
  return busiest.utilization >= kSaturated &&
         std::ranges::any_of(trace_data(experiment.system()), [&](const DataUse& use) {
           return use.store != nullptr && use.store->name == busiest.group && !use.writes() &&
                  (use.is_cached || !use.action.via.empty() || is_cache(*use.service));
         });
}

// With many keys, the hit rate goes on rising for a whole TTL. This gives up at the first step that is too much.
void ramp_up_slowly(Experiment& experiment, const Design& design) {
  const Pace full = experiment.pace();
  const std::vector<Period> ttls = cache_lifetimes(experiment.system());
  if (ttls.empty()) return;
  const core::Duration stage = std::max(design.assumptions.warm_up,
                                        std::min(ttls.back().length, affordable_time(experiment)));
  for (const double share : {0.2, 0.4, 0.55, 0.7, 0.85}) {
    experiment.set_pace({.factor = share * full.factor, .floor = share * full.floor});
    experiment.run_for(stage);
    if (is_overrun_by_misses(experiment, experiment.now() - stage / 3)) break;
  }
  experiment.set_pace(full);
}

// --- What the steady state may have missed.

// In the long run each cached value misses once in its lifetime, and many may expire at once.
void add_expiry_under_load(Experiment experiment, const Design& design, core::Duration length,
                           LoadResult& all) {
  LoadResult whole = measure_window(experiment, design, length);
  whole.occasion += ", once cached values expire";
  whole.point.holds = !fails_for_certain(whole);
  keep_higher_traffic(whole.usage, all.usage);
  // If only shortened TTLs have ended, it has too many misses to judge the latency by. Their real share is then computed.
  const auto has_really_ended = [&](const Period& ttl) {
    return ttl.length > all.usage.length && ttl.length <= length &&
           std::ranges::contains(cache_lifetimes(design.system), ttl);
  };
  const std::vector<Period> ttls = cache_lifetimes(whole.system);
  const bool is_shortened =
      ttls != cache_lifetimes(design.system) && std::ranges::none_of(ttls, has_really_ended);
  if (is_shortened && whole.point.holds && !is_good(whole.point, design))
    all.has_untried_expiry = true;
  else add_stretch(all, std::move(whole), design);
}

// When a popular value expires, all requests for it miss until the first has its answer. Connections and
// tokens that were made together are replaced together. A light load has too few requests to show that, so
// the full load meets the moment when the first of them expire.
void add_stampede(Experiment experiment, const Design& design, core::Time users_began,
                  const Period& ttl, LoadResult& all) {
  const core::Duration wait = ttl.length - (experiment.now() - users_began) % ttl.length;
  // What a node gets when it starts is older than anything that the users have caused.
  const bool is_of_cache = std::ranges::count(cache_lifetimes(all.system), ttl) > 0;
  const core::Duration head_start = is_of_cache ? 0s : std::min(wait, users_began - core::kStart);
  const core::Duration lead = std::min(wait - head_start, design.assumptions.warm_up);
  if (wait > head_start + lead) run_lightly_for(experiment, wait - head_start - lead);
  experiment.run_for(lead);
  const core::Duration length =
      (spans_regions(all.system) ? 5s : 3s) + 3 * longest_work(all.system);
  const StretchStart start(experiment);
  experiment.run_for(head_start);
  LoadResult window = measure_window(experiment, design, length);
  for (int more = 0; more < 3 && !is_good(window.point, design); ++more)
    window = measure_window(experiment, design, length);
  const LoadResult during = measure_since(experiment, design, start);
  keep_longer_lags(during, all);
  if (const double share = periodic_failures_of(during, ttl.length, all); share > 0)
    all.periodic_failures[ttl.length] = std::max(all.periodic_failures[ttl.length], share);
  if (const double share = seconds(during.usage.length) / seconds(ttl.length);
      delays_too_many(design, experiment, all, during, 2 * share))
    all.slow_expiry = ttl;
}

// The steady state or the soak has met the shorter times.
void add_stampedes(const Experiment& experiment, const Design& design, core::Time users_began,
                   LoadResult& all) {
  const core::Duration shortest = std::max<core::Duration>(all.usage.length, 10s);
  for (const Period& ttl : distinct_lifetimes(all.system))
    if (all.point.holds && ttl.length > shortest && ttl.length <= design.assumptions.longest_run)
      add_stampede(experiment, design, users_began, ttl, all);
}

// Caches are colder under a light load. So this stretch tells only whether misses are too slow, and thus
// whether a longer run under the full load is worth its time.
void add_horizon(Experiment& experiment, const Design& design, LoadResult& all) {
  const core::Duration horizon =
      std::min(horizon_of(experiment.system()).length, design.assumptions.longest_run);
  if (horizon <= all.usage.length) return;
  const Experiment warm = experiment;
  slow_down_for(experiment, horizon);
  LoadResult later = measure_window(experiment, design, horizon * 11 / 10 + 2s);
  if (fails_for_certain(later)) {
    later.occasion =
        "Over " + wording::time(experiment.now() - core::kStart) + " under a light load";
    later.depends_on_rate = false;
    return add_stretch(all, std::move(later), design);
  }
  keep_longer_lags(later, all);
  if (const double share = periodic_failures_of(later, horizon, all); share > 0)
    all.periodic_failures.emplace(horizon, share);
  const bool misses_matter = is_good(all.point, design) && !is_good(later.point, design);
  if (has_caches(all.system) && horizon <= (misses_matter ? 60 : 2) * affordable_time(warm))
    add_expiry_under_load(warm, design, horizon + 1s, all);
  else all.has_untried_expiry = misses_matter;
}

LoadResult measure_with_timers(Experiment& experiment, const Design& design, const Effort& effort) {
  Gauges gauges(experiment.system());
  experiment.add_listener(gauges);
  const core::Time began = experiment.now();
  warm_up(experiment, design);
  const core::Duration least = experiment.now() - began;
  LoadResult all = measure_until_stable(experiment, design, effort);
  experiment.remove_listener(gauges);
  if (const core::Duration before = all.outcome.from - began;
      all.failures.are_too_many() && before > 1min &&
      2 * experiment.requests(began, all.outcome.from).failed_share() <
          all.outcome.all.failed_share())
    all.occasion += ", in the last " + wording::time(all.usage.length) + " of a run of " +
                    wording::time(all.outcome.until - began);
  if (all.point.holds) all.rising = gauges.find_lagging_store();
  if (all.rising) all.point.holds = false;
  add_timers(experiment, design, has_caches(all.system) ? all.outcome.from - began : least, all);
  return all;
}

}  // namespace

double requests_for(const Design& design, double beyond) {
  const double share = design.requirements.latency.value_or(Requirements::Latency{}).share;
  return beyond / std::min(kMaxFailedShare, 1 - share);
}

double tolerated_share(const Design& design) {
  return std::min(1 / requests_for(design, 1), 1 - design.requirements.availability.value_or(0));
}

bool is_hot_spot(const LoadResult& load) {
  return load.busiest.group_utilization < std::min(kComfortable, 0.7 * load.busiest.utilization) &&
         load.system.find(load.busiest.group)->kind->works;
}

// Random arrivals find a row locked as often as it is (Wolff, Poisson Arrivals See Time Averages, 1982).
double fullest_queue(const LoadResult& load) {
  const outcome::Contention rows = worst_contention(load.outcome);
  return std::min(std::max({load.busiest.utilization, load.lock.utilization, load.pool.utilization,
                            rows.is_queue() ? rows.share() : 0}),
                  kSaturated);
}

bool allow_for_bursts(LoadResult& load) {
  if (fullest_queue(load) <= kQueuesUp || load.busiest.utilization >= kSaturated)
    return load.point.holds;
  load.failures = worst_failures(load.outcome, 2 / (1 - fullest_queue(load)));
  return load.point.holds || (!load.failures.is_certain && !load.queue.rises());
}

bool fails_for_certain(const LoadResult& load) {
  return (load.failures.are_too_many() && load.failures.is_certain) || load.queue.grows() ||
         !load.refusing_broker.empty();
}

bool is_good(const LoadPoint& point, const Design& design) {
  const auto& latency = design.requirements.latency;
  return point.holds && (!latency || point.tail_ms <= core::to_ms(latency->limit));
}

bool delays_too_many(const Design& design, const Experiment& experiment, const LoadResult& calm,
                     const LoadResult& during, double share) {
  Requirements diluted = design.requirements;
  if (!diluted.latency || calm.tail.ms > core::to_ms(diluted.latency->limit)) return false;
  diluted.latency->share = 1 - (1 - diluted.latency->share) / share;
  return diluted.latency->share > 0 && share < 0.5 &&
         slowest_tail(experiment, during.outcome, diluted).ms > core::to_ms(diluted.latency->limit);
}

core::Duration affordable_time(const Experiment& experiment) {
  return from_seconds(kAffordableRequests / experiment.rate());
}

void keep_longer_lags(const LoadResult& stretch, LoadResult& all) {
  for (const auto& [subscriber, lag] : stretch.lags)
    all.lags[subscriber] = std::max(all.lags[subscriber], lag);
}

void add_stretch(LoadResult& all, LoadResult stretch, const Design& design) {
  stretch.point.rate = all.point.rate;
  stretch.point.served = all.point.rate * (1 - failed_share_of_real_mix(stretch));
  stretch.usage = all.usage;
  keep_longer_lags(stretch, all);
  stretch.lags = all.lags;
  all.actions.add(stretch.actions);
  stretch.actions = all.actions;
  stretch.worst_job = all.worst_job;
  stretch.unwatched_step = all.unwatched_step;
  stretch.periodic_failures = all.periodic_failures;
  if (!stretch.point.holds || (is_good(all.point, design) && !is_good(stretch.point, design)))
    all = std::move(stretch);
}

void LoadResult::set_tail(const LoadResult& other) {
  tail = other.tail;
  point.median_ms = tail.median_ms;
  point.tail_ms = tail.ms;
  point.tail_error = other.point.tail_error;
  point.run = other.point.run;
}

std::optional<core::Duration> time_for_quotas(const world::System& system, double rate) {
  const core::Duration length = 2 * quota_period(system).length;
  return length <= 10s || rate * seconds(length) <= 10 * kAffordableRequests ? std::optional(length)
                                                                             : std::nullopt;
}

core::Duration shortest_window_for(const Design& design, double rate) {
  // A worker that is 90 % busy takes ten times as long as a stall to clear its queue.
  const double requests = requests_to_meet_stalls(design.system, tolerated_share(design) / 10);
  return std::min(
      std::max(from_seconds(requests / rate), time_for_quotas(design.system, rate).value_or(0s)),
      design.assumptions.longest_run);
}

LoadResult measure_window(Experiment& experiment, const Design& design, core::Duration length) {
  const StretchStart start(experiment);
  experiment.run_for(length);
  return measure_since(experiment, design, start);
}

LoadResult measure_up_to(Experiment& experiment, const Design& design, core::Duration length,
                         double events) {
  const StretchStart start(experiment);
  const core::Time end = start.at + std::min(length, design.assumptions.longest_run);
  const auto last_event = experiment.world().event_count() + static_cast<std::uint64_t>(events);
  do experiment.run_for(5s);
  while (experiment.now() < end && experiment.world().event_count() < last_event);
  return measure_since(experiment, design, start);
}

LoadResult measure_since(Experiment& experiment, const Design& design, const StretchStart& start) {
  const core::Time from = start.at, until = experiment.now();
  LoadResult load{.occasion = "At " + wording::rate(experiment.rate()),
                  .write_rate = experiment.write_rate(),
                  .usage = experiment.usage().since(start.usage),
                  .system = experiment.system()};
  while (experiment.account().settled_until() < until) experiment.run_for(50ms);
  load.outcome = experiment.account().between(from, until);
  if (experiment.account().endpoint_names().empty() &&
      experiment.rate() * seconds(until - from) > 20)
    throw guide::BadLab(
        "The users send nothing that a review can time. Let them get, put or call an endpoint.");

  load.failures = worst_failures(load.outcome);
  load.tail = slowest_tail(experiment, load.outcome, design.requirements);
  load.queue = worst_trend(experiment, load.outcome);
  load.busiest = busiest_of(load.system, load.outcome);
  load.lock = busiest_lock(load.system, load.outcome);
  load.pool = fullest_pool(load.system, load.outcome);
  if (const outcome::Connection& calls = load.pool.calls; calls.calls > 0)
    load.pool.has_been_answered =
        calls.failed < calls.calls || has_had_answer(experiment, calls, until);
  load.over_limit = group_over_its_limit(load.system, load.outcome);
  load.refusing_broker = broker_that_refuses(load.system, load.outcome);
  load.disks = experiment.disk_shares();
  load.actions = experiment.action_counts().since(start.actions);
  load.lags = check::longest_lags(experiment.account(), from, until);
  for (auto& [subscriber, lag] : load.lags) lag += relay_delay(experiment, load.outcome);
  load.point = {
      .rate = experiment.rate(),
      .served = experiment.rate() * (1 - load.outcome.all.failed_share()),
      .median_ms = load.tail.median_ms,
      .tail_ms = load.tail.ms,
      .holds = !load.failures.are_too_many() && load.over_limit.empty() &&
               load.refusing_broker.empty() && load.busiest.utilization < kSaturated &&
               !load.queue.rises(),
      .waits_grow = !load.over_limit.empty() ||
                    (load.queue.rises() && !load.queue.subscription && load.queue.relay.empty()),
      .is_over_limit = !load.over_limit.empty(),
      .busiest = load.busiest.group,
      .utilization = load.busiest.utilization,
      .run = experiment.evidence("A load of " + wording::rate(experiment.rate()), until)};
  name_fullest_queue(load, load.point);
  if (load.failures.are_too_many() && load.busiest.utilization < kNearlyFull)
    load.busiest_in_outage = busiest_while_failing(experiment, load.outcome);
  load.point.is_rough = (fullest_queue(load) > kQueuesUp || load.tail.relative_error > 0.08) &&
                        !has_precise_tail(load);
  load.point.tail_error = 2 * std::max(load.tail.relative_error, error_of_queue(load));
  if (const auto& latency = design.requirements.latency;
      latency && load.tail.ms <= core::to_ms(latency->limit) &&
      load.tail.ms * (1 + 2 * error_of_queue(load)) > core::to_ms(latency->limit))
    load.tail.is_certain = false;
  load.point.load_run = load.point.run;
  if (load.queue.subscription && load.queue.rises())
    load.point.behind = load.queue.subscription->subscriber;
  else if (load.queue.rises()) load.point.behind = load.queue.relay;
  return load;
}

LoadResult measure_until_stable(Experiment& experiment, const Design& design,
                                const Effort& effort) {
  const std::uint64_t first_event = experiment.world().event_count();
  core::Duration length = std::max(first_window(experiment, effort.requests), effort.shortest);
  std::optional<LoadResult> before;
  std::optional<StretchStart>
      steady;  // Since then, all windows have held and none was better than the last.
  for (;;) {
    const StretchStart start(experiment);
    LoadResult now = measure_window(experiment, design, length);
    const bool may_hold = allow_for_bursts(now), may_warm = has_caches(now.system);
    const bool has_settled = before ? !is_improving(*before, now) : !may_warm;
    const bool fails = fails_for_certain(now);
    if (fails && has_settled &&
        (before ? fails_for_certain(*before) : now.busiest.utilization >= kSaturated))
      return now;
    const bool is_flawless = is_good(now.point, design) && now.outcome.all.failed == 0;
    if (is_stable(now, design, effort) && (has_settled || is_flawless)) return now;
    if (!may_hold || !has_settled) steady.reset();
    else if (!steady) steady = start;
    if (steady && steady->at < start.at && now.point.is_rough)
      if (LoadResult all = measure_since(experiment, design, *steady);
          is_stable(all, design, effort))
        return all;
    // A precise tail takes far more requests than anything else, and so does a queue that is still filling.
    const bool may_level_off =
        effort.gives_verdict && now.queue.rises() && !fails && now.busiest.utilization < kSaturated;
    const std::uint64_t budget =
        (may_hold && effort.is_precise) || may_level_off ? 8 * effort.events : effort.events;
    if (before && (experiment.world().event_count() - first_event > budget ||
                   length > 8 * design.assumptions.longest_run))
      return steady && now.point.is_rough ? measure_since(experiment, design, *steady) : now;
    if (!fails || (before && may_warm)) length *= 2;
    before = std::move(now);
  }
}

void warm_up(Experiment& experiment, const Design& design) {
  const bool is_new = !experiment.has_users();
  experiment.start_users();
  const Pace full = experiment.pace();
  // Clients take a while to find a distant leader, under any load.
  if (spans_regions(experiment.system())) run_lightly_for(experiment, 2s);
  // The full load on an empty cache could bring the store down for good.
  if (has_caches(experiment.system())) {
    const core::Duration stage = from_seconds(std::clamp(4000 / experiment.rate(), 0.5, 3.0));
    for (const double share : {0.25, 0.5, 1.0}) {
      experiment.set_pace({.factor = share * full.factor, .floor = share * full.floor});
      experiment.run_for(stage);
    }
    if (is_overrun_by_misses(experiment, experiment.now() - stage))
      ramp_up_slowly(experiment, design);
  }
  experiment.run_for(design.assumptions.warm_up + std::min(3 * longest_work(experiment.system()),
                                                           10 * affordable_time(experiment)));
  if (!is_new || !design.follows_peak) return;
  go_through_peak(experiment, design);
  warm_up(experiment, design);
}

void warm_caches_as_in(const LoadResult& trial, Experiment& experiment, const Design& design) {
  if (has_caches(trial.system) && is_good(trial.point, design) &&
      trial.outcome.from > experiment.now())
    experiment.run_for(trial.outcome.from - experiment.now());
}

void await_scaling_in(Experiment& experiment, const Design& design, double events) {
  if (design.follows_peak) return;
  for (const world::Group& group : design.system.groups) {
    const core::WorkerSettings& workers = group.kind->descriptor.workers;
    const std::string name(workers.cooldown), own = setting_of(group, name);
    core::Duration cooldown{};
    if (!has_any_setting(group, workers.autoscaled) || !core::parse(own, cooldown)) continue;
    const core::Duration waited =
        measure_up_to(experiment, design, cooldown * 3 / 2, events).usage.length;
    if (waited > cooldown) continue;
    experiment.set(group.name, name, core::text(waited / 2));
    experiment.run_for(waited / 2);
    experiment.set(group.name, name, own);
  }
}

void slow_down_for(Experiment& experiment, core::Duration length) {
  constexpr double kRequestsOfEachKind = 400;
  experiment.set_pace({.floor = experiment.pace().floor,
                       .ceiling = std::max(0.5, kRequestsOfEachKind / seconds(length))});
}

void run_lightly_for(Experiment& experiment, core::Duration length) {
  const Pace pace = experiment.pace();
  slow_down_for(experiment, length);
  experiment.run_for(length);
  experiment.set_pace(pace);
}

LoadResult measure_required_load(Runner& runner, const Design& design, double rate) {
  Experiment experiment(runner, design, rate);
  const core::Time began = experiment.now();
  LoadResult all =
      measure_with_timers(experiment, design,
                          {.requests = requests_for(design, 20),
                           .events = 4'000'000,
                           .is_precise = design.requirements.latency.has_value(),
                           .gives_verdict = true,
                           .shortest = shortest_window_for(design, experiment.rate())});
  all.point.rate = std::min(rate, design.assumptions.simulated_rate);  // Without rounding errors.
  const auto settled = all.point.holds ? std::make_shared<Experiment>(experiment) : nullptr;
  const KeySkew skew = measure_key_skew(experiment);
  const std::string unbilled =
      all.point.holds && design.requirements.budget
          ? correct_rare_traffic(experiment, design, all.outcome, all.usage)
          : "";
  if (all.point.holds) add_rare_requests(experiment, design, all);
  add_job_backlogs(experiment, design, all);
  add_stampedes(experiment, design, began, all);
  if (all.point.holds) add_horizon(experiment, design, all);
  if (all.point.holds) all.jobs = working_jobs(experiment, design);
  all.key_skew = skew;
  if (!is_good(all.point, design)) all.hottest_key = find_hottest_key(experiment);
  all.unbilled = unbilled;
  all.settled = settled;
  all.slow_jobs = find_slow_jobs(experiment, all.jobs, began);
  return all;
}

LoadResult measure_briefly(Runner& runner, const Design& design, double rate) {
  Experiment experiment(runner, design, rate);
  warm_up(experiment, design);
  return measure_until_stable(experiment, design, curve_effort(design));
}

std::vector<LoadPoint> measure_curve(Runner& runner, const Design& design,
                                     const std::vector<double>& rates) {
  return runner.map(rates, [&](double rate) {
    Experiment experiment(runner, design, rate);
    Effort effort = curve_effort(design);
    effort.shows_tail = true;
    LoadResult load = measure_with_timers(experiment, design, effort);
    load.point.is_rough |= has_few_samples(load, design);
    return load.point;
  });
}

}  // namespace review
