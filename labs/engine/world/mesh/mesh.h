// What stands between a node and the network without the node knowing: a transport inside it
// (mechanisms/interfaces/transport.h), and a sidecar beside it.
//
// A group of sidecars has one line, to its service. It gets one node for each of the service's, and
// the service's own connections. Traffic is then redirected to it, as iptables does for Istio.
#pragma once
#include "labs/engine/world/system.h"

namespace world {

// The group whose kind has a transport; null if there is none.
const Group* transport_controller(const System& system);
// A controller without lines covers all other groups. Companions go with their owners.
bool has_transport(const System& system, const Group& group);

bool can_have_sidecar(const Kind& kind);
// Both are null if there is none.
const Group* sidecar_of(const System& system, const Group& service);
const Group* service_of(const System& system, const Group& sidecar);

// Whether a service's calls to this group go through its sidecar. A store, a cache or a topic is
// called directly, since its client chooses the node.
bool is_called_through_sidecar(const Group& callee);
// The group that gets the caller's messages for the callee: a sidecar, or the callee itself.
const Group& next_hop(const System& system, const Group& caller, const Group& callee);
// Its lines, as requests really travel. The line between a sidecar and its service is the sidecar's.
std::vector<std::string> request_targets(const System& system, const Group& group);

std::vector<core::NodeId> nodes_of(const System& system, const Group& group);

// Gives each group of sidecars the size and the place of its service.
void align_sidecars(System& system);
// A group that needs a controller with only one node is not available.
void depend_on_controller(const System& system, const Group& group, core::Offer& offer);
// Empty if the group is neither a sidecar nor a controller, or can work.
std::string mesh_error(const System& system, const Group& group);

}  // namespace world
