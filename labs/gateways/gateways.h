// Gateways: protocols through which real programs (redis-cli, curl, memccapable, Prometheus) reach
// the cluster of a loopback world. They bind to 127.0.0.1, and open only on request. Incoming
// requests become operations of one of the world's client nodes (cluster_client.h), and are
// recorded, checked and affected by faults like any others.
//
// To add a protocol, add a folder here, and a line to gateways.cc and to open.cc.
#pragma once
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "labs/gateways/cluster_client.h"
#include "labs/gateways/connection_server.h"
#include "labs/gateways/gateway_status.h"

namespace gateways {

// A request to open a gateway: `resp`, `resp:127.0.0.1:6379`, `resp:6379`, or `resp@C1` for the
// client node C1.
struct OpenRequest {
  std::string protocol;
  std::uint16_t port = 0;  // 0: the system chooses.
  std::string node;        // The client node to use; empty: the first one.
};
// Throws world::BadCommand for an unknown protocol, an invalid port or a non-loopback address.
OpenRequest parse_open_request(std::string_view text);

class Gateways;

// The context passed to a protocol.
struct GatewayContext {
  world::LoopbackWorld& world;
  core::NodeId client;       // The node that issues its operations; kNobody: it issues none.
  const Gateways& gateways;  // All open gateways.
  std::shared_ptr<ValueSizeCache> sizes = std::make_shared<ValueSizeCache>();
};

// An open gateway. It owns the objects that talk to the cluster, which outlive their users because
// the members of a derived class are destroyed first. Declare Connections last, so that they are
// destroyed before anything their clients use. None of a gateway's code runs after it is destroyed.
class Gateway {
 public:
  explicit Gateway(const GatewayContext& of) : house(of), asker(of.world, of.client, of.sizes) {}
  virtual ~Gateway() = default;
  Gateway(const Gateway&) = delete;
  Gateway& operator=(const Gateway&) = delete;

  virtual std::vector<std::uint16_t> ports() const = 0;  // All on 127.0.0.1.
  virtual std::size_t clients() const = 0;
  virtual std::uint64_t dropped_count() const = 0;  // Clients dropped for exceeding a limit.
  virtual std::uint64_t refused_count() const { return 0; }  // Rejected cross-site requests.

  const GatewayContext house;
  ClusterClient asker;
};

struct Protocol {
  std::string name;  // "resp"
  std::string help;  // "The Redis protocol, for redis-cli, redis-benchmark and other Redis clients"
  bool asks = true;  // False: it needs no client node.
};
const std::vector<Protocol>& protocols();

// The entry to the library of gateways; the engine itself has only gateways.cc. The caller owns the
// result. Throws world::Trouble.
extern "C" Gateway* faultline_open_gateway(std::string_view protocol, const GatewayContext& house,
                                           std::uint16_t port, const Limits& limits);

// The open gateways of one world. It must not outlive the world.
class Gateways {
 public:
  explicit Gateways(world::LoopbackWorld& world, const Limits& limits = {})
      : world_(world), limits_(limits) {}

  // Throws world::BadCommand or world::Trouble, in which case nothing new is open.
  GatewayStatus open(const OpenRequest& request);
  // Closes all gateways of this protocol. False: there were none.
  bool close(std::string_view protocol);
  std::vector<GatewayStatus> status() const;

 private:
  struct OpenGateway {
    std::string protocol;
    std::unique_ptr<Gateway> gateway;
  };
  GatewayStatus status(const OpenGateway& open_gateway) const;
  core::NodeId resolve_client_node(const std::string& wanted) const;

  world::LoopbackWorld& world_;
  Limits limits_;  // Of each.
  std::shared_ptr<ValueSizeCache> sizes_ = std::make_shared<ValueSizeCache>();
  std::vector<OpenGateway> open_;
};

}  // namespace gateways
