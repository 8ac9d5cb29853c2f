#include "labs/gateways/resp/resp.h"

#include "labs/gateways/resp/resp_session.h"

namespace gateways {

RespGateway::RespGateway(const GatewayContext& of, std::uint16_t port, const Limits& limit)
    : Gateway(of), store(asker), limits(limit) {
  if (BrokerClient::can_send(house, core::type_id<messaging::Poll>)) streams.emplace(*this);
  if (BrokerClient::can_send(house, core::type_id<pubsub::Publish>)) topics.emplace(*this);
  auto nodes = RespSlots::shard_nodes(house.world);
  if (nodes.empty()) nodes = {core::kNobody};
  else slots.emplace(house.world);
  if (port != 0 && port + nodes.size() - 1 > 65535)
    throw world::BadCommand("this cluster needs " + std::to_string(nodes.size()) +
                            " ports starting at " + std::to_string(port) +
                            ": the last would be above 65535");
  Limits of_each = limits;
  of_each.memory /= nodes.size();  // Together they use no more than one port would.
  for (const core::NodeId node : nodes) {
    auto meet = [this, node](std::shared_ptr<ReplyChannel> line) {
      return std::make_unique<RespSession>(*this, node, std::move(line));
    };
    const auto at = static_cast<std::uint16_t>(port == 0 ? 0 : port + ports_.size());
    ports_.push_back(
        {node, std::make_unique<ConnectionServer>(house.world.event_loop(), at, meet, of_each)});
  }
}

std::vector<std::uint16_t> RespGateway::ports() const {
  std::vector<std::uint16_t> result;
  for (const auto& port : ports_) result.push_back(port.connections->port());
  return result;
}

std::size_t RespGateway::clients() const {
  std::size_t total = 0;
  for (const auto& port : ports_) total += port.connections->clients();
  return total;
}

std::size_t RespGateway::memory_usage() const {
  std::size_t total = 0;
  for (const auto& port : ports_) total += port.connections->memory_usage();
  return total;
}

std::uint64_t RespGateway::accepted_count() const {
  std::uint64_t total = 0;
  for (const auto& port : ports_) total += port.connections->accepted_count();
  return total;
}

std::uint64_t RespGateway::dropped_count() const {
  std::uint64_t total = refused;
  for (const auto& port : ports_)
    total += port.connections->dropped_count() + port.connections->rejected_count();
  return total;
}

std::uint16_t RespGateway::port(core::NodeId node) const {
  for (const auto& item : ports_)
    if (item.node == node) return item.connections->port();
  return 0;
}

std::unique_ptr<Gateway> open_resp(const GatewayContext& house, std::uint16_t port,
                                   const Limits& limits) {
  return std::make_unique<RespGateway>(house, port, limits);
}

}  // namespace gateways
