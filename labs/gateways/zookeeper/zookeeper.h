// The ZooKeeper protocol in front of a coordination service, for zkCli.sh, kazoo and Curator. Their
// locks, elections and queues work, and keep working while faults are injected.
//
// Each client has its own session with the service, maintained by the gateway's client node
// (mechanisms/coordination/external_session.h). A client that loses its connection can reconnect
// with its session password until the session expires.
//
// Not implemented: access control (all clients may do everything), authentication, and nodes with a
// time to live. Containers are ordinary nodes, and remain when empty.
#pragma once
#include "labs/gateways/gateways.h"

namespace gateways {

std::unique_ptr<Gateway> open_zookeeper(const GatewayContext& house, std::uint16_t port,
                                        const Limits& limits = {});

}  // namespace gateways
