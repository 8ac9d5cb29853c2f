// How a world places sidecars, and starts the transports of its nodes.
#include "labs/engine/world/mesh/mesh.h"
#include "labs/engine/world/world.h"
#include "mechanisms/interfaces/transport.h"

namespace world {

// A service and its sidecar share a machine, and each talks to only that one node of the other.
void World::pair_sidecars() {
  for (const Group& group : system_.groups) {
    const Group* const service = service_of(system_, group);
    if (service == nullptr) continue;
    const auto sidecars = nodes_of(system_, group), services = nodes_of(system_, *service);
    for (std::size_t i = 0; i < sidecars.size(); ++i) {
      links_.colocate(sidecars[i], services[i]);
      slot(sidecars[i]).roster.upstream.back().nodes = {services[i]};
      for (core::Connection& connection : slot(services[i]).roster.upstream)
        if (is_called_through_sidecar(*system_.find(connection.group)))
          connection.nodes = {sidecars[i]};
    }
  }
}

void World::make_transport(core::NodeId node) {
  const Group* const controller = transport_controller(system_);
  if (controller == nullptr || !has_transport(system_, *system_.find(infos_[node - 1].group)))
    return;
  NodeSlot& s = slot(node);
  core::Roster roster{.self = node, .peers = {}, .upstream = {}, .names = s.roster.names};
  roster.upstream.resize(2);
  roster.upstream[interfaces::kTransportController] = {.group = controller->name,
                                                       .nodes = nodes_of(system_, *controller)};
  roster.upstream[interfaces::kTransportCallees].nodes = s.roster.servers();
  for (const core::Connection& covered : controller->connections)
    for (const core::NodeId peer : covered.nodes)
      if (peer != node && !links_.are_colocated(node, peer)) roster.peers.push_back(peer);
  s.transport.kind = controller->kind->transport;
  s.transport.node = s.transport.kind->make(roster, {}, {});
  if (system_.judge) s.transport.checker = s.transport.kind->make_checker();
}

bool HostedTransport::handles(core::TypeId message) const {
  return node && std::ranges::count(kind->understands, message) > 0;
}

}  // namespace world
