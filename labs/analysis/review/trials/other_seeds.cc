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
  if (required.latency && load.tail.is_certain &&
      load.tail.ms > core::to_ms(required.latency->limit))
    topics.insert(Topic::latency);
  for (const world::Rule& rule : required.rules)
    if (load.lags.contains(rule.subscriber) && load.lags.at(rule.subscriber) > rule.lag)
      topics.insert(Topic::rules);
  if (required.budget && load.point.rate < 1.01 * required.load &&
      cost_of(design, load).total() > required.budget)
    topics.insert(Topic::budget);
  return topics;
}

// One of many short windows may be bad by chance, so a longer one has to agree.
std::set<Topic> topics_missed_for_good(Experiment& experiment, const Design& design) {
  warm_up(experiment, design);
  const LoadResult first = measure_until_stable(
      experiment, design, {.requests = requests_for(design, 20), .events = kBriefEffort.events});
  std::set<Topic> topics = topics_missed_in(first, design);
  if (topics.empty()) return topics;
  const std::set<Topic> again =
      topics_missed_in(measure_window(experiment, design, 4 * first.usage.length), design);
  std::erase_if(topics, [&](Topic topic) { return !again.contains(topic); });
  return topics;
}

using GroupPairs = std::set<std::pair<std::string, std::string>>;

// Only those in which one group watches the other, so that one failover has to wait for the other.
GroupPairs leaders_lost_together(const world::World& world, const Fault& fault) {
  GroupPairs pairs;
  const Nodes leaders = leaders_among(world, fault.victims);
  for (const core::NodeId one : leaders)
    for (const core::NodeId other : leaders)
      if (const world::Group& a = group_of(world.system(), one),
          &b = group_of(world.system(), other);
          std::ranges::count(a.to, b.name) > 0)
        pairs.emplace(a.name, b.name);
  return pairs;
}

bool survives_with_seed(Runner& runner, Design design, std::uint32_t seed, const LoadResult& usual,
                        const Fault& fault) {
  design.assumptions.seed = seed;
  const Baseline baseline(runner, design, usual);
  Experiment experiment = *baseline.warm;
  inject(experiment, fault);
  return !wait_out(experiment, baseline, experiment.now(), fault.victims)
              .exceeds(design.requirements.survival->within);
}

}  // namespace

std::vector<OtherSeed> try_other_seeds(Runner& runner, const Design& design, double rate) {
  constexpr std::size_t kMaxRuns = 12, kMaxNewSeats = 8;
  const world::System system = aged_system(design, rate);
  std::set<Seat> tried =
      seats_of_leaders(Experiment(runner, system, design.assumptions.seed).world());
  double events_left = rate > kCostlyPeak ? 0 : design.assumptions.soak_events * 1e6 / 3;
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
        others.push_back({seed, difference, topics_missed_for_good(experiment, design)});
        events_left -= static_cast<double>(experiment.world().event_count());
        return true;
      });
  return others;
}

std::optional<OtherSeed> lose_leaders_together(Runner& runner, const Design& design,
                                               const LoadResult& usual) {
  const Disaster disaster = design.requirements.survival->disaster;
  if (disaster < Disaster::zone) return std::nullopt;
  const world::World& own = usual.settled->world();
  const std::vector<Fault> faults =
      faults_of(own, disaster == Disaster::region ? FaultType::region_lost : FaultType::zone_lost);
  GroupPairs untried = leaders_lost_together(own, {.victims = servers_of(own.system())});
  const auto has_untried_pair = [&](const world::World& world, const Fault& fault) {
    const GroupPairs pairs = leaders_lost_together(world, fault);
    return std::erase_if(untried, [&](const auto& pair) { return pairs.contains(pair); }) > 0;
  };
  for (const Fault& fault : faults) has_untried_pair(own, fault);
  std::optional<OtherSeed> found;
  for_other_seeds(
      runner, aged_system(design, design.requirements.load), design.assumptions.seed,
      [&](std::uint32_t seed, Experiment& experiment) {
        if (!untried.empty()) experiment.run_for(2 * longest_cycle(design.system));
        for (const Fault& fault : faults)
          if (!found && has_untried_pair(experiment.world(), fault) &&
              !survives_with_seed(runner, design, seed, usual, fault))
            found = OtherSeed{seed, "several groups may have their leaders in " + fault.target};
        return !found && !untried.empty();
      });
  return found;
}

}  // namespace review
