// A transport runs inside other nodes, between them and the network, as a TLS library does. The
// nodes do not know of it, so it works under any protocol.
//
// It is written like a node (core/step.h), without durable state or settings, and is listed beside
// the kind that controls it: `catalog::add_with_transport<Authority, Transport>(..)`. It also has:
//
//   void on_outgoing(Step&);
//       After each of the node's handlers. It may mark the step's sends as encrypted, or take them
//       out and send them later.
//   bool on_incoming(Step&, core::NodeId from, bool is_encrypted);
//       Before the node gets a message. False: the message is dropped.
//
// In its roster, `peers` are all the nodes that it talks to through their own transport.
#pragma once
#include <cstddef>
#include <string_view>

namespace interfaces {

// The connections in its roster: the group that controls it, and all nodes that its own node calls.
inline constexpr std::size_t kTransportController = 0, kTransportCallees = 1;

// It sets its timers as this part of the node.
inline constexpr std::string_view kTransportPart = "transport";

}  // namespace interfaces
