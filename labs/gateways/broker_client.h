// Calls from a gateway to brokers. The client library in its node sends each request
// (mechanisms/interfaces/native_request.h), and the reply counts once the world has delivered it to
// that node. Requests are retried, at growing intervals, until there is a final reply or they time
// out.
#pragma once
#include <variant>

#include "labs/gateways/gateways.h"
#include "mechanisms/interfaces/native_request.h"
#include "mechanisms/messaging/clients/partition_leaders.h"
#include "mechanisms/messaging/groups/messages.h"
#include "mechanisms/messaging/pubsub/messages.h"

namespace gateways {

class BrokerClient final : public record::Listener {
 public:
  static constexpr std::size_t kMaxCalls = 2048;
  static constexpr core::Duration kTick = std::chrono::milliseconds(20);

  // Whether the gateway's node sends this type of request.
  static bool can_send(const GatewayContext& house, core::TypeId request);

  // It must be a member of that gateway.
  explicit BrokerClient(Gateway& gateway);
  ~BrokerClient() override;

  // `then` is called once, from the loop. Null: there was no final reply, and the request may or
  // may not have taken effect.
  template <class Result, class Message>
  void call(Message request, std::function<void(const Result*)> then) {
    request.number = next_unique_id();
    begin(request.number, interfaces::wrap_request(request),
          [then = std::move(then)](const AnyReply* reply) { then(std::get_if<Result>(reply)); });
  }
  void refresh_leaders();
  // 0: not known yet.
  messaging::Partition partition_count() const { return leaders_.partition_count(); }
  // A number that no node and no other gateway uses.
  std::uint64_t next_unique_id() { return ++last_; }
  core::Time now() const { return world_.now(); }
  void after(core::Duration time, std::function<void()> then) {
    cluster_.after(time, std::move(then));
  }
  void post(std::function<void()> then);

  void on_name(record::NameId id, std::string_view name) override;
  void on_event(const record::Event& event, core::BytesView body) override;

 private:
  using AnyReply = std::variant<messaging::Leaders, messaging::ProduceReply, messaging::PollReply,
                                messaging::GroupReply, messaging::CommitReply, pubsub::PublishReply,
                                pubsub::SubscriptionReply, pubsub::Publications>;
  struct OpenCall {
    clients::KvOperation request;
    std::function<void(const AnyReply*)> then;
    core::Time retry_at, deadline;
    int retries = 0;
  };
  void begin(std::uint64_t number, clients::KvOperation request,
             std::function<void(const AnyReply*)> then);
  void receive(const AnyReply& reply);
  void check_open_calls();

  world::LoopbackWorld& world_;
  ClusterClient& cluster_;
  messaging::PartitionLeaders leaders_{{}};
  std::uint64_t last_;
  std::map<std::uint64_t, OpenCall> calls_;
  std::map<record::NameId, AnyReply (*)(core::BytesView)> decoders_;
  // By send event: a delivery has no body of its own.
  std::map<std::uint64_t, AnyReply> in_flight_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>();
};

}  // namespace gateways
