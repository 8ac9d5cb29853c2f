#include "mechanisms/membership/discovery/steering.h"

#include <algorithm>

namespace discovery {
namespace {

core::Region draw_region(core::Rng& rng, const RegionWeights& weights) {
  std::uint64_t total = 0;
  for (const auto& [region, weight] : weights) total += weight;
  auto drawn = weights.begin();
  for (std::uint64_t left = rng.below(total); left >= drawn->second; ++drawn) left -= drawn->second;
  return drawn->first;
}

}  // namespace

std::vector<core::NodeId> steer(core::Step& step, Steering policy, core::NodeId caller,
                                const Deployment& deployment, const SteeringFlaws& flaws) {
  const auto region_of = [&](core::NodeId id) { return step.locations.of(id).region; };
  const auto is_abroad = [&](core::NodeId id) {
    return continent_of(region_of(id)) != continent_of(region_of(caller));
  };
  std::vector<core::NodeId> open;
  RegionWeights open_regions;
  for (const core::NodeId id : deployment.healthy) {
    const auto set = deployment.weights.find(region_of(id));
    const std::uint32_t weight = set == deployment.weights.end() ? 1 : set->second;
    if (weight == 0 && (policy == Steering::weight || !flaws.weights_only_by_weight)) continue;
    open.push_back(id);
    open_regions[region_of(id)] = weight;
  }
  if (open.empty() || policy == Steering::all) return open;

  const std::vector<core::NodeId>& deployed = flaws.fall_back_abroad ? open : deployment.instances;
  core::Region wanted = region_of(caller);
  if (policy == Steering::weight) {
    wanted = draw_region(*step.rng, open_regions);
  } else if (policy == Steering::place && !std::ranges::all_of(deployed, is_abroad)) {
    std::erase_if(open, is_abroad);
  } else if (policy == Steering::place || policy == Steering::failover) {
    wanted = region_of(*std::ranges::find_if(deployment.instances, [&](core::NodeId id) {
      return open_regions.contains(region_of(id));
    }));
  }
  return step.locations.nearest({.region = wanted}, open);
}

std::string SteeringDecision::violation(const core::NodeNames& names) const {
  const auto is_at_home = [&](core::NodeId id) {
    return continent_of(locations.of(id).region) == continent_of(locations.of(caller).region);
  };
  for (const core::NodeId id : answer) {
    const auto sent = [&] {
      return names.of(caller) + " was sent to " + names.of(id) + " in " +
             location_text(locations.of(id));
    };
    const auto weight = deployment.weights.find(locations.of(id).region);
    if (weight != deployment.weights.end() && weight->second == 0)
      return "An evacuated region gets no callers: " + sent();
    if (policy == Steering::place && !is_at_home(id) &&
        std::ranges::any_of(deployment.instances, is_at_home))
      return "Callers stay on their continent: " + sent();
  }
  return "";
}

}  // namespace discovery
