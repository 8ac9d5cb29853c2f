#include "labs/analysis/capacity/capacity.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "labs/analysis/capacity/call_graph.h"
#include "labs/analysis/capacity/hit_rate.h"
#include "labs/engine/world/mesh/mesh.h"

namespace catalog {
namespace {

constexpr double kMaxTimes = 1e6;    // The largest load multiplier considered.
constexpr double kUnlimited = 1e15;  // Entries.
constexpr std::size_t kMaxCacheLevels = 4;

double seconds(core::Duration length) { return static_cast<double>(length.count()) / 1e9; }

using HitRates = std::vector<double>;  // By cache.

double share_of(const CallGraph::Call& call, const HitRates& hits) {
  using enum CallGraph::CacheUse;
  const bool needs_miss = call.cache_use == fetch || call.cache_use == fill;
  return call.share * (needs_miss ? 1 - hits[call.cache] : 1);
}

class CapacityModel {
 public:
  CapacityModel(const world::System& system, bool has_warm_caches);

  // When the users' load is multiplied by `times`.
  std::vector<GroupLoad> loads_at(double times) const;
  // The group that is closest to its capacity, and its utilization.
  std::pair<std::size_t, double> bottleneck_at(double times) const;
  std::optional<std::size_t> unknown_at(double times) const;
  double offered_rate() const;
  bool is_closed_loop() const { return closed_loop_; }

 private:
  double nodes_in(std::size_t group) const {
    return static_cast<double>(system_.groups[group].count);
  }
  double mean_delay() const { return seconds(system_.link.delay + system_.link.jitter / 2); }
  double service_time(std::size_t group) const;
  double request_rate(std::size_t users) const;
  std::vector<double> visit_rates(double times, const HitRates& hits) const;
  double hit_rate(std::size_t cache, const std::vector<double>& rates) const;
  std::vector<double> worker_times(const HitRates& hits) const;
  double cpu_time(const CallGraph::Visit& visit) const;
  double serving_nodes(std::size_t group) const;
  double imbalance(double nodes) const;
  double service_capacity(std::size_t group, double worker_time, double cpu) const;
  double closed_loop_capacity(std::size_t store) const;

  const world::System& system_;
  CallGraph graph_;
  std::vector<std::vector<KeyPopularityClass>> keys_;  // By group, for users.
  std::size_t cache_levels_;
  bool closed_loop_ = false;
};

CapacityModel::CapacityModel(const world::System& system, bool has_warm_caches)
    : system_(system),
      graph_(trace_calls(system)),
      keys_(system.groups.size()),
      cache_levels_(has_warm_caches ? std::min(graph_.caches.size(), kMaxCacheLevels) : 0) {
  for (std::size_t group = 0; group < keys_.size(); ++group)
    if (const auto& source = graph_.loads[group].source)
      keys_[group] = key_popularity_classes(source->keys);
  // Closed-loop users count only if all users are closed-loop; each session then counts as one
  // request per second.
  closed_loop_ = offered_rate() <= 0;
  if (offered_rate() <= 0) closed_loop_ = false;
}

double CapacityModel::request_rate(std::size_t users) const {
  const auto& source = graph_.loads[users].source;
  if (!source || !source->active) return 0;
  if (closed_loop_) return source->peak_rate > 0 ? 0 : nodes_in(users) * source->sessions;
  return nodes_in(users) * source->peak_rate;
}

double CapacityModel::offered_rate() const {
  double rate = 0;
  for (std::size_t group = 0; group < graph_.loads.size(); ++group) rate += request_rate(group);
  return rate;
}

std::vector<double> CapacityModel::visit_rates(double times, const HitRates& hits) const {
  std::vector<double> rates(graph_.visits.size());
  for (std::size_t i = rates.size(); i-- > 0;) {
    const CallGraph::Visit& visit = graph_.visits[i];
    rates[i] += visit.timer_rate + times * visit.user_share * request_rate(visit.group);
    for (const CallGraph::Call& call : visit.calls)
      rates[call.visit] += rates[i] * share_of(call, hits);
  }
  return rates;
}

double CapacityModel::hit_rate(std::size_t cache, const std::vector<double>& rates) const {
  double reads = 0, drops = 0;
  std::size_t origin = 0;  // When streams merge, the larger one's keys are used.
  for (std::size_t i = 0; i < rates.size(); ++i)
    for (const CallGraph::Call& call : graph_.visits[i].calls) {
      const double rate = call.cache == cache ? rates[i] * call.share : 0;
      if (call.cache_use == CallGraph::CacheUse::drop) drops += rate;
      if (call.cache_use != CallGraph::CacheUse::fetch) continue;
      if (rate > reads) origin = graph_.visits[i].origin;
      reads += rate;
    }
  const auto& [group, model, is_partitioned, route] = graph_.caches[cache];
  const double copies = is_partitioned ? 1 : nodes_in(group);
  const double entries = static_cast<double>(model.entries) * nodes_in(group) / copies;
  return estimate_hit_rate(keys_[origin], reads / copies, drops / copies,
                           model.ttl ? seconds(*model.ttl) : kForEver,
                           entries > 0 ? entries : kUnlimited);
}

double CapacityModel::service_time(std::size_t group) const {
  const auto& service = graph_.loads[group].service;
  return service ? seconds(service->time) * service->slowdown : 0;
}

// By visit. A worker is held until the handler's last `work`, also while it waits for calls.
std::vector<double> CapacityModel::worker_times(const HitRates& hits) const {
  std::vector<double> held, response;
  for (const CallGraph::Visit& visit : graph_.visits) {
    const core::LoadModel& load = graph_.loads[visit.group];
    std::vector<double> steps(std::max<std::size_t>(visit.handler.size(), 1));
    for (const CallGraph::Call& call : visit.calls) {
      const double in_turn = call.action.scatters ? 1 : share_of(call, hits);
      const double wait = call.is_awaited ? in_turn * response[call.visit] : 0;
      const bool is_parallel = !visit.handler.empty() && visit.handler[call.step].size() > 1;
      steps[call.step] = is_parallel ? std::max(steps[call.step], wait) : steps[call.step] + wait;
    }
    std::size_t held_steps = load.service && load.service->blocks ? steps.size() : 0;
    for (std::size_t step = 0; step < visit.handler.size(); ++step)
      for (const handlers::Action& action : visit.handler[step]) {
        if (!action.is_work()) continue;
        steps[step] = std::max(steps[step], seconds(action.work_time().mean()));
        held_steps = std::max(held_steps, step + 1);
      }
    const auto protocol = load.replication.value_or(core::LoadModel::Replication{});
    const double delays =
        visit.request == handlers::kRead ? protocol.read_delays : protocol.write_delays;
    const double own = service_time(visit.group);
    held.push_back(std::accumulate(steps.begin(), steps.begin() + held_steps, own));
    response.push_back(std::accumulate(steps.begin(), steps.end(), own + delays * mean_delay()));
  }
  return held;
}

double CapacityModel::cpu_time(const CallGraph::Visit& visit) const {
  const world::Group& group = system_.groups[visit.group];
  const world::MachineSpec machine = system_.machine_of(group);
  const core::Costs& costs = group.kind->descriptor.costs;
  double messages = 2;
  for (const CallGraph::Call& call : visit.calls) messages += 2 * std::max(call.share, 1.0);
  double time = service_time(visit.group) +
                machine.overhead * (messages * seconds(costs.message) + seconds(costs.request));
  for (const handlers::ParallelActions& step : visit.handler)
    for (const handlers::Action& action : step)
      if (action.needs_core()) time += seconds(action.work_time().mean());
  return machine.slowdown * time;
}

// Its workers or its cores, whichever are full first.
double CapacityModel::service_capacity(std::size_t group, double worker_time, double cpu) const {
  const double by_workers = graph_.loads[group].service->workers / worker_time;
  const double cores = system_.machine_of(system_.groups[group]).cores;
  return serving_nodes(group) *
         (cores > 0 && cpu > 0 ? std::min(by_workers, cores / cpu) : by_workers);
}

double CapacityModel::serving_nodes(std::size_t group) const {
  const auto& service = *graph_.loads[group].service;
  const world::Group& members = system_.groups[group];
  const auto nodes = static_cast<double>(members.shard_size());
  const auto leaders = static_cast<double>(service.leaders.value_or(members.shard_size()));
  // The node with the most leaders is full first.
  const double all =
      leaders / std::ceil(leaders / nodes) * static_cast<double>(members.cluster_count());
  return members.kind->descriptor.has_routing_table ? all / imbalance(all) : all;
}

// Keys fall on nodes by chance, so the busiest has this many times its share: some standard
// deviations of a binomial distribution more, as the largest of several normal draws has.
double CapacityModel::imbalance(double nodes) const {
  double keys = 0;
  for (const core::LoadModel& load : graph_.loads)
    if (load.source) keys = std::max(keys, static_cast<double>(load.source->keys.count));
  if (keys == 0) return 1;
  return std::min(nodes, 1 + 0.87 * std::sqrt(std::log(nodes) * (nodes - 1) / keys));
}

// Little's law: throughput is the number of sessions divided by the time each waits for a response.
double CapacityModel::closed_loop_capacity(std::size_t store) const {
  const auto& replication = graph_.loads[store].replication;
  if (!replication) return 0;
  double sessions = 0, reads = 0, rests = 0;
  for (std::size_t users = 0; users < graph_.loads.size(); ++users) {
    const auto& source = graph_.loads[users].source;
    if (!source || source->peak_rate > 0 ||
        std::ranges::count(system_.groups[users].to, system_.groups[store].name) == 0)
      continue;
    const double more = nodes_in(users) * source->sessions;
    sessions += more;
    reads += more * source->read_share;
    rests += more * seconds(source->think);
  }
  if (sessions <= 0) return 0;
  const double read_share = reads / sessions;
  const double write_share = 1 - read_share;
  // A write is synced wherever it stops on its way, and any request may wait for one under way.
  const double sync = seconds(system_.machine_of(system_.groups[store]).sync.mean());
  const double waits =
      (read_share * replication->read_delays + write_share * replication->write_delays) *
          mean_delay() +
      (write_share * replication->write_delays / 2 + 1) * sync;
  if (waits <= 0) return 0;
  const double most = sessions / (waits + rests / sessions);
  return replication->max_write_rate > 0 && write_share > 0
             ? std::min(most, replication->max_write_rate / write_share)
             : most;
}

std::vector<GroupLoad> CapacityModel::loads_at(double times) const {
  // A cache gets only the misses of those before it, so each round settles one more level.
  HitRates hits(graph_.caches.size());
  std::vector<double> rates = visit_rates(times, hits);
  for (std::size_t level = 0; level < cache_levels_; ++level) {
    for (std::size_t cache = 0; cache < hits.size(); ++cache) hits[cache] = hit_rate(cache, rates);
    rates = visit_rates(times, hits);
  }
  std::vector<GroupLoad> loads(system_.groups.size());
  std::vector<double> busy_workers(loads.size()), busy_cores(loads.size());
  const std::vector<double> held = worker_times(hits);
  for (std::size_t i = 0; i < rates.size(); ++i) {
    loads[graph_.visits[i].group].offered += rates[i];
    busy_workers[graph_.visits[i].group] += rates[i] * held[i];
    busy_cores[graph_.visits[i].group] += rates[i] * cpu_time(graph_.visits[i]);
  }
  for (std::size_t i = 0; i < loads.size(); ++i) {
    const double time = loads[i].offered > 0 ? busy_workers[i] / loads[i].offered : service_time(i);
    const double cpu = loads[i].offered > 0 ? busy_cores[i] / loads[i].offered : time;
    loads[i].asks = graph_.loads[i].source.has_value();
    loads[i].capacity = graph_.loads[i].service && time > 0 ? service_capacity(i, time, cpu)
                                                            : closed_loop_capacity(i);
    if (const auto& model = graph_.loads[i].service; model && model->rate_limit > 0) {
      const double limit = model->rate_limit * nodes_in(i);
      loads[i].capacity = time > 0 ? std::min(loads[i].capacity, limit) : limit;
    }
    // A sidecar handles each request of its service once for each connection.
    if (const world::Group* const service = world::service_of(system_, system_.groups[i]))
      loads[i].offered = loads[service - system_.groups.data()].offered *
                         static_cast<double>(system_.groups[i].connections.size());
  }
  for (std::size_t cache = 0; cache < hits.size(); ++cache)
    if (GroupLoad& load = loads[graph_.caches[cache].group]; !load.asks)
      load.hit_rate = hits[cache];
  return loads;
}

std::pair<std::size_t, double> CapacityModel::bottleneck_at(double times) const {
  std::pair<std::size_t, double> busiest;
  const std::vector<GroupLoad> loads = loads_at(times);
  for (std::size_t i = 0; i < loads.size(); ++i)
    if (loads[i].capacity > 0 && loads[i].offered / loads[i].capacity > busiest.second)
      busiest = {i, loads[i].offered / loads[i].capacity};
  return busiest;
}

std::optional<std::size_t> CapacityModel::unknown_at(double times) const {
  for (const CallGraph::Visit& visit : graph_.visits)
    for (const CallGraph::Call& call : visit.calls)
      if (call.action.each || call.action.limit || call.action.operation == handlers::kAcquire)
        return graph_.visits[call.visit].group;
  const std::vector<GroupLoad> loads = loads_at(times);
  for (std::size_t i = 0; i < loads.size(); ++i) {
    const world::Group& group = system_.groups[i];
    if (loads[i].asks || loads[i].capacity > 0 ||
        group.kind->descriptor.provides.contains(core::Interface::membership))
      continue;
    // At worst, every request is a write, and one node of a shard talks to all others for it.
    const world::MachineSpec machine = system_.machine_of(group);
    const core::Costs& costs = group.kind->descriptor.costs;
    const double each = seconds(costs.request + costs.change) +
                        4 * static_cast<double>(group.shard_size()) * seconds(costs.message);
    const double cores = machine.slowdown * machine.overhead * each * loads[i].offered /
                         static_cast<double>(group.cluster_count());
    if (machine.cores > 0 && cores > machine.cores) return i;
  }
  return std::nullopt;
}

}  // namespace

Capacity estimate_capacity(const world::System& system) {
  const CapacityModel model(system, /*has_warm_caches=*/true);
  Capacity result;
  result.own_pace = model.is_closed_loop();
  result.offered = result.own_pace ? 0 : model.offered_rate();
  result.groups = model.loads_at(1);
  if (result.own_pace)
    for (GroupLoad& load : result.groups) load.offered = 0;
  if (model.offered_rate() <= 0) return result;
  double low = 0, high = 1;
  while (high < kMaxTimes && model.bottleneck_at(high).second < 1) {
    low = high;
    high *= 2;
  }
  if (high < kMaxTimes) {
    for (int i = 0; i < 10; ++i)
      (model.bottleneck_at((low + high) / 2).second < 1 ? low : high) = (low + high) / 2;
    const auto [group, utilization] = model.bottleneck_at(high);
    result.first = group;
    result.holds = high / utilization * model.offered_rate();
    const double cold = CapacityModel(system, /*has_warm_caches=*/false).bottleneck_at(high).second;
    if (cold > 1.2 * utilization) result.holds_cold = result.holds * utilization / cold;
  }
  result.unknown = model.unknown_at(high);
  return result;
}

}  // namespace catalog
