#include "labs/analysis/review/trials/rare_requests.h"

#include <cmath>

#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/trials/jobs.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

using namespace std::chrono_literals;

constexpr double kEventsForRareRequests = 500'000;

bool is_cached(const Experiment& experiment, const RareEndpoint& endpoint) {
  return trace_calls(experiment.system())
      .requests_with([](const CallGraph::Call& call) { return call.is_cached; })
      .contains(endpoint.name);
}

// Leaves the other requests out of the stretch's failures and tail. Returns those of this endpoint.
outcome::Requests narrow_to(const RareEndpoint& endpoint, const Experiment& experiment,
                            const Design& design, LoadResult& load) {
  outcome::Outcome narrow = load.outcome;
  outcome::Requests own;
  narrow.all = {};
  narrow.user_groups.clear();
  std::erase_if(narrow.shared_endpoints, [&](const outcome::SharedEndpoint& other) {
    return other.endpoint != endpoint.name;
  });
  for (auto& [name, requests] : narrow.endpoints) {
    if (name == endpoint.name) own = requests;
    else requests = {};
  }
  load.failures = worst_failures(narrow);
  load.tail = slowest_tail(experiment, narrow, design.requirements);
  // The gets and puts of a store are timed together, so the rarer ones have no tail of their own.
  const double share = endpoint.rate / design.requirements.load;
  if (outcome::is_store_request(endpoint.name) && load.tail.name == kAllRequests && share < 0.5)
    load.tail = {};
  load.set_tail(load);
  load.queue = {};
  load.point.holds = true;
  load.point.waits_grow = false;
  return own;
}

// The steady state has timed too few of them for its figure to count.
void add_rare_stretch(LoadResult rare, const Design& design, LoadResult& all) {
  rare.occasion = all.occasion;
  if (design.requirements.latency && rare.point.holds && rare.tail.samples > 0 &&
      (rare.tail.ms > all.tail.ms ||
       (!all.tail.is_certain && (rare.depends_on_rate || rare.tail.name == all.tail.name))))
    all.set_tail(rare);
  add_stretch(all, std::move(rare), design);
}

LoadResult measure_at_pace(Experiment experiment, const Design& design, const Pace& pace,
                           double requests) {
  experiment.set_pace(pace);
  const double length =
      std::min(requests / experiment.rarest_rate(), seconds(design.assumptions.longest_run));
  return measure_until_stable(experiment, design,
                              {.requests = length * experiment.rate(),
                               .events = kBriefEffort.events,
                               .shortest = from_seconds(length)});
}

// Each is sent in a branch of its own, at another moment of the full load, so that none meets another.
void add_single_requests(Experiment trunk, const Design& design, const RareEndpoint& endpoint,
                         LoadResult& all) {
  constexpr std::size_t kFewest = 8, kMost = 200;
  const core::Duration pause =
      std::clamp<core::Duration>(from_seconds(100 / trunk.rate()), 10ms, 1s);
  std::vector<LoadResult> branches;
  outcome::Requests total;
  for (std::uint64_t events = 0;
       branches.size() < kFewest || (branches.size() < kMost && events < kBriefEffort.events);) {
    const std::uint64_t first_event = trunk.world().event_count();
    trunk.run_for(pause);
    Experiment branch = trunk;
    const StretchStart start(branch);
    if (!branch.give(endpoint.command())) return;
    branch.run_for(outcome::kTick);
    const outcome::Requests own = narrow_to(
        endpoint, branch, design, branches.emplace_back(measure_since(branch, design, start)));
    total.served += own.answered();
    total.failed += own.failed;
    events += branch.world().event_count() - first_event;
  }
  std::ranges::stable_sort(branches, {}, [](const LoadResult& load) {
    return std::pair(load.failures.requests.failed, load.tail.ms);
  });
  const bool fails = total.failed_share() >= 0.1 || total.failed > 4;
  const double share = design.requirements.latency.value_or(Requirements::Latency{}).share;
  LoadResult& telling = fails ? branches.back()
                              : branches[static_cast<std::size_t>(
                                    share * static_cast<double>(branches.size() - 1) + 0.5)];
  total.reason = telling.failures.requests.reason;
  telling.failures.requests = total;
  telling.point.holds = !fails;
  if (!fails && total.failed > 0)
    all.failures = {.name = class_name(endpoint.name), .requests = total, .is_certain = false};
  if (fails || telling.tail.ms > all.tail.ms) add_rare_stretch(std::move(telling), design, all);
}

// At their own rate, none of them has met a timer at work.
void add_during_jobs(Experiment experiment, const Design& design, double floor, LoadResult rare,
                     LoadResult& all) {
  if (timers_of(experiment.system()).empty()) return;
  experiment.set_pace({.floor = floor});
  add_timers(experiment, design, all.outcome.from - core::kStart, rare);
  for (const auto& [period, share] : rare.periodic_failures)
    all.periodic_failures[period] = std::max(all.periodic_failures[period], share);
  add_stretch(all, std::move(rare), design);
}

// If their higher rate is what overloads the system, they are sent singly instead, and a run under a
// light load shows how they queue behind each other.
void add_under_full_load(const Experiment& warm, const Design& design, double needed,
                         LoadResult& all) {
  const double floor = needed / std::clamp(seconds(affordable_time(warm)) / 2, 2.0, 300.0);
  LoadResult rare = measure_at_pace(warm, design, {.floor = floor}, needed);
  const bool is_own_doing =
      !rare.point.holds || rare.busiest.utilization > all.busiest.utilization + 0.1;
  if (floor <= warm.rarest_rate() || (is_good(rare.point, design) && rare.tail.is_certain) ||
      !is_own_doing) {
    add_rare_stretch(rare, design, all);
    if (floor > warm.rarest_rate() && is_good(all.point, design) && !is_own_doing)
      add_during_jobs(warm, design, floor, std::move(rare), all);
    return;
  }
  Pace light = pace_for_rare_requests(warm);
  rare = measure_at_pace(warm, design, light, std::clamp(600 * light.floor, 20.0, needed));
  // Even one a minute is too many for an export that is meant to come once an hour.
  if (!rare.point.holds && light.floor > 2 * warm.rarest_rate()) {
    light.floor = std::max(warm.rarest_rate(), light.floor / 20);
    rare = measure_at_pace(warm, design, light, 20);
  }
  rare.depends_on_rate = false;
  add_rare_stretch(std::move(rare), design, all);
  for (const RareEndpoint& endpoint : endpoints_below(warm, floor))
    if (all.point.holds) add_single_requests(warm, design, endpoint, all);
}

// For how many seconds a value that nobody reads stays in that cache under the full load, at least.
double time_until_evicted(const world::Group& cache, const LoadResult& steady) {
  const core::DataSettings& names = cache.kind->descriptor.data;
  double keys = 0, bytes = 1;
  for (const world::Group& group : steady.system.groups) {
    if (is_users(group)) keys = std::max(keys, variants_of("{key}", group));
    if (group.preload > 0)
      bytes = std::max(bytes, static_cast<double>(core::full_size(group.preload_value)));
  }
  double room = kCountless;  // Values in each node.
  if (const double entries = number_of(cache, names.cache_entries); entries > 0) room = entries;
  if (const double limit = number_of(cache, names.cache_bytes); limit > 0)
    room = std::min(room, limit / bytes);
  room *= static_cast<double>(cache.count);
  // Each miss is a call of the cache, or another call of one of its callers.
  std::uint64_t lookups = 0, misses = 0;
  for (const outcome::Connection& calls : steady.outcome.connections) {
    if (calls.callee == cache.name) lookups += calls.calls;
    else if (calls.caller == cache.name || steady.outcome.find_connection(calls.caller, cache.name))
      misses += calls.calls;
  }
  if (keys <= room || misses == 0 || lookups == 0) return kCountless;
  return room / steady.outcome.per_second(std::min(lookups, misses));
}

// A light load evicts nothing, so values expire instead when the full load would have pushed them out.
void expire_like_evictions(Experiment& experiment, const LoadResult& steady, double rate) {
  for (const Period& ttl : cache_lifetimes(experiment.system()))
    if (const world::Group& cache = *steady.system.find(ttl.group); is_cache(cache))
      if (const double time = time_until_evicted(cache, steady);
          time < seconds(ttl.length) && time * rate < 10)
        experiment.set(ttl.group, ttl.setting,
                       setting_with_length(experiment.system(), ttl, from_seconds(time)));
}

// The others are colder here than under their full load, so only this endpoint is judged.
void add_at_real_rate(Experiment experiment, const Design& design, const RareEndpoint& endpoint,
                      double needed, LoadResult& all) {
  experiment.set_pace({.floor = std::min(pace_for_rare_requests(experiment).floor, 1 / 300.0),
                       .ceiling = std::max(1.0, endpoint.rate)});
  if (is_cached(experiment, endpoint)) expire_like_evictions(experiment, all, endpoint.rate);
  LoadResult cold =
      measure_up_to(experiment, design, from_seconds(needed / endpoint.rate),
                    (is_cached(experiment, endpoint) ? 4 : 1) * kEventsForRareRequests);
  const outcome::Requests own = narrow_to(endpoint, experiment, design, cold);
  cold.point.holds =
      !cold.failures.are_too_many() || (!cold.failures.is_certain && own.failed_share() < 0.1);
  cold.depends_on_rate = false;
  if (!cold.point.holds || (cold.tail.ms > all.tail.ms &&
                            (cold.tail.median_ms > all.tail.ms || !is_good(cold.point, design))))
    add_rare_stretch(std::move(cold), design, all);
}

// At that rate, the endpoint misses as often as at its own, since the TTLs shrink in proportion.
LoadResult measure_misses(Experiment experiment, const Design& design, const RareEndpoint& endpoint,
                          double rate) {
  experiment.set_pace({.floor = rate, .ceiling = rate});
  for (const Period& ttl : cache_lifetimes(experiment.system())) {
    const core::Duration length = from_seconds(seconds(ttl.length) * endpoint.rate / rate);
    experiment.set(ttl.group, ttl.setting, setting_with_length(experiment.system(), ttl, length));
  }
  return measure_up_to(experiment, design, from_seconds(3 / tolerated_share(design) / rate),
                       2 * kEventsForRareRequests);
}

}  // namespace

std::vector<RareEndpoint> endpoints_below(const Experiment& experiment, double limit) {
  std::vector<RareEndpoint> rare;
  for (const world::Group& users : experiment.system().groups)
    for (const auto& [endpoint, rate] : request_rates(users))
      if (experiment.sends_load(users) && rate < limit)
        rare.push_back({endpoint, rate, nodes_of(experiment.system(), users.name).back()});
  return rare;
}

void add_rare_requests(const Experiment& warm, const Design& design, LoadResult& all) {
  constexpr double kKeepsWarm = 5;  // Requests per second.
  const double needed = requests_for(design, 3), enough = needed / seconds(all.usage.length);
  if (warm.rarest_rate() >= enough) return;
  add_under_full_load(warm, design, needed, all);
  for (const RareEndpoint& endpoint : endpoints_below(warm, std::min(enough, kKeepsWarm)))
    if (all.point.holds) add_at_real_rate(warm, design, endpoint, needed, all);
}

void add_failures_of_misses(const Experiment& warm, const Design& design, LoadResult& calm) {
  for (const RareEndpoint& endpoint : endpoints_below(warm, warm.pace().floor / 2)) {
    const auto known =
        std::ranges::find(calm.outcome.endpoints, endpoint.name, &outcome::Endpoint::name);
    if (!is_cached(warm, endpoint) || known == calm.outcome.endpoints.end()) continue;
    double rate = std::max(2.0, endpoint.rate);
    LoadResult cold = measure_misses(warm, design, endpoint, rate);
    // If the higher rate makes them queue, their failures may be its own doing.
    while (cold.outcome.all.failed > 0 && cold.busiest.utilization > 0.3 && rate > endpoint.rate) {
      rate = std::max(rate / 5, endpoint.rate);
      cold = measure_misses(warm, design, endpoint, rate);
    }
    const outcome::Requests own = cold.outcome.endpoint(endpoint.name);
    if (own.failed_share() <= known->requests.failed_share()) continue;
    known->requests = own;
    calm.failures = worst_failures(calm.outcome);
    calm.point.load_run = cold.point.load_run;
  }
}

Pace pace_for_rare_requests(const Experiment& experiment) {
  const double gap = std::max(60.0, 5 * seconds(longest_work(experiment.system())));
  const double rate = std::max(experiment.rarest_rate(), 1 / gap);
  return {.floor = rate, .ceiling = std::max(rate, 1.0)};
}

}  // namespace review
