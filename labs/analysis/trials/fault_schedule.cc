#include "labs/analysis/trials/fault_schedule.h"

#include "labs/text/strings.h"

namespace check {
namespace {

using namespace std::chrono_literals;

enum NodeFault : std::size_t {
  kCrash,
  kCutOff,
  kLosePeers,
  kLoseMessages,
  kLag,
  kPause,
  kNodeFaults
};

std::array<Fault, kNodeFaults> faults_of_node(const world::World& world, core::NodeId victim) {
  const std::string node = selector_of(world, {victim});
  const std::string cut_off = cut_off_command(world, {victim});
  const bool has_peers = group_of(world.system(), victim).count > 1;
  std::array<Fault, kNodeFaults> faults{
      {{"crash " + node, "restart " + node, node + " crashed"},
       {cut_off, "heal", node + " was cut off"},
       {cut_from_peers_command(world, {victim}), "heal", node + " lost its peers"},
       {"loss " + node + " 30%", "loss " + node + " off", node + " lost messages"},
       {"jitter " + node + " 80ms", "jitter " + node + " off", node + " lagged"},
       {"pause " + node, "resume " + node, node + " paused"}}};
  if (world.nodes().size() == 1) faults[kCutOff] = faults[kPause];
  if (!has_peers) faults[kLosePeers] = faults[kCrash];
  return faults;
}

// Each group is hit equally often, however many nodes it has.
std::vector<Fault> faults_for_storms(const world::World& world, core::Rng& rng) {
  std::vector<Fault> faults{{"loss all 10%", "loss all off", "messages were lost"},
                            {"jitter all 30ms", "jitter all off", "messages lagged"},
                            {"duplicate all 10%", "duplicate all off", "messages came twice"},
                            {"reorder all 30%", "reorder all off", "messages overtook each other"}};
  for (const world::Group& group : world.system().groups)
    for (int i = 0; i < 3 && !is_users(group); ++i) {
      const core::NodeId node = nodes_of(world.system(), group.name)[rng.below(group.count)];
      const auto own = faults_of_node(world, node);
      faults.insert(faults.end(), {own[kCrash], own[kPause], own[kCutOff]});
      if (world.locations().empty()) continue;
      const core::Location zone = world.locations().of(node);
      const std::string place = core::location_text(i == 0 ? core::Location{zone.region} : zone);
      faults.push_back({"crash " + place, "restart " + place, place + " went down"});
      faults.push_back({"isolate " + place, "heal", place + " was cut off"});
    }
  return faults;
}

void aim_at(const world::World& world, const Nodes& alike, std::uint64_t turn,
            core::Duration length, core::Rng& rng, Episodes& episodes) {
  const core::NodeId victim = alike[rng.below(alike.size())];
  const auto faults = faults_of_node(world, victim);
  const std::size_t type = turn % kNodeFaults;
  const core::Duration begins = length / 100 * static_cast<int>(10 + rng.below(40));
  const core::Duration ends = begins + length / 100 * static_cast<int>(10 + rng.below(30));
  episodes.push_back({begins, ends, faults[type]});
  Nodes peers = nodes_of(world.system(), group_of(world.system(), victim).name);
  std::erase(peers, victim);
  if (peers.empty()) return;
  // The node that has fallen behind may then be the only one left.
  if (const std::string others = selector_of(world, peers); type == kLosePeers && rng.chance(0.6))
    episodes.push_back({begins + length / 12,
                        ends + length / 5,
                        {"crash " + others, "restart " + others,
                         "the peers of " + selector_of(world, {victim}) + " crashed"}});
  // A machine's last messages often die with it.
  if (type == kCrash) episodes.push_back({begins - length / 40, begins, faults[kLosePeers]});
}

// More than four would mostly keep the users waiting.
Episodes draw_aimed(const world::World& world, const SystemFaults& wanted, core::Rng& rng) {
  std::vector<Nodes> all, preferred;
  for (const world::Group& group : world.system().groups)
    for (const auto& [which, nodes] : classes_in(world, group)) {
      if (!is_users(group)) all.push_back(nodes);
      if (holds_data(group) && wanted.prefers_stores) preferred.push_back(nodes);
    }
  if (all.empty()) return {};
  if (preferred.empty()) preferred = all;
  Episodes episodes;
  aim_at(world, preferred[wanted.turn % preferred.size()], wanted.turn / preferred.size(),
         wanted.length, rng, episodes);
  for (std::uint64_t more = rng.below(4); more > 0; --more) {
    const std::vector<Nodes>& choices = rng.chance(0.7) ? preferred : all;
    const Nodes& alike = choices[rng.below(choices.size())];
    aim_at(world, alike, rng.next(), wanted.length, rng, episodes);
  }
  std::ranges::stable_sort(episodes, {}, &Episode::begins);
  return episodes;
}

Episodes draw_system_storm(const world::World& world, core::Duration length, core::Rng& rng) {
  constexpr std::array kGaps{300ms, 1000ms};
  constexpr std::array kLengths{200ms, 1000ms, 3000ms};
  const Storm storm{.faults = pick_swarm(faults_for_storms(world, rng), rng),
                    .gap = kGaps[rng.below(kGaps.size())],
                    .length = kLengths[rng.below(kLengths.size())]};
  return draw_storm(storm, {}, length, rng);
}

}  // namespace

NodeClasses classes_in(const world::World& world, const world::Group& group) {
  NodeClasses classes;
  for (const core::NodeId node : nodes_of(world.system(), group.name))
    if (const world::AnyNode* const running = world.node(node))
      classes[{std::string(running->role_info().role), world.locations().of(node).region}]
          .push_back(node);
  return classes;
}

std::string cut_off_command(const world::World& world, const Nodes& nodes) {
  Nodes others;
  for (const record::NodeInfo& node : world.nodes())
    if (std::ranges::count(nodes, node.id) == 0) others.push_back(node.id);
  return "partition " + selector_of(world, nodes) + " | " + selector_of(world, others);
}

std::string cut_from_peers_command(const world::World& world, const Nodes& nodes) {
  const world::System& system = world.system();
  std::set<core::NodeId> peers;
  for (const core::NodeId node : nodes)
    for (const core::NodeId peer : nodes_of(system, group_of(system, node).name))
      if (std::ranges::count(nodes, peer) == 0) peers.insert(peer);
  return "partition " + selector_of(world, nodes) + " | " +
         selector_of(world, {peers.begin(), peers.end()});
}

std::vector<Fault> pick_swarm(const std::vector<Fault>& faults, core::Rng& rng) {
  constexpr std::size_t kSizes[] = {1, 2, 2, 3, 3, 4, 6, 9, 14, 20};
  std::vector<Fault> swarm(faults.empty() ? 0 : kSizes[rng.below(std::size(kSizes))]);
  for (Fault& fault : swarm) fault = faults[rng.below(faults.size())];
  return swarm;
}

Episode draw_episode(const Storm& storm, const Fault& fault, core::Duration at, core::Rng& rng) {
  const std::string server = std::to_string(1 + rng.below(storm.servers));
  std::string half;
  for (std::size_t i = 1; i <= storm.servers; ++i)
    if (rng.chance(0.5)) half += (half.empty() ? "" : " ") + std::to_string(i);
  if (half.empty()) half = server;
  const auto filled = [&](const std::string& text) {
    return strings::replace_all(strings::replace_all(text, "$$", half), "$", server);
  };
  return {.begins = at,
          .ends = fault.undo.empty() ? at : at + rng.exponential(storm.length),
          .fault = {filled(fault.command), filled(fault.undo), fault.words}};
}

Episodes draw_storm(const Storm& storm, core::Duration from, core::Duration until, core::Rng& rng) {
  Episodes episodes;
  if (storm.faults.empty()) return episodes;
  for (core::Duration at = from + rng.exponential(storm.gap); at < until;
       at += rng.exponential(storm.gap))
    episodes.push_back(draw_episode(storm, storm.faults[rng.below(storm.faults.size())], at, rng));
  return episodes;
}

Episodes draw_system_faults(const world::World& world, const SystemFaults& wanted, core::Rng& rng) {
  Episodes episodes = wanted.is_storm ? draw_system_storm(world, wanted.length, rng)
                                      : draw_aimed(world, wanted, rng);
  for (Episode& episode : episodes) episode.ends = std::min(episode.ends, wanted.length);
  return episodes;
}

}  // namespace check
