#include "labs/gateways/gateways.h"

#include <algorithm>

#include "labs/engine/catalog/libraries.h"
#include "mechanisms/core/text.h"

namespace gateways {
namespace {

std::string names_of_protocols() {
  std::string text;
  for (const auto& item : protocols()) text += (text.empty() ? "" : ", ") + item.name;
  return text;
}

auto load_gateway_library() {
  try {
    return catalog::entry_point<decltype(faultline_open_gateway)>("gateways",
                                                                  "faultline_open_gateway");
  } catch (const catalog::LibraryNotReady& error) {
    throw world::BadCommand(error.what());
  }
}

}  // namespace

const std::vector<Protocol>& protocols() {
  static const std::vector<Protocol> table{
      {"resp", "The Redis protocol, for redis-cli, redis-benchmark and other Redis clients"},
      {"http", "HTTP: every key is a resource, for curl, wrk and browsers"},
      {"memcached", "The memcached text protocol, for any memcached client"},
      {"kafka", "The Kafka protocol, for kcat, in front of a replicated log"},
      {"mqtt", "MQTT 3.1.1, for mosquitto_pub and mosquitto_sub, in front of a topic broker"},
      {"zookeeper",
       "The ZooKeeper protocol, for zkCli.sh, kazoo and Curator, in front of a coordination "
       "service"},
      {"metrics", "A page of all metrics, for Prometheus to scrape", false},
      {"dns", "DNS, for dig: the instances that a registry lists", false},
  };
  return table;
}

OpenRequest parse_open_request(std::string_view text) {
  OpenRequest request;
  if (const auto at = text.find('@'); at != text.npos) {
    request.node = text.substr(at + 1);
    text = text.substr(0, at);
    if (request.node.empty())
      throw world::BadCommand("expected a client node after @, as in resp@C1");
  }
  const auto colon = text.find(':');
  request.protocol = text.substr(0, colon);
  const auto& supported = protocols();
  if (std::none_of(supported.begin(), supported.end(),
                   [&](const Protocol& item) { return item.name == request.protocol; }))
    throw world::BadCommand("there is no gateway `" + request.protocol +
                            "`; available: " + names_of_protocols());
  if (colon == text.npos) return request;
  std::string_view where = text.substr(colon + 1);
  if (const auto last = where.rfind(':'); last != where.npos) {
    const std::string_view address = where.substr(0, last);
    if (address != "127.0.0.1" && address != "localhost")
      throw world::BadCommand("a gateway can only listen on 127.0.0.1, not on " +
                              std::string(address));
    where = where.substr(last + 1);
  }
  std::uint32_t port = 0;
  if (!core::parse(where, port) || port > 65535)
    throw world::BadCommand("`" + std::string(where) +
                            "` is not a port: expected 1 to 65535, or 0 for any free port");
  request.port = static_cast<std::uint16_t>(port);
  return request;
}

core::NodeId Gateways::resolve_client_node(const std::string& wanted) const {
  std::string clients;
  for (const auto& node : world_.nodes()) {
    if (!world_.kind(node.id).takes_operations) continue;
    if (wanted.empty() || node.name == wanted) return node.id;
    clients += (clients.empty() ? "" : ", ") + node.name;
  }
  if (wanted.empty())
    throw world::BadCommand(
        "this lab has no client nodes through which a gateway could reach the cluster");
  throw world::BadCommand("a gateway must attach to a client node, and `" + wanted +
                          "` is not one" + (clients.empty() ? "" : "; available: " + clients));
}

GatewayStatus Gateways::open(const OpenRequest& request) {
  const auto& supported = protocols();
  const auto protocol = std::find_if(supported.begin(), supported.end(), [&](const Protocol& item) {
    return item.name == request.protocol;
  });
  if (protocol == supported.end())
    throw world::BadCommand("there is no gateway `" + request.protocol +
                            "`; available: " + names_of_protocols());
  const auto open_gateway = load_gateway_library();
  for (core::NodeId node = protocol->asks ? resolve_client_node(request.node) : core::kNobody;;) {
    try {
      std::unique_ptr<Gateway> gateway(
          open_gateway(request.protocol, {world_, node, *this, sizes_}, request.port, limits_));
      open_.push_back({request.protocol, std::move(gateway)});
      return status(open_.back());
    } catch (const world::BadCommand&) {
      // Not every client node suits this protocol. If none was named, try the next one.
      const auto& nodes = world_.nodes();
      const auto next =
          std::find_if(nodes.begin() + node, nodes.end(), [&](const record::NodeInfo& node_info) {
            return world_.kind(node_info.id).takes_operations;
          });
      if (node == core::kNobody || !request.node.empty() || next == nodes.end()) throw;
      node = next->id;
    }
  }
}

bool Gateways::close(std::string_view protocol) {
  return std::erase_if(open_, [&](const OpenGateway& open_gateway) {
           return open_gateway.protocol == protocol;
         }) > 0;
}

GatewayStatus Gateways::status(const OpenGateway& open_gateway) const {
  const core::NodeId node = open_gateway.gateway->asker.node();
  GatewayStatus entry{open_gateway.protocol,
                      node == core::kNobody ? "" : world_.nodes()[node - 1].name,
                      {},
                      open_gateway.gateway->clients(),
                      open_gateway.gateway->asker.request_count(),
                      open_gateway.gateway->dropped_count(),
                      open_gateway.gateway->refused_count()};
  for (const std::uint16_t port : open_gateway.gateway->ports())
    entry.addresses.push_back("127.0.0.1:" + std::to_string(port));
  return entry;
}

std::vector<GatewayStatus> Gateways::status() const {
  std::vector<GatewayStatus> statuses;
  for (const auto& item : open_) statuses.push_back(status(item));
  return statuses;
}

}  // namespace gateways
