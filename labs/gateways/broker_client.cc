#include "labs/gateways/broker_client.h"

#include <asio/io_context.hpp>
#include <asio/post.hpp>
#include <random>

namespace gateways {
namespace {

constexpr auto kRelayRetry = std::chrono::milliseconds(300),
               kRelayPatience = std::chrono::milliseconds(10'000);

}  // namespace

bool BrokerClient::can_send(const GatewayContext& house, core::TypeId request) {
  return house.world.kind(house.client).relays(request);
}

BrokerClient::BrokerClient(Gateway& gateway)
    : world_(gateway.house.world),
      cluster_(gateway.asker),
      last_(std::uint64_t{1} << 63 | std::uint64_t{std::random_device()()} << 30) {
  world_.add_listener(this);
  check_open_calls();
}

BrokerClient::~BrokerClient() { world_.remove_listener(this); }

void BrokerClient::post(std::function<void()> then) {
  asio::post(world_.event_loop(), [alive = std::weak_ptr(alive_), then = std::move(then)] {
    if (!alive.expired()) then();
  });
}

void BrokerClient::refresh_leaders() {
  world_.submit_operation(cluster_.node(), interfaces::wrap_request(messaging::AskLeaders{}));
}

void BrokerClient::begin(std::uint64_t number, clients::KvOperation request,
                         std::function<void(const AnyReply*)> then) {
  if (calls_.size() >= kMaxCalls) return after(kTick, [then] { then(nullptr); });
  cluster_.note_relayed_request();
  world_.submit_operation(cluster_.node(), request);
  calls_[number] = {std::move(request), std::move(then), now() + kRelayRetry,
                    now() + kRelayPatience};
}

void BrokerClient::check_open_calls() {
  after(kTick, [this] { check_open_calls(); });
  bool retried = false;
  for (auto it = calls_.begin(); it != calls_.end();) {
    OpenCall& open = it->second;
    if (now() >= open.deadline) {
      post([then = std::move(open.then)] { then(nullptr); });
      it = calls_.erase(it);
      continue;
    }
    if (now() >= open.retry_at) {
      retried = true;
      open.retry_at = now() + kRelayRetry * (1 << std::min(open.retries++, 2));
      world_.submit_operation(cluster_.node(), open.request);
    }
    ++it;
  }
  if (retried) refresh_leaders();
}

void BrokerClient::on_name(record::NameId id, std::string_view name) {
  const auto learn = [&]<class One>(const One*) {
    if (name == One::kTypeName)
      decoders_[id] = [](core::BytesView body) { return AnyReply(core::decode<One>(body)); };
  };
  [&]<class... All>(const std::variant<All...>&) {
    (learn(static_cast<const All*>(nullptr)), ...);
  }(AnyReply{});
}

void BrokerClient::on_event(const record::Event& event, core::BytesView body) {
  if (event.kind == record::EventKind::send && event.peer == cluster_.node()) {
    try {
      if (const auto it = decoders_.find(event.type); it != decoders_.end())
        in_flight_.emplace(event.id, it->second(body));
    } catch (const core::Malformed&) {}  // From a Byzantine node. The client node drops it too.
    if (in_flight_.size() > kMaxCalls) in_flight_.erase(in_flight_.begin());
  } else if (event.kind == record::EventKind::drop) {
    in_flight_.erase(event.ref);
  } else if (event.kind == record::EventKind::deliver && event.node == cluster_.node()) {
    if (auto sent = in_flight_.extract(event.ref))
      post([this, reply = std::move(sent.mapped())] { receive(reply); });
  }
}

void BrokerClient::receive(const AnyReply& reply) {
  using messaging::Status;
  std::uint64_t number = 0;
  Status status{};
  std::visit(
      [&](const auto& item) {
        if constexpr (requires { item.number; }) {
          number = item.number;
          status = item.status;
        } else leaders_.on_metadata(item);
      },
      reply);
  const auto it = calls_.find(number);
  if (it == calls_.end()) return;
  if (status != Status::not_leader && status != Status::too_few_replicas && status != Status::full)
    return calls_.extract(it).mapped().then(&reply);
  it->second.retry_at = now() + kTick * std::min(it->second.retries, 10);
}

}  // namespace gateways
