#include "labs/analysis/review/incidents/aimed_faults.h"

#include "labs/analysis/review/blind_spots/failovers.h"
#include "labs/analysis/review/blind_spots/quorums.h"
#include "labs/analysis/review/blind_spots/stale_copies.h"
#include "labs/analysis/review/runs/periods.h"
#include "labs/analysis/review/runs/reaction.h"
#include "labs/engine/world/wiring.h"

namespace review {
namespace {

using namespace std::chrono_literals;
using check::Episodes;

// All leaders that may confirm a write by themselves lose their peers at once, and die with what they have then.
Episodes lose_leaders(const world::World& world) {
  Nodes nodes;
  for (const world::Group& group : world.system().groups)
    if (loss_in_failover(world.system(), {.callee = &group}, Outage::of_one_node))
      std::ranges::copy(nodes_of(world.system(), group.name), std::back_inserter(nodes));
  const Nodes leaders = leaders_among(world, nodes);
  if (leaders.empty()) return {};
  const std::string names = selector_of(world, leaders),
                    who = leaders.size() == 1 ? names : "the leaders";
  const core::Duration length = search_length(world.system());
  return {{length / 20,
           length * 2 / 5,
           {check::cut_from_peers_command(world, leaders), "heal",
            "the peers of " + who + " were out of reach"}},
          {length * 2 / 5, length, {"crash " + names, "restart " + names, who + " crashed"}}};
}

// A leader that answers reads by itself is left with one node of each group that calls it. The other nodes
// follow its successor.
Episodes strand_leaders(const world::World& world) {
  const world::System& system = world.system();
  std::set<core::NodeId> stranded, others;
  bool has_split_callers = false;
  for (const world::Group& store : system.groups) {
    if (!store.kind->has_local_store || store.copies() == 1 ||
        guarantees(store, core::Property::linearizable))
      continue;
    const Nodes leaders = leaders_among(world, nodes_of(system, store.name));
    if (leaders.empty()) continue;
    stranded.insert(leaders.begin(), leaders.end());
    for (const world::Group& group : system.groups) {
      if (is_users(group) || (&group != &store && !has_line(group, store))) continue;
      const Nodes nodes = nodes_of(system, group.name);
      others.insert(nodes.begin(), nodes.end());
      if (!group.kind->calls_interfaces() || nodes.size() == 1) continue;
      stranded.insert(nodes.front());
      has_split_callers = true;
    }
  }
  if (!has_split_callers) return {};
  std::erase_if(others, [&](core::NodeId node) { return stranded.contains(node); });
  const std::string side = selector_of(world, {stranded.begin(), stranded.end()});
  const core::Duration length = search_length(system);
  return {{length / 20,
           length,
           {"partition " + side + " | " + selector_of(world, {others.begin(), others.end()}),
            "heal", side + " were cut off together"}}};
}

// The halves of each shard of a store without a leader go down in turn. If both can serve by themselves,
// the second lacks what the first has confirmed.
Episodes alternate_halves(const world::World& world) {
  constexpr int kTurns = 3;
  std::array<Nodes, 2> halves;
  for (const world::Group& store : world.system().groups) {
    if (!is_leaderless(store) || store.copies() == 1) continue;
    const Nodes nodes = nodes_of(world.system(), store.name);
    for (std::size_t i = 0; i < nodes.size(); ++i)
      halves[i % store.shard_size() % 2].push_back(nodes[i]);
  }
  const core::Duration turn = search_length(world.system()) / kTurns;
  Episodes episodes;
  for (int i = 0; i < kTurns && !halves[0].empty(); ++i) {
    const std::string names = selector_of(world, halves[i % 2]);
    episodes.push_back({i * turn + 1ms,
                        (i + 1) * turn,
                        {"crash " + names, "restart " + names, names + " crashed"}});
  }
  return episodes;
}

// One node of each subscriber sleeps with its messages until others have taken them over, and wakes after
// the last write.
Episodes stall_subscribers(const world::World& world) {
  const world::System& system = world.system();
  Nodes nodes;
  const DataUses uses = trace_data(system);
  for (const DataUse& use : uses)
    if (const world::Group* const group = group_that_can_overtake(uses, use))
      nodes.push_back(nodes_of(system, group->name).front());
  if (nodes.empty()) return {};
  std::ranges::sort(nodes);
  nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
  const std::string names = selector_of(world, nodes);
  const core::Duration length = search_length(system);
  return {{length / 2,
           length + std::max<core::Duration>(45s, longest_patience(system) * 3 / 2),
           {"pause " + names, "resume " + names, names + " paused until others had taken over"}}};
}

core::Duration timeout_of(const Hop& call) {
  core::Duration timeout{};
  core::parse(setting_of(*call.caller, world::connection_prefix(call.callee->name) + "timeout"),
              timeout);
  return timeout;
}

// One node of each group whose callers retry sleeps with their first attempts, again and again. It wakes
// when the retries and some later writes are done.
Episodes stall_first_attempts(const world::World& world) {
  const world::System& system = world.system();
  const DataUses uses = trace_data(system);
  std::set<core::NodeId> nodes;
  core::Duration timeout{};
  for (const DataUse& use : uses)
    if (const Hop* const retry = retry_that_overtakes(system, uses, use)) {
      nodes.insert(nodes_of(system, retry->callee->name).front());
      timeout = std::max(timeout, timeout_of(*retry));
    }
  const std::string names = selector_of(world, {nodes.begin(), nodes.end()});
  const core::Duration pause = timeout + 100ms, length = search_length(system);
  Episodes episodes;
  for (core::Duration at = 200ms; !nodes.empty() && at + pause < length; at += pause + 500ms)
    episodes.push_back(
        {at, at + pause, {"pause " + names, "resume " + names, names + " paused past a timeout"}});
  return episodes;
}

// Each cache beside its callers misses the invalidations of a moment, again and again. The users pause until those have timed
// out, since a later write would make up for them.
Episodes isolate_caches(const world::World& world) {
  constexpr int kCuts = 8;
  constexpr core::Duration kPause = 1500ms;
  Nodes nodes;
  for (const world::Group& group : world.system().groups)
    if (group.contract.offer.is_side_cache)
      std::ranges::copy(nodes_of(world.system(), group.name), std::back_inserter(nodes));
  Episodes episodes;
  for (int i = 0; i < kCuts && !nodes.empty(); ++i) {
    const core::Duration at = i * kPause + (i + 1) * search_length(world.system()) / (kCuts + 1);
    episodes.push_back({at,
                        at + kPause,
                        {check::cut_off_command(world, nodes), "heal", "the caches were cut off"}});
    episodes.push_back(
        {at + 50ms, at + 50ms + kPause, {"load off", kResumeUsers, "the users paused"}});
  }
  return episodes;
}

}  // namespace

core::Duration search_length(const world::System& system) {
  return std::clamp<core::Duration>(20 * longest_work(system), spans_regions(system) ? 16s : 5s,
                                    60s);
}

std::vector<Aim> aims_at_lost_writes() {
  return {{lose_leaders, 3, Aim::Timing::awaits_reactions}};
}

std::vector<Aim> aims_at_consistency(const world::System& system, Consistency required) {
  std::vector<Aim> aims = aims_at_lost_writes();
  if (required == Consistency::eventual) {
    aims.push_back({stall_subscribers, 6, Aim::Timing::usual});
    return aims;
  }
  aims.push_back({strand_leaders, 3, Aim::Timing::awaits_reactions});
  aims.push_back({stall_first_attempts, 12, Aim::Timing::exact});
  if (store_without_sessions(system, required))
    aims.push_back({alternate_halves, 6, Aim::Timing::usual});
  // A checker sees a stale read only if the same user has written the older value too, which takes some luck.
  if (stale_cache(system, required)) aims.push_back({isolate_caches, 30, Aim::Timing::exact});
  return aims;
}

}  // namespace review
