#include "labs/analysis/capacity/capacity.h"

#include <algorithm>
#include <cmath>

#include "labs/engine/world/mesh/mesh.h"
#include "mechanisms/core/load_model.h"

namespace catalog {
namespace {

constexpr double kForEver = 1e12;    // Seconds.
constexpr double kMaxTimes = 1e6;    // The largest load multiplier considered.
constexpr double kUnlimited = 1e15;  // Entries.

using core::LoadModel;
using CacheWritePolicy = LoadModel::CacheWrite;
using Forwarding = LoadModel::Forwarding;

double seconds(core::Duration length) { return static_cast<double>(length.count()) / 1e9; }

// --- Keys, and the share of their reads that a cache serves.

// A number of keys, each of which gets this share of all requests.
struct KeyPopularityClass {
  double keys = 1, part = 0;
};

std::vector<KeyPopularityClass> key_popularity_classes(
    const LoadModel::KeyDistribution& distribution) {
  const double count = std::max(1.0, static_cast<double>(distribution.count));
  const double hot = static_cast<double>(distribution.hot);
  const double hot_share = distribution.hot_share;
  std::vector<KeyPopularityClass> classes;
  double total = 0;
  // The most popular keys get a class each; the rest are grouped with similar ones.
  for (double rank = 1; rank <= count;) {
    const double keys = std::min(count - rank + 1, std::max(1.0, std::floor(rank / 20)));
    classes.push_back({keys, std::pow(rank + (keys - 1) / 2, -distribution.skew)});
    total += keys * classes.back().part;
    rank += keys;
  }
  for (auto& item : classes) item.part *= (1 - hot_share) / total;
  if (hot_share > 0) classes.push_back({hot, hot_share / hot});
  return classes;
}

// How long an unused key stays cached when not all keys fit.
double cache_residence_time(const std::vector<KeyPopularityClass>& keys, double reads,
                            double entries) {
  double count = 0;
  for (const auto& key : keys) count += key.keys;
  if (count <= entries) return kForEver;
  double low = 0, high = 1;
  const auto resident_keys = [&](double time) {
    double sum = 0;
    for (const auto& key : keys) sum -= key.keys * std::expm1(-key.part * reads * time);
    return sum;
  };
  while (resident_keys(high) < entries && high < kForEver) high *= 2;
  for (int i = 0; i < 40; ++i)
    (resident_keys((low + high) / 2) < entries ? low : high) = (low + high) / 2;
  return high;
}

// `drops`: writes per second that evict the key from the cache.
double estimate_hit_rate(const std::vector<KeyPopularityClass>& keys, double reads, double drops,
                         double ttl, double entries) {
  if (reads <= 0) return 0;
  const double stays = cache_residence_time(keys, reads, entries);
  double hits = 0;
  for (const auto& key : keys) {
    const double asked = key.part * reads, dropped = key.part * drops;
    const double lives = dropped > 0 ? -std::expm1(-dropped * ttl) / dropped : ttl;
    hits += key.keys * key.part *
            std::min(asked * lives / (1 + asked * lives), -std::expm1(-asked * stays));
  }
  return std::min(1.0, hits);
}

// --- How requests flow through the system.

struct RequestRate {  // Requests per second.
  double reads = 0, writes = 0;
  const std::vector<KeyPopularityClass>* keys = nullptr;
  std::optional<double> hits{};

  double reads_and_writes() const { return reads + writes; }
  void add(const RequestRate& other, double part = 1) {
    // When streams merge, the larger one's keys are used.
    if (keys == nullptr || other.reads_and_writes() * part > reads_and_writes()) keys = other.keys;
    reads += other.reads * part;
    writes += other.writes * part;
  }
};

class CapacityModel {
 public:
  explicit CapacityModel(const world::System& system);

  // The load that reaches each group when the users' load is multiplied by `times`.
  std::vector<RequestRate> propagate_load(double times) const;
  double capacity(std::size_t group) const { return members_[group].capacity; }
  bool generates_load(std::size_t group) const { return members_[group].load.source.has_value(); }
  double offered_rate() const { return offered_; }
  bool is_closed_loop() const { return closed_loop_; }

 private:
  struct GroupModel {
    LoadModel load;
    double nodes = 1;
    std::vector<std::size_t> to{};
    double capacity = 0;
    double rate = 0;  // Of users.
    std::vector<KeyPopularityClass> keys{};
    double passes = 0;  // For a sidecar: how often it handles each request of its service.
  };
  void sort_topologically();
  double request_rate(const GroupModel& users) const;
  double capacity_of(const GroupModel& member, const world::LinkConfig& link) const;
  double closed_loop_capacity(std::size_t store, const world::LinkConfig& link) const;
  void forward_load(const GroupModel& from, RequestRate& stream,
                    std::vector<RequestRate>& rates) const;
  void forward_cache_aside(const GroupModel& from, const RequestRate& stream,
                           std::vector<RequestRate>& rates) const;

  std::vector<GroupModel> members_;
  std::vector<std::size_t> order_;  // Callers first.
  double offered_ = 0;
  bool closed_loop_ = false;
};

CapacityModel::CapacityModel(const world::System& system) {
  for (const auto& group : system.groups) {
    GroupModel& group_model = members_.emplace_back(
        GroupModel{.load = group.kind->load_model(group.settings, group.count)});
    group_model.nodes = static_cast<double>(group.count);
    for (const auto& to : group.to)
      for (std::size_t i = 0; i < system.groups.size(); ++i)
        if (system.groups[i].name == to && !system.groups[i].kind->descriptor.is_auxiliary())
          group_model.to.push_back(i);
    if (world::service_of(system, group) != nullptr)
      group_model.passes = static_cast<double>(group.connections.size());
    if (group_model.load.source)
      group_model.keys = key_popularity_classes(group_model.load.source->keys);
  }
  const auto assign_rates = [&] {
    offered_ = 0;
    for (auto& member : members_) {
      member.rate = request_rate(member);
      offered_ += member.rate;
    }
  };
  assign_rates();
  // Closed-loop users count only if all users are closed-loop; each session then counts as one
  // request per second.
  if (offered_ <= 0) {
    closed_loop_ = true;
    assign_rates();
    closed_loop_ = offered_ > 0;
  }
  for (std::size_t i = 0; i < members_.size(); ++i) {
    members_[i].capacity = capacity_of(members_[i], system.link);
    if (members_[i].capacity <= 0) members_[i].capacity = closed_loop_capacity(i, system.link);
  }
  sort_topologically();
}

double CapacityModel::request_rate(const GroupModel& users) const {
  const auto& source = users.load.source;
  if (!source || !source->active) return 0;
  if (closed_loop_) return source->peak_rate > 0 ? 0 : users.nodes * source->sessions;
  return users.nodes * source->peak_rate;
}

double mean_service_time(const LoadModel& load) {
  return load.service ? seconds(load.service->time) * load.service->slowdown : 0;
}

double mean_delay(const world::LinkConfig& link) { return seconds(link.delay + link.jitter / 2); }

double CapacityModel::capacity_of(const GroupModel& member, const world::LinkConfig& link) const {
  const auto& service = member.load.service;
  if (!service) return 0;
  double takes = mean_service_time(member.load);
  if (service->blocks && !member.to.empty())
    takes += 2 * mean_delay(link) + mean_service_time(members_[member.to.back()].load);
  const double nodes = service->leaders
                           ? std::min(member.nodes, static_cast<double>(*service->leaders))
                           : member.nodes;
  return takes > 0 ? nodes * service->workers / takes : 0;
}

// Little's law: throughput is the number of sessions divided by the time each waits for a response.
double CapacityModel::closed_loop_capacity(std::size_t store, const world::LinkConfig& link) const {
  const auto& replication = members_[store].load.replication;
  if (!replication) return 0;
  double sessions = 0, reads = 0, rests = 0;
  for (const GroupModel& client : members_) {
    const auto& source = client.load.source;
    if (!source || std::find(client.to.begin(), client.to.end(), store) == client.to.end())
      continue;
    const double more = client.nodes * source->sessions;
    sessions += more;
    reads += more * source->read_share;
    rests += more * seconds(source->think);
  }
  if (sessions <= 0) return 0;
  const double read_share = reads / sessions;
  const double write_share = 1 - read_share;
  const double waits =
      (read_share * replication->read_delays + write_share * replication->write_delays) *
      mean_delay(link);
  if (waits <= 0) return 0;
  const double most = sessions / (waits + rests / sessions);
  return replication->max_write_rate > 0 && write_share > 0
             ? std::min(most, replication->max_write_rate / write_share)
             : most;
}

// If groups call each other in a cycle, an arbitrary one comes first.
void CapacityModel::sort_topologically() {
  std::vector<std::size_t> callers(members_.size());
  std::vector<bool> done(members_.size());
  for (const auto& member : members_)
    for (const std::size_t to : member.to) ++callers[to];
  while (order_.size() < members_.size()) {
    std::size_t next = members_.size();
    for (std::size_t i = 0; i < members_.size(); ++i)
      if (!done[i] && (next == members_.size() || callers[i] < callers[next])) next = i;
    done[next] = true;
    order_.push_back(next);
    for (const std::size_t to : members_[next].to) --callers[to];
  }
}

// The hit rate of the cache in `load`, on each of `caches` nodes.
double cache_hit_rate(const LoadModel& load, double caches, const RequestRate& stream,
                      CacheWritePolicy on_write, bool by_key) {
  if (stream.keys == nullptr) return 0;
  const LoadModel::Cache cache = load.cache.value_or(LoadModel::Cache{});
  // With routing by key, a value is cached once; otherwise each cache keeps its own copy.
  const double copies = by_key ? 1 : caches;
  const double drops = on_write == CacheWritePolicy::invalidate ? stream.writes : 0;
  const double entries =
      cache.entries > 0 ? static_cast<double>(cache.entries) * caches / copies : kUnlimited;
  return estimate_hit_rate(*stream.keys, stream.reads / copies, drops / copies,
                           cache.ttl ? seconds(*cache.ttl) : kForEver, entries);
}

// A service tries its side cache first, if it has one, and each of its other callees on a miss.
void CapacityModel::forward_cache_aside(const GroupModel& from, const RequestRate& stream,
                                        std::vector<RequestRate>& rates) const {
  const auto found = std::ranges::find_if(from.to, [&](std::size_t to) {
    const GroupModel& callee = members_[to];
    return callee.load.cache && (callee.to.empty() || callee.load.forwarding == Forwarding::none);
  });
  if (found == from.to.end()) {
    for (const std::size_t to : from.to) rates[to].add(stream);
    return;
  }
  const std::size_t cache = *found;
  const double write_rate = from.load.cache_write == CacheWritePolicy::keep ? 0 : stream.writes;
  const double hits = cache_hit_rate(members_[cache].load, members_[cache].nodes, stream,
                                     from.load.cache_write, from.load.routes_by_key);
  const double misses = stream.reads * (1 - hits);
  rates[cache].add(
      {stream.reads, write_rate + misses, stream.keys});  // Misses are written to the cache.
  rates[cache].hits = hits;
  for (const std::size_t to : from.to)
    if (to != cache) rates[to].add({misses, stream.writes, stream.keys});
}

void CapacityModel::forward_load(const GroupModel& from, RequestRate& stream,
                                 std::vector<RequestRate>& rates) const {
  if (from.to.empty() || stream.reads_and_writes() <= 0) return;
  const LoadModel& load = from.load;
  if (load.forwarding == Forwarding::none) return;
  if (load.forwarding == Forwarding::cache_aside && from.to.size() > 1)
    return forward_cache_aside(from, stream, rates);
  RequestRate behind = stream;
  if (load.forwarding == Forwarding::misses) {
    // Clients do not share their caches.
    const double hits = cache_hit_rate(load, load.source ? 1 : from.nodes, stream, load.cache_write,
                                       /*by_key=*/true);
    if (!load.source) stream.hits = hits;
    behind.reads *= 1 - hits;
  }
  double nodes = 0;
  for (const std::size_t to : from.to) nodes += members_[to].nodes;
  for (const std::size_t to : from.to) rates[to].add(behind, members_[to].nodes / nodes);
}

std::vector<RequestRate> CapacityModel::propagate_load(double times) const {
  std::vector<RequestRate> rates(members_.size());
  for (const std::size_t i : order_) {
    const GroupModel& group_model = members_[i];
    if (const auto& source = group_model.load.source) {
      const double rate = times * group_model.rate;
      rates[i] = {.reads = rate * source->read_share,
                  .writes = rate * (1 - source->read_share),
                  .keys = &group_model.keys};
    }
    forward_load(group_model, rates[i], rates);
  }
  for (std::size_t i = 0; i < members_.size(); ++i)
    if (members_[i].passes > 0) rates[i].add(rates[members_[i].to.front()], members_[i].passes);
  return rates;
}

struct Bottleneck {
  std::size_t group = 0;
  double part = 0;  // As a share of its capacity.
};
Bottleneck find_bottleneck(const CapacityModel& model, double times) {
  Bottleneck most;
  const auto flow = model.propagate_load(times);
  for (std::size_t i = 0; i < flow.size(); ++i)
    if (model.capacity(i) > 0 && flow[i].reads_and_writes() / model.capacity(i) > most.part)
      most = {i, flow[i].reads_and_writes() / model.capacity(i)};
  return most;
}

}  // namespace

Capacity estimate_capacity(const world::System& system) {
  const CapacityModel model(system);
  Capacity result;
  result.own_pace = model.is_closed_loop();
  result.offered = model.is_closed_loop() ? 0 : model.offered_rate();
  const auto now = model.propagate_load(1);
  for (std::size_t i = 0; i < now.size(); ++i) {
    const double offered = model.is_closed_loop() ? 0 : now[i].reads_and_writes();
    result.groups.push_back({model.generates_load(i), offered, model.capacity(i), now[i].hits});
  }
  result.has_model = std::ranges::none_of(system.groups, [](const world::Group& group) {
    return !group.contract.offer.endpoints.empty() ||
           (group.contract.offer.is_topic() && !group.to.empty());
  });
  if (!result.has_model) {
    for (GroupLoad& load : result.groups)
      if (!load.asks) load = {};
    return result;
  }
  double low = 0, high = 1;
  while (high < kMaxTimes && find_bottleneck(model, high).part < 1) {
    low = high;
    high *= 2;
  }
  if (high >= kMaxTimes) return result;
  for (int i = 0; i < 30; ++i)
    (find_bottleneck(model, (low + high) / 2).part < 1 ? low : high) = (low + high) / 2;
  result.first = find_bottleneck(model, high).group;
  result.holds = high * model.offered_rate();
  return result;
}

}  // namespace catalog
