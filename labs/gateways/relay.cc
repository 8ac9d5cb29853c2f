#include "labs/gateways/relay.h"

#include <asio/io_context.hpp>
#include <asio/post.hpp>
#include <random>

namespace gateways {
namespace {

constexpr auto kRelayRetry = std::chrono::milliseconds(300), kRelayPatience = std::chrono::milliseconds(10'000);

}  // namespace

bool Relay::carries(const House& house, core::TypeId request) {
  const auto& all = house.world.kind(house.client).requests;
  return std::any_of(all.begin(), all.end(), [&](const auto& one) { return one.type == request; });
}

Relay::Relay(Gateway& gateway)
    : world_(gateway.house.world),
      cluster_(gateway.asker),
      last_(std::uint64_t{1} << 63 | std::uint64_t{std::random_device()()} << 30) {
  world_.listen(this);
  tick();
}

Relay::~Relay() { world_.stop_listening(this); }

void Relay::post(std::function<void()> then) {
  asio::post(world_.loop(), [alive = std::weak_ptr(alive_), then = std::move(then)] {
    if (!alive.expired()) then();
  });
}

void Relay::ask_leaders() { world_.ask(cluster_.node(), messaging::to_relay(messaging::AskLeaders{})); }

void Relay::begin(std::uint64_t number, clients::KvOperation request, std::function<void(const AnyReply*)> then) {
  if (calls_.size() >= kMostCalls) return after(kTick, [then] { then(nullptr); });
  cluster_.count_relayed();
  world_.ask(cluster_.node(), request);
  calls_[number] = {std::move(request), std::move(then), now() + kRelayRetry, now() + kRelayPatience};
}

void Relay::tick() {
  after(kTick, [this] { tick(); });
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
      world_.ask(cluster_.node(), open.request);
    }
    ++it;
  }
  if (retried) ask_leaders();
}

void Relay::on_name(record::NameId id, std::string_view name) {
  const auto learn = [&]<class One>(const One*) {
    if (name == One::kTypeName) decoders_[id] = [](core::BytesView body) { return AnyReply(core::decode<One>(body)); };
  };
  [&]<class... All>(const std::variant<All...>&) { (learn(static_cast<const All*>(nullptr)), ...); }(AnyReply{});
}

void Relay::on_event(const record::Event& event, core::BytesView body) {
  if (event.kind == record::EventKind::send && event.peer == cluster_.node()) {
    try {
      if (const auto it = decoders_.find(event.type); it != decoders_.end()) in_flight_.emplace(event.id, it->second(body));
    } catch (const core::Malformed&) {}  // From a Byzantine node. The client node drops it too.
    if (in_flight_.size() > kMostCalls) in_flight_.erase(in_flight_.begin());
  } else if (event.kind == record::EventKind::drop) {
    in_flight_.erase(event.ref);
  } else if (event.kind == record::EventKind::deliver && event.node == cluster_.node()) {
    if (auto sent = in_flight_.extract(event.ref)) post([this, reply = std::move(sent.mapped())] { receive(reply); });
  }
}

void Relay::receive(const AnyReply& reply) {
  using messaging::Status;
  std::uint64_t number = 0;
  Status status{};
  std::visit(
      [&](const auto& one) {
        if constexpr (requires { one.number; }) number = one.number, status = one.status;
        else leaders_.learn(one);
      },
      reply);
  const auto it = calls_.find(number);
  if (it == calls_.end()) return;
  if (status != Status::not_leader && status != Status::too_few_replicas && status != Status::full)
    return calls_.extract(it).mapped().then(&reply);
  it->second.retry_at = now() + kTick * std::min(it->second.retries, 10);
}

}  // namespace gateways
