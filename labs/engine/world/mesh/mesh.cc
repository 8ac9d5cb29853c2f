#include "labs/engine/world/mesh/mesh.h"

#include <algorithm>

#include "labs/engine/world/wiring.h"

namespace world {
namespace {

// Not so a controller's messages, which are meant for the service's own process.
bool can_relay(const Kind& sidecar, const Kind& caller) {
  return std::ranges::all_of(caller.requests, [&](const Kind::Request& request) {
    return std::ranges::count(sidecar.understands, request.type) > 0;
  });
}

}  // namespace

bool can_have_sidecar(const Kind& kind) {
  return kind.calls_interfaces() && kind.library == nullptr && !kind.descriptor.routes_to_cells &&
         kind.descriptor.provides.contains(core::Interface::endpoint);
}

const Group* transport_controller(const System& system) {
  for (const Group& group : system.groups)
    if (group.kind->transport != nullptr) return &group;
  return nullptr;
}

bool has_transport(const System& system, const Group& group) {
  const Group* const controller = transport_controller(system);
  if (controller == nullptr || group.kind->transport != nullptr) return false;
  return controller->to.empty() || group.kind->descriptor.is_sidecar ||
         std::ranges::count(controller->to, group.name) > 0 ||
         std::ranges::count(controller->to, group.owner) > 0;
}

const Group* service_of(const System& system, const Group& sidecar) {
  if (!sidecar.kind->descriptor.is_sidecar || sidecar.to.empty()) return nullptr;
  const Group* const service = system.find(sidecar.to.front());
  return service != nullptr && can_have_sidecar(*service->kind) ? service : nullptr;
}

const Group* sidecar_of(const System& system, const Group& service) {
  for (const Group& group : system.groups)
    if (service_of(system, group) == &service) return &group;
  return nullptr;
}

bool is_called_through_sidecar(const Group& callee) {
  return can_have_sidecar(*callee.kind) ||
         callee.kind->descriptor.provides.contains(core::Interface::membership);
}

const Group& next_hop(const System& system, const Group& caller, const Group& callee) {
  if (const Group* own = sidecar_of(system, caller); own && is_called_through_sidecar(callee))
    return *own;
  const Group* const theirs = sidecar_of(system, callee);
  return theirs != nullptr && theirs != &caller && can_relay(*theirs->kind, *caller.kind) ? *theirs
                                                                                          : callee;
}

std::vector<std::string> request_targets(const System& system, const Group& group) {
  if (group.kind == nullptr) return group.to;
  if (group.kind->transport != nullptr) return {};
  std::vector<std::string> targets;
  const auto add = [&](const std::string& name) {
    const Group* const callee = system.find(name);
    if (callee == nullptr) return;
    const Group& hop = is_subscription(group, *callee) ? *callee : next_hop(system, group, *callee);
    if (&hop != sidecar_of(system, group)) targets.push_back(hop.name);
  };
  if (group.kind->descriptor.is_sidecar) {
    for (const core::Connection& connection : group.connections) add(connection.group);
  } else {
    std::ranges::for_each(group.to, add);
  }
  return targets;
}

std::vector<core::NodeId> nodes_of(const System& system, const Group& group) {
  std::size_t before = 0;
  for (const Group* other = system.groups.data(); other != &group; ++other) before += other->count;
  std::vector<core::NodeId> nodes;
  for (std::size_t i = 1; i <= group.count; ++i) nodes.emplace_back(before + i);
  return nodes;
}

void align_sidecars(System& system) {
  for (Group& sidecar : system.groups) {
    const Group* const service = service_of(system, sidecar);
    if (service == nullptr) continue;
    sidecar.count = service->count;
    sidecar.cells = service->cells;
    sidecar.place = service->place;
  }
}

void depend_on_controller(const System& system, const Group& group, core::Offer& offer) {
  const Group* const controller = transport_controller(system);
  if (controller == nullptr || controller->count > 1) return;
  if (!has_transport(system, group) && sidecar_of(system, group) == nullptr) return;
  for (core::Guarantee& guarantee : offer.guarantees) {
    if (guarantee.property != core::Property::available || !guarantee.holds) continue;
    guarantee.holds = false;
    guarantee.reason = "`" + controller->name + "` has only one node";
  }
}

std::string mesh_error(const System& system, const Group& group) {
  const std::string name = "`" + group.name + "`";
  if (group.kind->transport != nullptr && transport_controller(system) != &group)
    return name + " is a second " + group.kind->name + ". Give `" +
           transport_controller(system)->name + "` more nodes or more lines instead";
  if (!group.kind->descriptor.is_sidecar) return "";
  const Group* const service = service_of(system, group);
  if (service == nullptr || group.to.size() > 1)
    return name + " needs exactly one line, to the service or proxy that it stands beside";
  if (sidecar_of(system, *service) != &group)
    return "`" + service->name + "` has a sidecar already. Remove " + name;
  return "";
}

}  // namespace world
