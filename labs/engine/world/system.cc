#include "labs/engine/world/system.h"

#include <algorithm>
#include <set>
#include <utility>

#include "labs/engine/world/attacker/capture.h"
#include "labs/engine/world/connected_kind.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/engine/world/layers/store_wiring.h"
#include "labs/engine/world/machine/machine.h"
#include "labs/engine/world/mesh/mesh.h"
#include "labs/engine/world/regions/deployment.h"
#include "labs/engine/world/regions/traffic_meter.h"
#include "labs/engine/world/wiring.h"
#include "labs/text/format.h"
#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/interfaces/call.h"
#include "mechanisms/interfaces/endpoint/handler.h"

namespace world {
namespace {

using Requests = std::vector<Kind::Request>;

const Kind::Request* first_unhandled_request(const Kind& kind, const Requests& requests) {
  const auto missing = std::find_if(requests.begin(), requests.end(), [&](const auto& item) {
    return !std::ranges::contains(kind.understands, item.type);
  });
  return missing == requests.end() ? nullptr : &*missing;
}

bool sends_message(const Kind& kind, const Kind::Request& request) {
  return std::any_of(kind.requests.begin(), kind.requests.end(),
                     [&](const auto& item) { return item.type == request.type; });
}

bool can_call(const Kind& caller, const Kind& callee) {
  if (callee.descriptor.is_sidecar) return false;
  if (caller.descriptor.is_sidecar) return can_have_sidecar(callee);
  if (caller.calls_interfaces() && callee.library != nullptr)
    return !(caller.descriptor.uses & callee.descriptor.provides).empty();
  return first_unhandled_request(callee, caller.requests) == nullptr ||
         (!caller.other_requests.empty() &&
          first_unhandled_request(callee, caller.other_requests) == nullptr);
}

// Such as the monitors of a sharded store, if there are some for each shard.
bool accompanies_each_shard(const Group& companion, const Group& store) {
  return store.kind->descriptor.companion.kind == companion.kind->name &&
         companion.shards == store.shards;
}

template <class Fits>
std::string list_matching_kinds(const std::vector<const Kind*>& kinds, const Fits& fits) {
  std::string names;
  for (const Kind* kind : kinds)
    if (fits(*kind)) names += (names.empty() ? "" : ", ") + kind->name;
  return names;
}

std::string describe_group(const Group& group) {
  return "`" + group.name + "`" +
         (group.name == group.kind->name ? "" : " (" + group.kind->name + ")");
}

// The first group whose requests never reach a group that can answer by itself; null if there is
// none.
const Group* find_unserved_group(const System& system) {
  const auto& groups = system.groups;
  std::vector<bool> served;
  for (const Group& group : groups) served.push_back(!group.kind->needs_upstream);
  for (bool more = true; std::exchange(more, false);)
    for (std::size_t from = 0; from < groups.size(); ++from)
      for (std::size_t to = 0; to < groups.size() && !served[from]; ++to)
        if (served[to] && has_line(groups[from], groups[to])) served[from] = more = true;
  const auto first =
      static_cast<std::size_t>(std::find(served.begin(), served.end(), false) - served.begin());
  return first == groups.size() ? nullptr : &groups[first];
}

WiringError missing_upstream_error(const System& system, const std::vector<const Kind*>& kinds) {
  const auto is_auxiliary = [&](const std::string& name) {
    const Group* const callee = system.find(name);
    return callee != nullptr && callee->kind->descriptor.is_auxiliary();
  };
  for (const Group& group : system.groups)
    if (group.kind->needs_upstream && std::ranges::all_of(group.to, is_auxiliary))
      return {describe_group(group) + " is connected to nothing" +
                  (group.to.empty() ? "" : " that serves requests") +
                  ". Set its `to` to a group of one of these kinds: " +
                  list_matching_kinds(
                      kinds, [&](const Kind& kind) { return can_call(*group.kind, kind); }),
              group.name};
  const Group* const lost = find_unserved_group(system);
  if (lost == nullptr) return {};
  return {"the requests of " + describe_group(*lost) +
              " go round in a cycle. They must reach one of these kinds: " +
              list_matching_kinds(kinds,
                                  [&](const Kind& kind) {
                                    return !kind.needs_upstream && can_call(*lost->kind, kind);
                                  }),
          lost->name};
}

std::string sharding_error(const System& system, const Group& group) {
  if (group.shards == 1) return "";
  const auto is_accompanied = [&](const Group& store) {
    return has_line(group, store) && accompanies_each_shard(group, store);
  };
  if (!can_be_sharded(*group.kind) && std::ranges::none_of(system.groups, is_accompanied))
    return describe_group(group) +
           " cannot have `shards`: it is neither a store nor a service, or it spreads its keys "
           "itself";
  return group.count % group.shards == 0
             ? ""
             : "the nodes of " + describe_group(group) + " cannot be divided into equal shards";
}

std::string cell_error(const Group& caller, const Group& callee) {
  if (callee.cells == 1 || caller.cells == callee.cells || caller.kind->descriptor.routes_to_cells)
    return "";
  return describe_group(caller) + " cannot choose among the cells of " + describe_group(callee) +
         ". Put a cell router between them, or give both `cells = " + std::to_string(callee.cells) +
         "`";
}

// The group, and all that its gets and puts may reach. Caches and proxies may stand before a store.
std::vector<const Group*> store_path(const System& system, const Group& group) {
  std::vector<const Group*> path{&group};
  for (std::size_t i = 0; i < path.size(); ++i)
    for (const Group& next : system.groups)
      if (has_line(*path[i], next) && !is_feed_line(*path[i], next) &&
          next.contract.offer.is_store() && std::ranges::count(path, &next) == 0)
        path.push_back(&next);
  return path;
}

bool has_identity_provider(const Group& group) {
  return std::ranges::any_of(group.connections, &core::Connection::authenticates);
}

// A cache would serve protected values to anybody.
std::string token_error(const System& system, const Group& group) {
  using core::Interface;
  const core::Descriptor& kind = group.kind->descriptor;
  const bool calls_stores = kind.uses.contains(Interface::store) &&
                            !kind.provides.contains(Interface::membership) &&
                            !group.contract.offer.is_side_cache;
  const bool knows_tokens = kind.uses.contains(Interface::identity);
  const bool acts_for_users = !kind.provides.empty() || kind.generates_load();
  if (!calls_stores || has_identity_provider(group) || (knows_tokens && acts_for_users)) return "";
  for (const Group* store : store_path(system, group)) {
    if (!has_identity_provider(*store)) continue;
    if (knows_tokens)
      return describe_group(group) + " needs a token for `" + store->name +
             "`. Connect it to the authorization server first";
    return describe_group(group) + " knows nothing of tokens, so it cannot stand in front of `" +
           store->name + "`, which asks for them. Connect it to the store behind `" + store->name +
           "` instead";
  }
  return "";
}

ConnectedKind::Conflict settings_error(const Group& group) {
  for (const auto& [setting, value] : group.settings)
    if (std::string error = group.kind->check_setting(setting, value); !error.empty())
      return {.message = error, .setting = setting};
  ConnectedKind::Conflict conflict;
  if (const auto* const caller = dynamic_cast<const ConnectedKind*>(group.kind))
    conflict = caller->find_conflict(group.settings, group.shard_size());
  else conflict.message = group.kind->conflict(group.settings, group.shard_size());
  if (conflict.message.empty()) conflict.message = group.contract.error;
  return conflict;
}

// A mistake in a callee makes its callers fail too, so the search goes to the callees first.
WiringError contract_error(const System& system, const Group& group,
                           std::set<const Group*>& visited) {
  if (!visited.insert(&group).second) return {};
  for (const core::Connection& connection : group.connections)
    if (WiringError error = contract_error(system, *system.find(connection.group), visited);
        !error.message.empty())
      return error;
  const auto [message, setting] = settings_error(group);
  if (message.empty()) return {};
  return {.message = "`" + group.name + "`: " + message, .group = group.name, .setting = setting};
}

using HandlerId = std::pair<std::string, std::string>;  // A group, and a request that it serves.

// A group without handlers, such as a proxy, passes the request on. If it has a choice, the search ends.
std::vector<HandlerId> calls_made_by(const Group& group, const std::string& handler) {
  std::vector<HandlerId> calls;
  for (const core::Contract::Reference& reference : group.contract.references)
    if (reference.handler == handler) calls.emplace_back(reference.group, reference.called_handler);
  if (!group.contract.references.empty() || group.contract.offer.is_side_cache) return calls;
  const bool is_for_store = handler == handlers::kRead || handler == handlers::kWrite;
  for (const core::Connection& connection : group.connections)
    if (connection.calls &&
        (is_for_store ? connection.offer.is_store() : connection.offer.has_endpoint(handler)))
      calls.emplace_back(connection.group, handler);
  if (calls.size() > 1) calls.clear();
  return calls;
}

// Such as "`b.y`, which calls `a.x`". Empty if no calls lead there.
std::string describe_calls(const System& system, const HandlerId& from, const HandlerId& to,
                           std::set<HandlerId>& visited) {
  const Group* const group = system.find(from.first);
  if (group == nullptr || !visited.insert(from).second) return "";
  for (const HandlerId& next : calls_made_by(*group, from.second)) {
    const std::string name = "`" + next.first + "." + next.second + "`";
    if (next == to) return name;
    if (const std::string rest = describe_calls(system, next, to, visited); !rest.empty())
      return name + ", which calls " + rest;
  }
  return "";
}

}  // namespace

WiringError find_call_cycle(const System& system, const Group& group) {
  for (const core::Contract::Reference& reference : group.contract.references) {
    if (reference.handler.empty()) continue;
    const HandlerId start{group.name, reference.handler};
    std::set<HandlerId> visited;
    const std::string calls = describe_calls(system, start, start, visited);
    if (calls.empty()) continue;
    return {.message = "calls go round in a cycle: `" + group.name + "." + reference.handler +
                       "` calls " + calls + ". Remove one of these calls",
            .group = group.name,
            .setting = std::string(handlers::kSettingPrefix) + reference.handler};
  }
  return {};
}

std::string position_error(const System& system, const Group& group) {
  const std::string why = mesh_error(system, group);
  return why.empty() ? token_error(system, group) : why;
}

const Group* System::find(std::string_view name) const {
  const auto found = std::ranges::find(groups, name, &Group::name);
  return found == groups.end() ? nullptr : &*found;
}

std::size_t Group::data_nodes() const {
  const auto members = static_cast<std::size_t>(number_of(*this, kind->descriptor.data.members));
  return members == 0 ? count : std::min(count, members * cluster_count());
}

// A store that outlives any node has the data on all, unless a setting says on how many.
double Group::copies() const {
  const auto nodes = static_cast<double>(data_nodes() / cluster_count());
  if (const std::uint64_t wanted = copies_wanted(*this); wanted > 0)
    return std::min(static_cast<double>(wanted), nodes);
  return kind->descriptor.properties.contains(core::Property::available) ? nodes : 1;
}

std::uint64_t Group::data_per_node() const {
  constexpr double kKeyBytes = 8;
  const double row = kKeyBytes + static_cast<double>(core::full_size(preload_value));
  const double bytes = std::max(static_cast<double>(data), static_cast<double>(preload) * row);
  if (bytes == 0) return 0;
  return static_cast<std::uint64_t>(std::min(bytes * copies() / static_cast<double>(data_nodes()),
                                             static_cast<double>(kMaxData)));
}

storage::InitialData Group::initial_data(std::optional<std::size_t> shard) const {
  if (preload == 0) return {};
  return {.keys = preload,
          .value = preload_value,
          .shard = static_cast<std::uint32_t>(shard.value_or(0)),
          .shards = static_cast<std::uint32_t>(shard ? shards : 1)};
}

void Group::change_machine(const std::string& setting, const std::string& value) {
  std::erase_if(machine,
                [&](const auto& change) { return setting == "size" || change.first == setting; });
  machine.emplace_back(setting, value);
}

MachineSpec System::machine_of(const Group& group) const {
  return (group.kind->descriptor.generates_load() ? ideal_machine() : machine).with(group.machine);
}

std::vector<const core::Metric*> System::metrics() const {
  std::vector<const core::Metric*> all(kAttackerMetrics.begin(), kAttackerMetrics.end());
  all.insert(all.end(), kMachineMetrics.begin(), kMachineMetrics.end());
  for (const Group& group : groups) {
    all.insert(all.end(), group.kind->metrics.begin(), group.kind->metrics.end());
    if (!group.place.empty()) all.insert(all.end(), kNetworkMetrics.begin(), kNetworkMetrics.end());
  }
  return all;
}

std::string connection_error(const Group& from, const Group& to,
                             const std::vector<const Kind*>& kinds) {
  if (to.kind->transport != nullptr)
    return "nobody calls " + describe_group(to) +
           ". Draw a line from it to each group that it should cover";
  if (from.kind->transport != nullptr) return "";
  if (to.kind->descriptor.is_sidecar)
    return "nobody calls " + describe_group(to) + " by name. Calls to its service go through it";
  if (is_feed_line(from, to) || is_key_line(from, to)) return "";
  if (auto why = is_subscription(from, to) ? cell_error(to, from) : cell_error(from, to);
      !why.empty())
    return why;
  if (is_subscription(from, to)) {
    if (std::ranges::count(to.kind->understands, core::type_id<interfaces::Delivery>) > 0)
      return "";
    return describe_group(to) + " cannot subscribe to " + describe_group(from) +
           "; only a service or a stream job can. To publish, draw the line the other way";
  }
  if (from.kind->descriptor.provides.contains(core::Interface::topic) &&
      to.kind->descriptor.provides.contains(core::Interface::topic))
    return describe_group(from) + " does not pass messages on to " + describe_group(to) +
           "; a service between them can. Messages that keep failing need no second queue";
  const Requests& requests = from.kind->requests;
  if (requests.empty())
    return describe_group(from) + " sends no requests: it cannot be connected to another group";
  if (can_call(*from.kind, *to.kind)) {
    if (to.shards == 1 || from.kind->calls_interfaces() || accompanies_each_shard(from, to))
      return "";
    return describe_group(from) + " cannot spread keys over the shards of " + describe_group(to) +
           "; users, a service, a proxy or a cache can";
  }
  if (to.kind->descriptor.reads_change_feed)
    return describe_group(to) + " stands beside its store, and serves no requests. Connect " +
           describe_group(from) + " to that store instead";
  if (from.kind->calls_interfaces())
    return describe_group(from) + " cannot be connected to " + describe_group(to) +
           ", which provides none of what it uses (" + from.kind->descriptor.uses.to_text() +
           "); these do: " +
           list_matching_kinds(kinds, [&](const Kind& kind) { return can_call(*from.kind, kind); });
  const auto* missing = first_unhandled_request(*to.kind, requests);
  return describe_group(from) + " cannot be connected to " + describe_group(to) +
         ", which does not handle its " + missing->name + "; these do: " +
         list_matching_kinds(kinds, [&](const Kind& kind) { return can_call(*from.kind, kind); });
}

std::string data_error(const System& system, const Group& group) {
  if (group.data == 0 && group.preload == 0) return "";
  if (!group.kind->has_local_store)
    return describe_group(group) + " cannot have " + (group.data > 0 ? "`data`" : "`preload`") +
           ": only a store can";
  const std::uint64_t disk = system.machine_of(group).disk;
  if (disk == 0 || group.data_per_node() < disk) return "";
  return "the data of " + describe_group(group) + " does not fit: each node would hold " +
         strings::format_bytes(static_cast<double>(group.data_per_node())) + " on a disk of " +
         strings::format_bytes(static_cast<double>(disk)) +
         "; give it more shards or larger machines";
}

// Every store must be able to hold it: a table's index ends a value at a slash, and a database quotes some.
std::string preload_value_error(std::string_view value) {
  const bool is_valid = !value.empty() && value.size() <= core::kMaxHeldValue &&
                        value.find_first_of("/\"") == value.npos;
  return is_valid ? ""
                  : "`preload_value` takes a text of up to 64 KiB that is not empty, without "
                    "slashes or quotes";
}

WiringError find_wiring_error(const System& system, const std::vector<const Kind*>& kinds) {
  for (const Group& group : system.groups) {
    if (auto why = sharding_error(system, group); !why.empty()) return {why, group.name};
    if (auto why = position_error(system, group); !why.empty()) return {why, group.name};
    if (auto why = data_error(system, group); !why.empty()) return {why, group.name};
    if (auto cycle = find_call_cycle(system, group); !cycle.message.empty()) return cycle;
  }
  for (const Group& from : system.groups)
    for (const Group& to : system.groups)
      if (has_line(from, to))
        if (auto why = connection_error(from, to, kinds); !why.empty())
          return {why, from.name, connection_prefix(to.name)};
  for (const Group& group : system.groups)
    for (const auto& awaited : group.kind->awaits) {
      const auto is_target = [&](const Group& other) {
        return has_line(other, group) && sends_message(*other.kind, awaited);
      };
      if (std::any_of(system.groups.begin(), system.groups.end(), is_target)) continue;
      return {describe_group(group) + " needs a " + awaited.name +
                  ", but no group sends it one: connect a group of one of these kinds to it: " +
                  list_matching_kinds(
                      kinds, [&](const Kind& kind) { return sends_message(kind, awaited); }),
              group.name};
    }
  if (auto error = missing_upstream_error(system, kinds); !error.message.empty()) return error;
  if (auto error = zone_error(system); !error.message.empty()) return error;
  std::set<const Group*> visited;
  for (const Group& group : system.groups)
    if (auto error = contract_error(system, group, visited); !error.message.empty()) return error;
  return {};
}

}  // namespace world
