#include "labs/engine/world/wiring.h"

#include <algorithm>
#include <set>

#include "labs/engine/world/connected_kind.h"
#include "labs/engine/world/connected_node.h"
#include "labs/engine/world/layers/store_wiring.h"
#include "labs/engine/world/mesh/mesh.h"
#include "labs/engine/world/regions/deployment.h"

namespace world {
namespace {

using core::Property;

core::Guarantee declared_guarantee(const Group& group, Property property) {
  const core::Descriptor& descriptor = group.kind->descriptor;
  const bool too_small = property == Property::available &&
                         group.shard_size() < std::min<std::size_t>(descriptor.nodes, 3);
  const bool holds = descriptor.properties.contains(property) && !too_small;
  const std::string reason = holds       ? ": " + std::string(descriptor.title)
                             : too_small ? " has too few nodes"
                                         : " makes no such promise";
  return {.endpoint = std::string(core::kStoreRequests),
          .property = property,
          .holds = holds,
          .reason = "`" + group.name + "`" + reason};
}

core::Offer declared_offer(const Group& group) {
  const core::Descriptor& descriptor = group.kind->descriptor;
  core::Offer offer{.operations = descriptor.operations,
                    .has_routing_table = descriptor.has_routing_table,
                    .why_no_scans = std::string(descriptor.why_no_scans),
                    .why_no_outbox = std::string(descriptor.why_no_outbox),
                    .connection_defaults = std::string(descriptor.connection_defaults)};
  if (descriptor.takes_shards) offer.shards = group.shards;
  if (offer.operations.empty()) return offer;
  if (group.shards > 1) offer.operations = offer.operations - core::kQueryOperations;
  if (offer.is_store())
    offer.guarantees.push_back(declared_guarantee(group, Property::linearizable));
  offer.guarantees.push_back(declared_guarantee(group, Property::durable));
  offer.guarantees.push_back(declared_guarantee(group, Property::available));
  return offer;
}

core::Connection make_connection(const System& system, const Group& callee) {
  return {
      .group = callee.name, .nodes = nodes_of(system, callee), .forwards = callee.kind->forwards};
}

core::Connection make_outgoing_connection(const System& system, const Group& caller,
                                          const Group& callee) {
  core::Connection connection = make_connection(system, callee);
  connection.nodes = nodes_of(system, next_hop(system, caller, callee));
  connection.reports_telemetry =
      callee.kind->descriptor.provides.contains(core::Interface::telemetry);
  connection.authenticates = callee.kind->descriptor.provides.contains(core::Interface::identity);
  connection.calls =
      !connection.is_auxiliary() && callee.kind->name != caller.kind->descriptor.companion.kind;
  return connection;
}

// Without their offers.
std::vector<core::Connection> drawn_connections(const System& system, const Group& group) {
  std::vector<core::Connection> connections;
  const auto connection_to = [&](const Group& other) {
    return std::ranges::find(connections, other.name, &core::Connection::group);
  };
  for (const std::string& name : group.to)
    if (const Group* callee = system.find(name);
        callee != nullptr && !is_subscription(group, *callee) && !is_feed_line(group, *callee) &&
        !is_key_line(group, *callee) && connection_to(*callee) == connections.end())
      connections.push_back(make_outgoing_connection(system, group, *callee));
  for (const Group& topic : system.groups) {
    if (!has_line(topic, group) || !is_subscription(topic, group)) continue;
    if (connection_to(topic) == connections.end())
      connections.emplace_back(make_connection(system, topic)).calls = false;
    connection_to(topic)->subscribes = true;
  }
  std::ranges::stable_sort(connections, {}, &core::Connection::is_auxiliary);
  std::uint32_t address = kFirstLibraryAddress;
  for (core::Connection& connection : connections) {
    const Group& callee = *system.find(connection.group);
    if (callee.cells != group.cells) connection.cells = callee.cells;
    if (!group.kind->calls_interfaces() || callee.kind->library == nullptr) continue;
    for (std::size_t i = 0; i < connection.cells * callee.shards; ++i)
      connection.libraries.emplace_back(address++);
  }
  return connections;
}

// It takes over those of its service, and reaches the service itself by the last.
std::vector<core::Connection> sidecar_connections(const System& system, const Group& sidecar,
                                                  const Group& service) {
  std::vector<core::Connection> connections;
  const std::vector<core::Connection> drawn = drawn_connections(system, service);
  for (std::size_t port = 0; port < drawn.size(); ++port)
    if (const Group& callee = *system.find(drawn[port].group); is_called_through_sidecar(callee))
      connections.emplace_back(make_outgoing_connection(system, sidecar, callee)).port = port;
  connections.emplace_back(make_connection(system, service)).calls = false;
  return connections;
}

std::vector<core::Connection> connections_of(const System& system, const Group& group) {
  if (const Group* const service = service_of(system, group))
    return sidecar_connections(system, group, *service);
  if (group.kind->transport == nullptr) return drawn_connections(system, group);
  std::vector<core::Connection> covered;
  for (const Group& other : system.groups)
    if (has_transport(system, other))
      covered.emplace_back(make_connection(system, other)).calls = false;
  return covered;
}

// The topics of this group that others publish or subscribe to.
std::vector<std::string> topics_in_use(const System& system, const Group& topic) {
  const std::vector<std::string> of_stores = change_topics(system, topic);
  std::set<std::string> topics(of_stores.begin(), of_stores.end());
  for (const Group& group : system.groups)
    for (const core::Contract::Reference& reference : group.contract.references)
      if (reference.group == topic.name && !reference.topic.empty()) topics.insert(reference.topic);
  return {topics.begin(), topics.end()};
}

// Each group expects every message, and two on one queue would each get only some.
std::string shared_queue_error(const System& system, const Group& queue) {
  std::vector<std::string> subscribers;
  for (const Group& group : system.groups)
    if (has_line(queue, group) && is_subscription(queue, group)) subscribers.push_back(group.name);
  if (subscribers.size() < 2) return "";
  return "it is a single queue, so `" + subscribers[0] + "` and `" + subscribers[1] +
         "` would each get only some of its messages. Use one queue for each, or a log";
}

// A store that can neither check a token nor pass it on, or a registry of such stores.
bool ignores_tokens(const System& system, const Group& group) {
  const auto is_plain_store = [](const Group& store) {
    return store.kind->descriptor.provides.contains(core::Interface::store) &&
           !store.kind->descriptor.uses.contains(core::Interface::identity);
  };
  if (!group.kind->descriptor.provides.contains(core::Interface::membership))
    return is_plain_store(group);
  return std::ranges::any_of(group.connections, [&](const core::Connection& connection) {
    return is_plain_store(*system.find(connection.group));
  });
}

// A router checks no tokens, and needs its own only to move users.
void depend_on_identity_provider(const System& system, const Group& group, core::Offer& offer) {
  for (const core::Connection& connection : group.connections) {
    if (!connection.authenticates || group.kind->descriptor.routes_to_cells ||
        declared_guarantee(*system.find(connection.group), Property::available).holds)
      continue;
    for (core::Guarantee& guarantee : offer.guarantees)
      if (guarantee.property == Property::available && std::exchange(guarantee.holds, false))
        guarantee.reason = "nobody can sign in while `" + connection.group + "` is down";
  }
}

// Returns whether anything has changed.
bool update_contract(const System& system, Group& group) {
  bool changed = false;
  for (core::Connection& connection : group.connections) {
    const core::Offer& offer = system.find(connection.group)->contract.offer;
    changed = changed || connection.offer != offer;
    connection.offer = offer;
  }
  core::Contract contract = contract_of(group);
  add_store_offer(system, group, contract.offer);
  if (ignores_tokens(system, group)) contract.offer.connection_defaults += " pass_token=false";
  depend_on_identity_provider(system, group, contract.offer);
  depend_on_controller(system, group, contract.offer);
  if (contract.offer.is_topic()) contract.offer.topics = topics_in_use(system, group);
  if (contract.offer.has_one_topic && contract.error.empty())
    contract.error = shared_queue_error(system, group);
  changed = changed || contract != group.contract;
  group.contract = std::move(contract);
  return changed;
}

const Kind* connected_kind(const System& system, const Group& group) {
  ConnectedKind::Wiring wiring{.kind = group.kind,
                               .group = group.name,
                               .declared = declared_offer(group),
                               .connections = group.connections,
                               .libraries = {},
                               .entries = group.contract.default_entries};
  for (core::Connection& connection : wiring.connections) {
    const Kind* const library = system.find(connection.group)->kind->library;
    wiring.libraries.push_back(library);
    if (library == nullptr) connection.nodes.clear();
  }
  for (const auto& [setting, value] : group.settings)
    for (const core::SettingInfo& table : group.kind->setting_tables)
      if (setting.starts_with(table.name + ".") &&
          std::ranges::count(wiring.entries, setting, &SettingValues::value_type::first) == 0)
        wiring.entries.emplace_back(setting, table.initial);
  return ConnectedKind::of(wiring);
}

void add_named_lines(System& system, Group& group) {
  for (const core::Contract::Reference& reference :
       group.kind->contract(group.settings, {.name = group.name}).references) {
    const auto other = std::ranges::find(system.groups, reference.group, &Group::name);
    if (other == system.groups.end()) continue;
    Group& from = reference.subscribes ? *other : group;
    const Group& to = reference.subscribes ? group : *other;
    const bool subscribes = is_subscription(from, to) || is_feed_line(from, to);
    if (!has_line(from, to) && subscribes == reference.subscribes) from.to.push_back(to.name);
  }
}

bool lacks_companion(const System& system, const Group& group) {
  const core::Companion& companion = group.kind->descriptor.companion;
  if (companion.kind.empty()) return false;
  bool is_used = false;
  for (const Group& other : system.groups) {
    const bool joined = has_line(other, group) || has_line(group, other);
    const bool is_shared = other.kind->transport != nullptr;
    if ((joined || is_shared) && other.kind->name == companion.kind) return false;
    is_used = is_used || (joined && other.kind->calls_interfaces());
  }
  return is_used || !companion.optional;
}

void add_companion(System& system, std::size_t owner_index, const Kind& kind) {
  Group& owner = system.groups[owner_index];
  Group companion{.name = owner.name + "-" + kind.name,
                  .kind = &kind,
                  .count = kind.descriptor.nodes * owner.cells,
                  .to = {},
                  .settings = {},
                  .owner = owner.name,
                  .cells = owner.cells};
  if (kind.transport != nullptr) {  // One serves the whole system.
    companion.name = kind.name;
    companion.count = kind.descriptor.nodes;
    companion.cells = 1;
  }
  while (system.find(companion.name) != nullptr) companion.name += "-2";
  if (owner.kind->descriptor.companion.is_called) {
    owner.to.push_back(companion.name);
  } else {
    companion.to.push_back(owner.name);
    companion.shards = owner.shards;
    companion.count *= owner.shards;
  }
  system.groups.push_back(std::move(companion));
}

}  // namespace

core::Contract contract_of(const Group& group) {
  std::vector<core::Connection> connections = group.connections;
  // Each shard and each cell has companions of its own, which see only its nodes.
  for (core::Connection& connection : connections)
    if (!group.kind->calls_interfaces() && connection.nodes.size() >= group.cluster_count())
      connection.nodes = core::equal_share(connection.nodes, 0, group.cluster_count());
  return group.kind->contract(group.settings, group_context(group.name, group.shard_size(),
                                                            connections, declared_offer(group)));
}

bool has_line(const Group& from, const Group& to) {
  return std::ranges::count(from.to, to.name) > 0;
}

bool is_subscription(const Group& from, const Group& to) {
  return from.kind->descriptor.provides.contains(core::Interface::topic) &&
         from.kind->library != nullptr && to.kind->calls_interfaces();
}

bool can_be_sharded(const Kind& kind) {
  return kind.descriptor.takes_shards ||
         (kind.library != nullptr && kind.descriptor.operations.contains(core::Function::get));
}

void add_implied_parts(System& system, const KindFinder& find_kind) {
  align_sidecars(system);
  for (Group& group : system.groups)
    if (group.kind->calls_interfaces()) add_named_lines(system, group);
  add_store_companions(system, find_kind);
  for (std::size_t i = 0; i < system.groups.size(); ++i)
    if (lacks_companion(system, system.groups[i]))
      if (const Kind* const kind = find_kind(system.groups[i].kind->descriptor.companion.kind))
        add_companion(system, i, *kind);
}

void connect_groups(System& system) {
  align_sidecars(system);
  for (Group& group : system.groups) {
    remove_wide_area_defaults(group);
    group.kind = &group.kind->unconnected();
    group.connections = connections_of(system, group);
    group.contract = {};
  }
  // An offer depends on those behind it, and a log's topics on its callers. Lines may form cycles.
  bool changed = true;
  for (std::size_t round = 0; changed && round < 2 * system.groups.size() + 2; ++round) {
    changed = false;
    for (auto group = system.groups.rbegin(); group != system.groups.rend(); ++group)
      changed = update_contract(system, *group) || changed;
  }
  for (Group& group : system.groups)
    if (group.kind->calls_interfaces()) group.kind = connected_kind(system, group);
  add_wide_area_defaults(system);
}

void remove_ignored_settings(System& system) {
  for (Group& group : system.groups)
    if (const auto* const caller = dynamic_cast<const ConnectedKind*>(group.kind))
      caller->remove_ignored_settings(group.settings, group.shard_size());
}

}  // namespace world
