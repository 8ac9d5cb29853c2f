#include "labs/analysis/review/trials/other_seeds.h"

#include "labs/analysis/review/incidents/faults.h"
#include "labs/analysis/review/runs/aged_system.h"
#include "labs/analysis/review/runs/reaction.h"
#include "labs/analysis/review/trials/cost.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

// Starts the system with each further seed, until `visit` returns false or the elections have taken too long.
void for_other_seeds(Runner& runner, const world::System& system, std::uint32_t first,
                     const std::function<bool(std::uint32_t, Experiment&)>& visit) {
  constexpr std::uint64_t kMaxSeeds = 60, kMaxEvents = 500'000;
  std::uint64_t events = 0;
  for (std::uint32_t seed = first + 1; seed < first + kMaxSeeds && events < kMaxEvents; ++seed) {
    Experiment experiment(runner, system, seed);
    events += experiment.world().event_count();
    if (!visit(seed, experiment)) return;
  }
}

using Seat = std::tuple<std::string, std::size_t,
                        core::Region>;  // A group, one of its shards, and a region.

// Of the leaders whose shard also has nodes in another region.
std::set<Seat> seats_of_leaders(const world::World& world) {
  std::set<Seat> seats;
  for (const world::Group& group : world.system().groups) {
    const Nodes nodes = nodes_of(world.system(), group.name);
    for (std::size_t shard = 0; shard < group.cluster_count(); ++shard) {
      const auto members = std::span(nodes).subspan(shard * group.shard_size(), group.shard_size());
      const Nodes leaders = leaders_among(world, {members.begin(), members.end()});
      if (leaders.size() != 1) continue;
      const core::Region region = world.locations().of(leaders[0]).region;
      if (std::ranges::any_of(members, [&](core::NodeId node) {
            return world.locations().of(node).region != region;
          }))
        seats.emplace(group.name, shard, region);
    }
  }
  return seats;
}

std::set<Topic> topics_missed_in(const LoadResult& load, const Design& design) {
  const Requirements& required = design.requirements;
  if (fails_for_certain(load))
    return {Topic::load, Topic::latency, Topic::availability, Topic::survival, Topic::rules};
  std::set<Topic> topics;
  if (required.latency &&
      load.tail.ms > (load.tail.is_certain ? 1 : 1.2) * core::to_ms(required.latency->limit))
    topics.insert(Topic::latency);
  for (const world::Rule& rule : required.rules)
    if (load.lags.contains(rule.subscriber) && load.lags.at(rule.subscriber) > rule.lag)
      topics.insert(Topic::rules);
  if (required.budget && load.point.rate < 1.01 * required.load &&
      cost_of(design, load).total() > required.budget)
    topics.insert(Topic::budget);
  return topics;
}

// One of many short windows may be bad by chance, so two longer ones have to agree.
std::set<Topic> topics_missed_for_good(Experiment& experiment, const Design& design,
                                       const LoadResult& trial) {
  warm_up(experiment, design);
  const LoadResult glance = measure_window(
      experiment, design, from_seconds(std::clamp(300 / experiment.rate(), 2.0, 60.0)));
  if (is_good(glance.point, design) && glance.point.utilization < 0.85 &&
      topics_missed_in(glance, design).empty())
    return {};
  warm_caches_as_in(trial, experiment, design);
  const LoadResult first = measure_until_stable(
      experiment, design, {.requests = requests_for(design, 20), .events = kBriefEffort.events});
  std::set<Topic> topics = topics_missed_in(first, design);
  if (topics.empty()) return topics;
  const std::set<Topic> again =
      topics_missed_in(measure_window(experiment, design, 4 * first.usage.length), design);
  std::erase_if(topics, [&](Topic topic) { return !again.contains(topic); });
  return topics;
}

// An uneven share matters most to a node that has little headroom.
double events_for_other_seeds(const Design& design, const LoadPoint& point) {
  const double soak = design.assumptions.soak_events * 1e6;
  if (point.utilization > kQueuesUp) return 2 * soak;
  return point.rate > kCostlyPeak ? 0 : soak / 3;
}

using GroupPairs = std::set<std::pair<std::string, std::string>>;

// Only those in which one group watches the other, so that one failover has to wait for the other.
GroupPairs leaders_lost_together(const world::World& world, const Fault& fault) {
  GroupPairs pairs;
  Nodes leaders = leaders_among(world, fault.victims);
  // A group may declare no leader, and yet have one node whose role no other has.
  for (const world::Group& group : world.system().groups) {
    std::map<std::string_view, Nodes> roles;
    for (const core::NodeId node : nodes_of(world.system(), group.name))
      if (world.node(node) != nullptr) roles[world.node(node)->role_info().role].push_back(node);
    for (const auto& [role, nodes] : roles)
      if (group.count > 2 && !group.kind->calls_interfaces() && nodes.size() == 1 &&
          std::ranges::count(fault.victims, nodes[0]) > 0)
        leaders.push_back(nodes[0]);
  }
  for (const core::NodeId one : leaders)
    for (const core::NodeId other : leaders)
      if (const world::Group& a = group_of(world.system(), one),
          &b = group_of(world.system(), other);
          std::ranges::count(a.to, b.name) > 0)
        pairs.emplace(a.name, b.name);
  return pairs;
}

}  // namespace

std::vector<OtherSeed> try_other_seeds(Runner& runner, const Design& design,
                                       const LoadResult& trial) {
  constexpr std::size_t kMaxRuns = 24, kMaxNewSeats = 8;
  const double rate = trial.point.rate;
  const world::System system = aged_system(design, rate);
  std::set<Seat> tried =
      seats_of_leaders(Experiment(runner, system, design.assumptions.seed).world());
  double events_left = events_for_other_seeds(design, trial.point);
  std::size_t seats_left = tried.empty() ? 0 : kMaxNewSeats;
  std::vector<OtherSeed> others;
  for_other_seeds(
      runner, system, design.assumptions.seed, [&](std::uint32_t seed, Experiment& experiment) {
        std::string difference;
        for (const auto& [group, shard, region] : seats_of_leaders(experiment.world()))
          if (seats_left > 0 && tried.emplace(group, shard, region).second)
            difference = wording::group(group) + " may elect a leader in " +
                         std::string(core::title_of(region));
        if (!difference.empty()) --seats_left;
        else if (events_left <= 0 || others.size() >= kMaxRuns) return seats_left > 0;
        else difference = "leaders and connections may land on other nodes";
        others.push_back({seed, difference, topics_missed_for_good(experiment, design, trial),
                          experiment.evidence("Another seed", experiment.now())});
        events_left -= static_cast<double>(experiment.world().event_count());
        return true;
      });
  return others;
}

void lose_leaders_together(Runner& runner, const Baseline& baseline, std::vector<Trial>& trials) {
  const Design& design = baseline.design;
  const core::Duration within = design.requirements.survival->within;
  const world::World& own = baseline.warm->world();
  GroupPairs untried = leaders_lost_together(own, {.victims = servers_of(own.system())});
  const auto takes_untried_pair = [&](const world::World& world, const Fault& fault) {
    const GroupPairs pairs = leaders_lost_together(world, fault);
    return std::erase_if(untried, [&](const auto& pair) { return pairs.contains(pair); }) > 0;
  };
  for (const Trial& trial : trials) takes_untried_pair(own, trial.fault);
  if (untried.empty()) return;
  for_other_seeds(
      runner, aged_system(design, baseline.rate), design.assumptions.seed,
      [&](std::uint32_t, Experiment& start) {
        start.run_for(2 * longest_cycle(design.system));
        for (Trial& trial : trials) {
          if (!takes_untried_pair(start.world(), trial.fault) || trial.impact.exceeds(within))
            continue;
          Experiment experiment = start;
          experiment.set_pace(baseline.warm->pace());
          warm_up(experiment, design);
          experiment.run_for(baseline.calm.usage.length);
          const core::Time began = experiment.now();
          inject(experiment, trial.fault);
          Impact impact = wait_out(experiment, baseline, began, trial.fault.victims);
          impact.run =
              experiment.evidence(trial.fault.title, began + std::chrono::milliseconds(1500));
          if (impact.exceeds(within)) trial.impact = impact;
        }
        return !untried.empty();
      });
}

}  // namespace review
