#include "labs/analysis/review/runs/reaction.h"

namespace review {
namespace {

using namespace std::chrono_literals;

core::Duration reaction_to(Experiment experiment, const world::Group& group, const Nodes& victims) {
  constexpr std::uint64_t kMaxEvents = 300'000;
  constexpr core::Duration kLeastWait = 30s;  // However large the system is.
  const Nodes nodes = nodes_of(experiment.system(), group.name);
  const Nodes leaders = leaders_among(experiment.world(), nodes);
  const auto leader = std::ranges::find_first_of(victims, leaders);
  const bool needs_leader = leader != victims.end();
  const core::Time began = experiment.now();
  const auto has_reacted = [&] {
    if (needs_leader)
      return !std::ranges::includes(leaders, leaders_among(experiment.world(), nodes));
    return experiment.detections()
        .first_after(began, [](core::NodeId) { return true; })
        .has_value();
  };
  experiment.give("load off");
  experiment.give("crash " +
                  selector_of(experiment.world(), {needs_leader ? *leader : victims.front()}));
  const core::Time end = began + (needs_leader ? 10min : 30 * longest_cycle(experiment.system()));
  const std::uint64_t last_event = experiment.world().event_count() + kMaxEvents;
  for (; !has_reacted(); experiment.run_for(100ms))
    if (experiment.now() > end ||
        (experiment.now() > began + kLeastWait && experiment.world().event_count() > last_event))
      return {};
  return experiment.now() - began;
}

}  // namespace

Nodes leaders_among(const world::World& world, Nodes nodes) {
  std::erase_if(nodes, [&](core::NodeId id) {
    const std::string_view leading = group_of(world.system(), id).kind->leading_role;
    return leading.empty() || world.node(id) == nullptr ||
           world.node(id)->role_info().role != leading;
  });
  return nodes;
}

core::Duration reaction_time(const Experiment& ready, const Nodes& victims) {
  core::Duration longest{};
  for (const world::Group& group : ready.system().groups) {
    Nodes own;
    std::ranges::set_intersection(victims, nodes_of(ready.system(), group.name),
                                  std::back_inserter(own));
    if (!own.empty() && group.shard_size() > 1 &&
        (holds_data(group) || group.contract.offer.is_topic()))
      longest = std::max(longest, reaction_to(ready, group, own));
  }
  return longest;
}

}  // namespace review
