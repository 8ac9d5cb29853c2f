#include "labs/analysis/review/trials/elections.h"

#include "labs/analysis/review/runs/reaction.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

// By group, for those that have one leader and nodes in other regions.
std::map<std::string, core::Region> regions_of_leaders(const world::World& world) {
  std::map<std::string, core::Region> regions;
  for (const world::Group& group : world.system().groups) {
    const Nodes nodes = nodes_of(world.system(), group.name), leaders = leaders_among(world, nodes);
    if (leaders.size() != 1) continue;
    const core::Region region = world.locations().of(leaders[0]).region;
    if (std::ranges::any_of(
            nodes, [&](core::NodeId node) { return world.locations().of(node).region != region; }))
      regions[group.name] = region;
  }
  return regions;
}

}  // namespace

std::string gap_in_elections(Runner& runner, const Design& design, Topic topic) {
  constexpr std::uint64_t kElections = 60, kMaxEvents = 500'000;
  const world::System system = system_under_load(design, design.requirements.load);
  if (!spans_regions(system)) return "";
  std::set<std::pair<std::string, core::Region>> tried;
  for (std::uint64_t seed = 1, events = 0; seed <= kElections && events < kMaxEvents; ++seed) {
    const Experiment elected(runner, system, seed);
    events += elected.world().event_count();
    for (const auto& [group, region] : regions_of_leaders(elected.world())) {
      if (!tried.emplace(group, region).second || seed == 1) continue;
      Experiment experiment = elected;
      warm_up(experiment, design);
      const LoadResult load = measure_until_stable(experiment, design, kBriefEffort);
      if (fails_for_certain(load) ||
          (topic == Topic::latency && load.tail.is_certain && !is_good(load.point, design)))
        return "But " + wording::group(group) + " may elect a leader in " +
               std::string(core::title_of(region)) +
               ", and then this is no longer met. Keep its leader near its callers.";
    }
    if (tried.empty()) break;
  }
  return "";
}

}  // namespace review
