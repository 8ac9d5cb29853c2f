#include "labs/gateways/mqtt/mqtt.h"

#include <bitset>

#include "labs/gateways/mqtt/mqtt_codec.h"
#include "labs/gateways/topic_feed.h"

namespace gateways {
namespace mqtt {
namespace {

class MqttSession;

class MqttGateway final : public Gateway {
 public:
  MqttGateway(const GatewayContext& of, std::uint16_t port, const Limits& limits);
  std::vector<std::uint16_t> ports() const override { return {connections_.port()}; }
  std::size_t clients() const override { return connections_.clients(); }
  std::uint64_t dropped_count() const override {
    return malformed + connections_.dropped_count() + connections_.rejected_count();
  }

  TopicPublisher topics{*this};
  std::set<MqttSession*> sessions;
  std::uint64_t malformed = 0, last_session = 0;

 private:
  void expire_sessions();

  ConnectionServer connections_;
};

enum ConnectCode { kAccepted, kBadVersion, kBadIdentifier, kUnavailable };
std::string encode_connack(ConnectCode code, bool session_present = false) {
  return encode_packet(PacketType::connack, WireWriter().i8(session_present).i8(code));
}

class MqttSession final : public ProtocolHandler {
 public:
  MqttSession(MqttGateway& gateway, std::shared_ptr<ReplyChannel> line)
      : gateway_(gateway),
        relay_(gateway.topics.relay),
        line_(std::move(line)),
        last_packet_at_(relay_.now()) {
    gateway_.sessions.insert(this);
  }
  ~MqttSession() override {
    gateway_.sessions.erase(this);
    if (will_) gateway_.topics.publish(number_, *will_, [](const auto*) {});
  }

  std::size_t consume(std::string_view bytes) override {
    try {
      // Section 3.1. This also rejects HTTP.
      if ((bytes[0] == 0x10) == (feed_ != nullptr))
        throw BadWire("CONNECT must come first, and only once");
      Packet packet;
      const std::size_t length = read_packet(bytes, packet);
      if (length > 0) {
        last_packet_at_ = relay_.now();
        handle_packet(packet, length);
      }
      return length;
    } catch (const BadWire&) {
      ++gateway_.malformed;
      line_->close_after_replies();
      return 0;
    }
  }

  // Section 3.1.2.10.
  void check_keep_alive() {
    if (keep_alive_ > 0 &&
        relay_.now() - last_packet_at_ > std::chrono::milliseconds(1500) * keep_alive_)
      line_->disconnect();
  }

 private:
  void handle_packet(Packet& packet, std::size_t length) {
    switch (packet.type) {
      case PacketType::connect:
        return handle_connect(packet);
      case PacketType::publish:
        return handle_publish(packet, length);
      case PacketType::puback:
        return feed_->confirm(packet.id);
      case PacketType::pubrel:
        if (unreleased_) unreleased_->reset(packet.id);
        return line_->send_reply(encode_packet(PacketType::pubcomp, WireWriter().i16(packet.id)));
      case PacketType::subscribe:
      case PacketType::unsubscribe:
        return update_subscriptions(packet);
      case PacketType::pingreq:
        return line_->send_reply(encode_packet(PacketType::pingresp, {}));
      default:
        will_.reset();
        return line_->close_after_replies();
    }
  }

  void handle_connect(const Packet& packet) {
    const Connect& asked = packet.connect;
    if (!asked.supported || (asked.client.empty() && !asked.clean)) {
      line_->send_reply(encode_connack(asked.supported ? kBadIdentifier : kBadVersion));
      return line_->close_after_replies();
    }
    keep_alive_ = asked.keep_alive;
    will_ = packet.message;
    const std::string name = "mqtt:" + asked.client;
    feed_ = std::make_shared<TopicFeed>(relay_, line_, asked.clean ? "" : name, encode_publish);
    if (asked.client.empty()) return line_->send_reply(encode_connack(kAccepted));
    for (MqttSession* other : gateway_.sessions)  // Section 3.1.4: the newer connection takes over.
      if (other->client_ == asked.client) other->line_->disconnect();
    client_ = asked.client;
    const Reply reply(line_);
    reply.pause_until_answered();
    const auto answer = [reply, line = line_,
                         clean = asked.clean](const pubsub::SubscriptionReply* done) {
      if (!done) line->close_after_replies();
      reply(done ? encode_connack(kAccepted, done->existed && !clean)
                 : encode_connack(kUnavailable));
    };
    if (asked.clean)
      relay_.call<pubsub::SubscriptionReply>(pubsub::ChangeSubscription{.name = name, .end = true},
                                             answer);
    else feed_->update_filters({}, {}, answer);
  }

  void handle_publish(Packet& packet, std::size_t length) {
    const std::string ack =
        packet.qos == 0 ? ""
                        : encode_packet(packet.qos == 1 ? PacketType::puback : PacketType::pubrec,
                                        WireWriter().i16(packet.id));
    const Reply reply(line_);
    if (packet.qos == 2) {
      if (!unreleased_) unreleased_ = std::make_unique<std::bitset<65536>>();
      if (unreleased_->test(packet.id)) return reply(ack);
      unreleased_->set(packet.id);
      reply.pause_until_answered();  // A retransmission must not be acknowledged if this one fails.
    }
    reply.charge_memory(2 * length);
    reply.reserve(length, 0, [this, reply, ack, message = std::move(*packet.message)]() mutable {
      gateway_.topics.publish(number_, std::move(message),
                              [reply, ack, line = line_](const pubsub::PublishReply* done) {
                                // This version of MQTT has no other way to report a failure.
                                if (!done) line->close_after_replies();
                                reply(done ? ack : "");
                              });
    });
  }

  void update_subscriptions(const Packet& packet) {
    pubsub::Filters add;
    std::vector<std::string> remove;
    for (const auto& [filter, confirmed] : packet.filters) {
      if (packet.type == PacketType::subscribe) add[filter] = confirmed;
      else remove.push_back(filter);
    }
    const Reply reply(line_);
    reply.pause_until_answered();
    feed_->update_filters(add, remove,
                          [reply, packet, line = line_](const pubsub::SubscriptionReply* done) {
                            WireWriter body = WireWriter().i16(packet.id);
                            if (packet.type == PacketType::subscribe) {
                              for (const auto& entry : packet.filters)
                                body.i8(done ? entry.second : 0x80);
                              return reply(encode_packet(PacketType::suback, body));
                            }
                            if (!done) line->close_after_replies();
                            reply(done ? encode_packet(PacketType::unsuback, body) : "");
                          });
  }

  MqttGateway& gateway_;
  BrokerClient& relay_;
  std::shared_ptr<ReplyChannel> line_;
  core::Time last_packet_at_;
  std::uint64_t number_ = ++gateway_.last_session;
  int keep_alive_ = 10;  // Seconds; 0: no limit. The initial value applies until CONNECT.
  std::string client_;
  std::shared_ptr<TopicFeed> feed_;  // Null until CONNECT.
  std::optional<pubsub::Publish> will_;
  // Ids of QoS 2 messages whose PUBREL has not come.
  std::unique_ptr<std::bitset<65536>> unreleased_;
};

MqttGateway::MqttGateway(const GatewayContext& of, std::uint16_t port, const Limits& limits)
    : Gateway(of),
      connections_(
          of.world.event_loop(), port,
          [this](std::shared_ptr<ReplyChannel> line) {
            return std::make_unique<MqttSession>(*this, std::move(line));
          },
          limits) {
  expire_sessions();
}

void MqttGateway::expire_sessions() {
  for (MqttSession* session : sessions) session->check_keep_alive();
  asker.after(std::chrono::milliseconds(250), [this] { expire_sessions(); });
}

}  // namespace
}  // namespace mqtt

std::unique_ptr<Gateway> open_mqtt(const GatewayContext& house, std::uint16_t port,
                                   const Limits& limits) {
  return std::make_unique<mqtt::MqttGateway>(house, port, limits);
}

}  // namespace gateways
