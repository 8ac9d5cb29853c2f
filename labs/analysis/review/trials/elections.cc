#include "labs/analysis/review/trials/elections.h"

#include "labs/analysis/review/runs/reaction.h"

namespace review {
namespace {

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

}  // namespace

std::vector<OtherLeader> try_other_leaders(Runner& runner, const Design& design, double rate) {
  constexpr std::uint64_t kElections = 60, kMaxEvents = 500'000, kMaxLoadRuns = 8;
  const world::System system = system_under_load(design, rate);
  if (!spans_regions(system)) return {};
  std::set<Seat> tried = seats_of_leaders(Experiment(runner, system).world());
  std::vector<OtherLeader> others;
  for (std::uint64_t seed = 2, events = 0;
       !tried.empty() && seed <= kElections && events < kMaxEvents && others.size() < kMaxLoadRuns;
       ++seed) {
    Experiment experiment(runner, system, seed);
    events += experiment.world().event_count();
    std::optional<Seat> untried;
    for (const Seat& seat : seats_of_leaders(experiment.world()))
      if (tried.insert(seat).second) untried = seat;
    if (!untried) continue;
    warm_up(experiment, design);
    const auto& [group, shard, region] = *untried;
    others.push_back({group, region, measure_until_stable(experiment, design, kBriefEffort)});
  }
  return others;
}

}  // namespace review
