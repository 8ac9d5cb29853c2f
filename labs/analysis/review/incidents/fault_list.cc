#include "labs/analysis/review/incidents/fault_list.h"

#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

void add_node_faults(const world::World& world, const world::Group& group, FaultType type,
                     std::vector<Fault>& faults) {
  const check::NodeClasses classes = check::classes_in(world, group);
  std::set<std::string> roles;
  std::set<core::Region> regions;
  for (const auto& [which, nodes] : classes) {
    roles.insert(which.first);
    regions.insert(which.second);
  }
  for (const auto& [which, nodes] : classes) {
    const auto& [role, region] = which;
    const std::string name =
        wording::group(group.name) +
        (regions.size() > 1 ? " in " + std::string(core::title_of(region)) : "");
    const std::string who = roles.size() == 1 ? "A node of " + name
                            : role == group.kind->leading_role
                                ? "The " + role + " of " + name
                                : "A node of " + name + " (" + role + ")";
    const std::string victim = selector_of(world, {nodes.front()});
    faults.push_back({.type = type,
                      .target = group.name,
                      .title = who + (type == FaultType::restart ? " restarts" : " dies"),
                      .victims = {nodes.front()},
                      .command = "crash " + victim,
                      .repair = "restart " + victim,
                      .alike = nodes});
  }
}

Fault group_fault(const world::World& world, const world::Group& group, FaultType type) {
  const Nodes nodes = nodes_of(world.system(), group.name);
  const bool is_slow = type == FaultType::slow;
  return {.type = type,
          .target = group.name,
          .title = wording::group(group.name) + (is_slow ? " is 100 ms slower" : " is cut off"),
          .victims = nodes,
          .command = is_slow ? "delay " + selector_of(world, nodes) + " 50ms"
                             : check::cut_off_command(world, nodes),
          .repair = is_slow ? "delay all off" : "heal"};
}

// By zone or by region. In a system without places, the only name is empty.
std::map<std::string, Nodes> nodes_by_place(const world::World& world, const Nodes& nodes,
                                            bool by_region) {
  std::map<std::string, Nodes> places;
  for (const core::NodeId node : nodes) {
    core::Location place = world.locations().of(node);
    if (by_region) place.zone = core::Zone::any;
    places[world.locations().empty() ? "" : core::location_text(place)].push_back(node);
  }
  return places;
}

std::vector<Fault> place_faults(const world::World& world, FaultType type) {
  const std::string noun = type == FaultType::region_lost ? "region" : "zone";
  std::vector<Fault> faults;
  for (const auto& [place, nodes] :
       nodes_by_place(world, servers_of(world.system()), type == FaultType::region_lost)) {
    const std::string who = place.empty() ? selector_of(world, nodes) : place;
    faults.push_back(
        {.type = type,
         .target = place.empty() ? "the only " + noun : place,
         .title = "The " + (place.empty() ? "only " + noun : noun + " " + place) + " is lost",
         .victims = nodes,
         .command = "crash " + who,
         .repair = "restart " + who});
  }
  return faults;
}

// Unlike a dead node, it goes on in its role. Its callers may even still reach it.
void add_cuts_of_node(const world::World& world, const Fault& death, std::vector<Fault>& faults) {
  Fault cut{.type = FaultType::partition,
            .target = death.target,
            .title = death.title.substr(0, death.title.rfind(' ')) + " is cut off",
            .victims = death.victims,
            .command = check::cut_off_command(world, death.victims),
            .repair = "heal",
            .alike = death.alike};
  faults.push_back(cut);
  const world::Group& group = *world.system().find(death.target);
  if (group.count == 1 || (group.kind->leading_role.empty() && !holds_data(group))) return;
  cut.title += " from its peers";
  cut.command = check::cut_from_peers_command(world, death.victims);
  faults.push_back(cut);
}

// Everyone else still reaches both ends, so nobody agrees on which of them has failed (Alfatafta et al.,
// Toward a Generic Fault Tolerance Technique for Partial Network Partitioning, 2020).
void add_broken_links(const world::World& world, const outcome::Outcome& calm, const Fault& death,
                      std::vector<Fault>& faults, bool to_every_node = false) {
  const core::NodeId victim = death.victims.front();
  for (const world::Group& group : world.system().groups) {
    Nodes ends = nodes_of(world.system(), group.name);
    std::erase(ends, victim);
    const bool are_peers = group.name == death.target && holds_data(group) && ends.size() > 1;
    const bool is_caller = std::ranges::any_of(group.connections, [&](const core::Connection& to) {
      return to.group == death.target ||
             (to.offer.is_registry &&
              std::ranges::count(world.system().find(to.group)->to, death.target) > 0);
    });
    if (ends.empty() || !(are_peers || is_caller)) continue;
    const core::NodeId nearest = std::ranges::max(ends, {}, [&](core::NodeId node) {
      return std::pair(world.locations().of(node).region == world.locations().of(victim).region,
                       calm.nodes.empty() || are_peers ? 0 : calm.nodes.at(node - 1).answered);
    });
    for (const core::NodeId end : to_every_node ? ends : Nodes{nearest})
      faults.push_back({.type = FaultType::partition,
                        .target = death.target,
                        .title = death.title.substr(0, death.title.rfind(' ')) +
                                 " loses its link to one node of " + wording::group(group.name),
                        .victims = death.victims,
                        .command = "partition " + selector_of(world, {victim}) + " | " +
                                   selector_of(world, {end}),
                        .repair = "heal",
                        .alike = death.alike});
  }
}

// Users who are only given a region reach it from outside, so they stay with its other zones.
std::map<std::string, Nodes> zones_with_their_users(const world::World& world) {
  std::map<std::string, Nodes> zones =
      nodes_by_place(world, servers_of(world.system()), /*by_region=*/false);
  if (zones.size() == 1) return {};
  for (const world::Group& users : world.system().groups)
    for (const core::NodeId node : nodes_of(world.system(), users.name)) {
      const core::Location place = world.locations().of(node);
      const auto zone = zones.find(core::location_text(place));
      if (is_users(users) && std::ranges::count(users.place, place) > 0 && zone != zones.end())
        zone->second.insert(std::ranges::lower_bound(zone->second, node), node);
    }
  return zones;
}

// The victims are those that the users can no longer reach. A cut around a region does not split a group
// within it, so the users are also left with the last node of each group and shard.
std::vector<Fault> partition_faults(const world::World& world, const outcome::Outcome& calm) {
  const world::System& system = world.system();
  const auto is_user = [&](core::NodeId node) { return is_users(group_of(system, node)); };
  Nodes all, few;
  for (const record::NodeInfo& node : world.nodes()) {
    all.push_back(node.id);
    const std::size_t from_end = nodes_of(system, node.group).back() - node.id;
    if (is_user(node.id) || from_end % system.find(node.group)->shard_size() == 0)
      few.push_back(node.id);
  }
  std::map<std::string, Nodes> sides = nodes_by_place(world, all, /*by_region=*/true);
  if (sides.size() == 1) sides.clear();
  const auto is_in_one_region = [&](const std::string& group) {
    return system.find(group)->shard_size() > 1 &&
           nodes_by_place(world, nodes_of(system, group), /*by_region=*/true).size() == 1;
  };
  if (sides.empty() || std::ranges::any_of(groups_that_users_wait_for(system), is_in_one_region))
    sides["a minority"] = few;
  sides.merge(zones_with_their_users(world));
  std::vector<Fault> faults;
  for (const auto& [place, nodes] : sides) {
    Nodes beyond;
    std::ranges::set_difference(servers_of(system), nodes, std::back_inserter(beyond));
    faults.push_back({.type = FaultType::partition,
                      .target = place,
                      .title = "A partition cuts off " + place,
                      .victims = std::ranges::any_of(nodes, is_user) ? beyond : nodes,
                      .command = check::cut_off_command(world, nodes),
                      .repair = "heal"});
  }
  for (const Fault& death : faults_of(world, FaultType::node_dies, calm)) {
    add_cuts_of_node(world, death, faults);
    add_broken_links(world, calm, death, faults);
  }
  return faults;
}

bool has_tied_callers(const world::System& system, const world::Group& group) {
  return std::ranges::count(own_settings(system, core::LateEffect::affinity), &group,
                            &OwnSetting::callee) > 0;
}

// Callers balance over the nodes of a service, and a leader's followers all have the same data.
bool nodes_differ(const world::System& system, const world::Group& group) {
  if (has_tied_callers(system, group)) return true;
  if (group.kind->calls_interfaces()) return is_cache(group);
  return group.kind->leading_role.empty() ||
         group.copies() < static_cast<double>(group.shard_size());
}

// Those to which some group sends far more of its calls than to the first.
std::set<core::NodeId> favorite_nodes(const Nodes& nodes, const outcome::Outcome& calm) {
  std::set<core::NodeId> favorites;
  for (const outcome::Connection& connection : calm.connections) {
    std::map<core::NodeId, std::uint64_t> calls;
    for (const outcome::Leg& leg : connection.legs) calls[leg.callee] += leg.calls;
    const auto most = std::ranges::max(nodes, {}, [&](core::NodeId node) { return calls[node]; });
    if (calls[most] > 4 * calls[nodes[0]] + 5) favorites.insert(most);
  }
  return favorites;
}

// Also the one with the most calls and the fullest one, if they are well ahead of the first.
std::set<core::NodeId> hot_nodes(const world::World& world, const Nodes& nodes,
                                 const outcome::Outcome& calm) {
  const auto load_of = [&](core::NodeId node) {
    const auto load =
        std::ranges::find(calm.nodes, world.nodes()[node - 1].name, &outcome::NodeLoad::name);
    return load == calm.nodes.end() ? outcome::NodeLoad{} : *load;
  };
  const auto calls = [&](core::NodeId node) {
    return std::max(load_of(node).calls, load_of(node).answered);
  };
  const auto busy = [&](core::NodeId node) { return load_of(node).utilization.value_or(0); };
  std::set<core::NodeId> hot = favorite_nodes(nodes, calm);
  if (const auto most = std::ranges::max(nodes, {}, calls);
      calls(most) > calls(nodes[0]) * 6 / 5 + 20)
    hot.insert(most);
  if (const auto fullest = std::ranges::max(nodes, {}, busy); busy(fullest) > busy(nodes[0]) + 0.1)
    hot.insert(fullest);
  return hot;
}

std::vector<Fault> pair_faults(const world::World& world, const outcome::Outcome& calm) {
  const std::vector<Fault> singles = faults_of(world, FaultType::node_dies, calm);
  std::vector<Fault> pairs;
  for (auto first = singles.begin(); first != singles.end(); ++first) {
    // Neighbors share a shard, or the copies of a key.
    for (std::size_t i = 1; i < std::min<std::size_t>(first->alike.size(), 4); ++i)
      if (first->alike[i] != first->victims[0])
        pairs.push_back(overlap(world, *first, with_victim(world, *first, first->alike[i])));
    for (auto second = first + 1; second != singles.end(); ++second)
      pairs.push_back(overlap(world, *first, *second));
  }
  return pairs;
}

void add_pair_in_shard(const world::World& world, const Fault& single, std::vector<Fault>& pairs) {
  const Nodes nodes = nodes_of(world.system(), single.target);
  const std::size_t size = world.system().find(single.target)->shard_size(),
                    own = single.victims[0] - nodes[0];
  const Fault pair = overlap(
      world, single, with_victim(world, single, nodes[own / size * size + (own + 1) % size]));
  if (size > 1 && std::ranges::count(pairs, pair.victims, &Fault::victims) == 0)
    pairs.push_back(pair);
}

// Such as the monitor that would replace it.
void add_pairs_with_companions(const world::World& world, const std::vector<Fault>& singles,
                               const Fault& single, std::vector<Fault>& pairs) {
  const world::System& system = world.system();
  const auto shard_of = [&](core::NodeId node) {
    const world::Group& group = group_of(system, node);
    return (node - nodes_of(system, group.name).front()) / group.shard_size();
  };
  const world::Group& group = *system.find(single.target);
  for (const Fault& other : singles) {
    const world::Group& companion = *system.find(other.target);
    if (companion.kind->name != group.kind->descriptor.companion.kind ||
        companion.cluster_count() == 1)
      continue;
    const auto own = std::ranges::find(other.alike, shard_of(single.victims[0]), shard_of);
    if (own == other.alike.end()) continue;
    const Fault pair = overlap(world, with_victim(world, other, *own), single);
    if (std::ranges::count(pairs, pair.victims, &Fault::victims) == 0) pairs.push_back(pair);
  }
}

}  // namespace

std::vector<Fault> faults_of(const world::World& world, FaultType type,
                             const outcome::Outcome& calm) {
  if (type == FaultType::two_nodes_die) return pair_faults(world, calm);
  if (type == FaultType::partition) return partition_faults(world, calm);
  if (type == FaultType::zone_lost || type == FaultType::region_lost)
    return place_faults(world, type);
  std::vector<Fault> faults;
  for (const world::Group& group : world.system().groups) {
    if (is_users(group)) continue;
    if (type == FaultType::slow || type == FaultType::cut_off)
      faults.push_back(group_fault(world, group, type));
    else add_node_faults(world, group, type, faults);
  }
  std::vector<Fault> all;
  for (const Fault& fault : faults) {
    all.push_back(fault);
    if (fault.alike.empty()) continue;
    for (const core::NodeId node : hot_nodes(world, fault.alike, calm))
      all.push_back(with_victim(world, fault, node));
  }
  return all;
}

std::vector<Fault> distinct_faults(const world::World& world, FaultType type,
                                   const outcome::Outcome& calm) {
  constexpr std::size_t kMaxAlike = 12;
  std::vector<Fault> faults;
  for (const Fault& fault : faults_of(world, type, calm)) {
    faults.push_back(fault);
    if ((type != FaultType::node_dies && type != FaultType::restart) ||
        fault.victims[0] != fault.alike[0])
      continue;
    const world::Group& group = *world.system().find(fault.target);
    const core::NodeId first = nodes_of(world.system(), group.name).front();
    const auto shard_of = [&](core::NodeId node) { return (node - first) / group.shard_size(); };
    const std::set<core::NodeId> hot = hot_nodes(world, fault.alike, calm);
    for (std::size_t i = 1, added = 1; i < fault.alike.size() && added < kMaxAlike; ++i) {
      // A shard with spares stands for the others. One without may just have none of the keys in use.
      const std::size_t shard = shard_of(fault.alike[i]);
      const bool differs = shard == 0
                               ? nodes_differ(world.system(), group)
                               : group.shard_size() < 3 && shard != shard_of(fault.alike[i - 1]);
      if (differs && !hot.contains(fault.alike[i]))
        faults.push_back(with_victim(world, fault, fault.alike[i]));
      added += differs;
    }
  }
  if (type != FaultType::two_nodes_die) return faults;
  const std::vector<Fault> singles = distinct_faults(world, FaultType::node_dies, calm);
  for (auto first = singles.begin(); first != singles.end(); ++first) {
    add_pair_in_shard(world, *first, faults);
    add_pairs_with_companions(world, singles, *first, faults);
    if (!has_tied_callers(world.system(), *world.system().find(first->target))) continue;
    for (auto second = first + 1; second != singles.end(); ++second)
      if (second->target == first->target) faults.push_back(overlap(world, *first, *second));
  }
  return faults;
}

std::vector<Fault> every_fault(const world::World& world, FaultType type) {
  constexpr std::size_t kMaxFaults = 5000;
  std::vector<Fault> deaths, faults;
  for (const Fault& role :
       faults_of(world, type == FaultType::restart ? type : FaultType::node_dies))
    for (const core::NodeId node : role.alike) deaths.push_back(with_victim(world, role, node));
  if (type == FaultType::node_dies || type == FaultType::restart) return deaths;
  for (auto first = deaths.begin(); first != deaths.end() && faults.size() < kMaxFaults; ++first) {
    if (type == FaultType::partition) {
      add_cuts_of_node(world, *first, faults);
      add_broken_links(world, {}, *first, faults, /*to_every_node=*/true);
    }
    for (auto second = first + 1; type == FaultType::two_nodes_die && second != deaths.end();
         ++second)
      if (second->target == first->target) faults.push_back(overlap(world, *first, *second));
  }
  // Two groups may stand in for each other, and keep one key on different nodes.
  for (auto first = deaths.begin(); type == FaultType::two_nodes_die && first != deaths.end();
       ++first)
    for (auto second = first + 1; second != deaths.end() && faults.size() < kMaxFaults; ++second)
      if (second->target != first->target) faults.push_back(overlap(world, *first, *second));
  return faults;
}

Fault with_victim(const world::World& world, Fault fault, core::NodeId node) {
  fault.victims = {node};
  fault.command = "crash " + selector_of(world, {node});
  fault.repair = "restart " + selector_of(world, {node});
  return fault;
}

Fault overlap(const world::World& world, const Fault& first, const Fault& second) {
  Nodes victims;
  std::ranges::set_union(first.victims, second.victims, std::back_inserter(victims));
  std::string other = second.title;
  other[0] = static_cast<char>(std::tolower(other[0]));
  return {.type = FaultType::two_nodes_die,
          .target = second.target,
          .title = first.target == second.target
                       ? "Two nodes of " + wording::group(first.target) + " die"
                       : first.title + ", then " + other,
          .victims = victims,
          .command = "crash " + selector_of(world, victims),
          .repair = "restart " + selector_of(world, victims),
          .alike = second.alike};
}

}  // namespace review
