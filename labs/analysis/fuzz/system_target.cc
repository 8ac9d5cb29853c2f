#include "labs/analysis/fuzz/system_target.h"

#include <algorithm>
#include <set>

#include "labs/analysis/fuzz/scenarios.h"

namespace check {
namespace {

using namespace std::chrono_literals;

// Whether the users' gets and puts have the property, and their history can show it.
bool history_must_be(core::Property property, const world::System& system) {
  const world::Group* users = nullptr;
  for (const world::Group& group : system.groups) {
    if (!group.kind->descriptor.generates_load()) continue;
    // Users that do not share a store do not share their keys either, but a history has one set.
    if (users != nullptr && users->to != group.to) return false;
    if (group.kind->load_model(group.settings, group.count).cache) return false;
    users = &group;
  }
  const std::vector<core::Guarantee> guarantees = user_guarantees(system);
  // An endpoint may write the same keys, unseen by the history.
  const auto is_compatible = [&](const core::Guarantee& guarantee) {
    return guarantee.endpoint == core::kStoreRequests &&
           (guarantee.holds || guarantee.property != property);
  };
  return std::ranges::count(guarantees, property, &core::Guarantee::property) > 0 &&
         std::ranges::all_of(guarantees, is_compatible);
}

// Topics stay up: a log promises to survive the loss of a replica, not of all at once.
Trial power_cut_of(const world::System& system) {
  Trial trial;
  for (const world::Group& group : system.groups)
    if (!group.kind->descriptor.generates_load() && !group.contract.offer.is_topic())
      trial.power_cut.push_back(group.name);
  return trial;
}

// Empty if no endpoint is guaranteed to be available.
Trial lost_node_of(const world::System& system, core::Rng& rng) {
  Trial trial;
  std::set<std::string> fragile;  // Users may reach different endpoints of the same name.
  for (const core::Guarantee& guarantee : user_guarantees(system)) {
    if (guarantee.property != core::Property::available) continue;
    if (guarantee.holds) trial.endpoints.push_back(guarantee.endpoint);
    else fragile.insert(guarantee.endpoint);
  }
  std::erase_if(trial.endpoints, [&](const std::string& name) { return fragile.contains(name); });
  std::vector<core::NodeId> servers;
  core::NodeId node = 0;
  for (const world::Group& group : system.groups)
    for (std::size_t i = 0; i < group.count; ++i) {
      ++node;
      if (!group.kind->descriptor.generates_load()) servers.push_back(node);
    }
  if (!trial.endpoints.empty()) trial.lost_node = servers[rng.below(servers.size())];
  return trial;
}

// `1..3 5..9`. In a command, `rest` would mean only the rest of the node's own group.
std::string others_than(std::size_t node, std::size_t nodes) {
  const auto range = [](std::size_t low, std::size_t high) {
    return low > high ? "" : std::to_string(low) + ".." + std::to_string(high);
  };
  return range(1, node - 1) + " " + range(node + 1, nodes);
}

// Each group is hit equally often, however many nodes it has.
std::vector<Scenario::Fault> faults_of(const world::System& system, core::Rng& rng) {
  std::vector<Scenario::Fault> faults{{"loss all 10%", "loss all off"},
                                      {"jitter all 30ms", "jitter all off"},
                                      {"duplicate all 10%", "duplicate all off"},
                                      {"reorder all 30%", "reorder all off"}};
  std::size_t first = 1, nodes = 0;
  for (const world::Group& group : system.groups) nodes += group.count;
  for (const world::Group& group : system.groups) {
    for (int i = 0; i < 3 && !group.kind->descriptor.generates_load(); ++i) {
      const std::size_t number = first + rng.below(group.count);
      const std::string node = std::to_string(number);
      faults.push_back({"crash " + node, "restart " + node});
      faults.push_back({"pause " + node, "resume " + node});
      if (nodes > 1)
        faults.push_back({"partition " + node + " | " + others_than(number, nodes), "heal"});
    }
    first += group.count;
  }
  return faults;
}

}  // namespace

std::vector<core::Guarantee> user_guarantees(const world::System& system) {
  std::vector<core::Guarantee> guarantees;
  for (const world::Group& group : system.groups)
    if (group.kind->descriptor.generates_load())
      for (const core::Guarantee& guarantee : group.contract.offer.guarantees)
        if (std::ranges::count(guarantees, guarantee) == 0) guarantees.push_back(guarantee);
  return guarantees;
}

FuzzTarget make_system_target(std::string name, world::System system, std::vector<Promise> more) {
  if (history_must_be(core::Property::linearizable, system) &&
      std::ranges::count(more, Promise::linearizable) == 0)
    more.push_back(Promise::linearizable);
  const bool only_durability = std::erase(more, Promise::durable) > 0;
  const bool is_durable = history_must_be(core::Property::durable, system);
  const auto draw = [=, system = std::move(system), promises = std::move(more)](
                        core::Rng& rng, const std::vector<std::string>&) {
    Scenario scenario;
    scenario.system = system;
    scenario.faults = faults_of(system, rng);
    scenario.gap = catalog::pick_random(rng, {300ms, 1000ms});
    scenario.undo = catalog::pick_random(rng, {200ms, 1000ms, 3000ms});
    scenario.converge = 20s;  // Health checks and breakers take seconds to trust a node again.
    scenario.has_clients = std::ranges::any_of(system.groups, [](const world::Group& group) {
      return group.kind->descriptor.generates_load();
    });
    scenario.promises = promises;
    scenario.trial = lost_node_of(system, rng);
    if (only_durability || (is_durable && (scenario.trial.empty() || rng.chance(0.5))))
      scenario.trial = power_cut_of(system);
    return scenario;
  };
  return {.name = std::move(name), .model = Model::kv, .draw = draw, .flaws = {}};
}

}  // namespace check
