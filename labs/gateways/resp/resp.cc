#include "labs/gateways/resp/resp.h"

#include "labs/gateways/resp/resp_session.h"

namespace gateways {

RespGateway::RespGateway(const House& of, std::uint16_t port, const Limits& limit) : Gateway(of), store(asker), limits(limit) {
  if (Relay::carries(house, core::type_id<messaging::Poll>)) streams.emplace(*this);
  if (Relay::carries(house, core::type_id<pubsub::Publish>)) topics.emplace(*this);
  auto nodes = RespSlots::nodes_of(house.world);
  if (nodes.empty()) nodes = {core::kNobody};
  else slots.emplace(house.world);
  if (port != 0 && port + nodes.size() - 1 > 65535)
    throw world::BadCommand("this cluster needs " + std::to_string(nodes.size()) + " ports starting at " + std::to_string(port) +
                            ": the last would be above 65535");
  Limits of_each = limits;
  of_each.memory /= nodes.size();  // Together they use no more than one port would.
  for (const core::NodeId node : nodes) {
    auto meet = [this, node](std::shared_ptr<Line> line) { return std::make_unique<RespSession>(*this, node, std::move(line)); };
    const auto at = static_cast<std::uint16_t>(port == 0 ? 0 : port + ports_.size());
    ports_.push_back({node, std::make_unique<Connections>(house.world.loop(), at, meet, of_each)});
  }
}

std::vector<std::uint16_t> RespGateway::ports() const {
  std::vector<std::uint16_t> all;
  for (const auto& one : ports_) all.push_back(one.connections->port());
  return all;
}

std::size_t RespGateway::clients() const {
  std::size_t all = 0;
  for (const auto& one : ports_) all += one.connections->clients();
  return all;
}

std::size_t RespGateway::memory() const {
  std::size_t all = 0;
  for (const auto& one : ports_) all += one.connections->memory();
  return all;
}

std::uint64_t RespGateway::came() const {
  std::uint64_t all = 0;
  for (const auto& one : ports_) all += one.connections->came();
  return all;
}

std::uint64_t RespGateway::cut_off() const {
  std::uint64_t all = refused;
  for (const auto& one : ports_) all += one.connections->cut_off() + one.connections->turned_away();
  return all;
}

std::uint16_t RespGateway::port(core::NodeId node) const {
  for (const auto& one : ports_)
    if (one.node == node) return one.connections->port();
  return 0;
}

std::unique_ptr<Gateway> open_resp(const House& house, std::uint16_t port, const Limits& limits) {
  return std::make_unique<RespGateway>(house, port, limits);
}

}  // namespace gateways
