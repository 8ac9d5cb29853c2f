#include "labs/gateways/mqtt/mqtt.h"

#include <bitset>

#include "labs/gateways/mqtt/mqtt_words.h"
#include "labs/gateways/topic_feed.h"

namespace gateways {
namespace mqtt {
namespace {

class MqttSession;

class MqttGateway final : public Gateway {
 public:
  MqttGateway(const House& of, std::uint16_t port, const Limits& limits);
  std::vector<std::uint16_t> ports() const override { return {connections_.port()}; }
  std::size_t clients() const override { return connections_.clients(); }
  std::uint64_t cut_off() const override { return malformed + connections_.cut_off() + connections_.turned_away(); }

  TopicAccess topics{*this};
  std::set<MqttSession*> sessions;
  std::uint64_t malformed = 0, last_session = 0;

 private:
  void expire_sessions();

  Connections connections_;
};

enum ConnectCode { kAccepted, kBadVersion, kBadIdentifier, kUnavailable };
std::string connack(ConnectCode code, bool session_present = false) {
  return write_packet(Type::connack, WireWriter().i8(session_present).i8(code));
}

class MqttSession final : public Conversation {
 public:
  MqttSession(MqttGateway& gateway, std::shared_ptr<Line> line)
      : gateway_(gateway), relay_(gateway.topics.relay), line_(std::move(line)), heard_(relay_.now()) {
    gateway_.sessions.insert(this);
  }
  ~MqttSession() override {
    gateway_.sessions.erase(this);
    if (will_) gateway_.topics.publish(number_, *will_, [](const auto*) {});
  }

  std::size_t take(std::string_view bytes) override {
    try {
      // Section 3.1. This also rejects HTTP.
      if ((bytes[0] == 0x10) == (feed_ != nullptr)) throw BadWire("CONNECT must come first, and only once");
      Packet packet;
      const std::size_t length = read_packet(bytes, packet);
      if (length > 0) heard_ = relay_.now(), handle(packet, length);
      return length;
    } catch (const BadWire&) {
      ++gateway_.malformed;
      line_->hang_up();
      return 0;
    }
  }

  // Section 3.1.2.10.
  void expire() {
    if (keep_alive_ > 0 && relay_.now() - heard_ > std::chrono::milliseconds(1500) * keep_alive_) line_->disconnect();
  }

 private:
  void handle(Packet& packet, std::size_t length) {
    switch (packet.type) {
      case Type::connect:
        return connect(packet);
      case Type::publish:
        return publish(packet, length);
      case Type::puback:
        return feed_->confirm(packet.id);
      case Type::pubrel:
        if (unreleased_) unreleased_->reset(packet.id);
        return line_->say(write_packet(Type::pubcomp, WireWriter().i16(packet.id)));
      case Type::subscribe:
      case Type::unsubscribe:
        return change_filters(packet);
      case Type::pingreq:
        return line_->say(write_packet(Type::pingresp, {}));
      default:
        will_.reset();
        return line_->hang_up();
    }
  }

  void connect(const Packet& packet) {
    const Connect& asked = packet.connect;
    if (!asked.supported || (asked.client.empty() && !asked.clean)) {
      line_->say(connack(asked.supported ? kBadIdentifier : kBadVersion));
      return line_->hang_up();
    }
    keep_alive_ = asked.keep_alive;
    will_ = packet.message;
    const std::string name = "mqtt:" + asked.client;
    feed_ = std::make_shared<TopicFeed>(relay_, line_, asked.clean ? "" : name, write_publish);
    if (asked.client.empty()) return line_->say(connack(kAccepted));
    for (MqttSession* other : gateway_.sessions)  // Section 3.1.4: the newer connection takes over.
      if (other->client_ == asked.client) other->line_->disconnect();
    client_ = asked.client;
    const Reply reply(line_);
    reply.finish_first();
    const auto answer = [reply, line = line_, clean = asked.clean](const pubsub::SubscriptionReply* done) {
      if (!done) line->hang_up();
      reply(done ? connack(kAccepted, done->existed && !clean) : connack(kUnavailable));
    };
    if (asked.clean) relay_.call<pubsub::SubscriptionReply>(pubsub::ChangeSubscription{.name = name, .end = true}, answer);
    else feed_->change({}, {}, answer);
  }

  void publish(Packet& packet, std::size_t length) {
    const std::string ack =
        packet.qos == 0 ? "" : write_packet(packet.qos == 1 ? Type::puback : Type::pubrec, WireWriter().i16(packet.id));
    const Reply reply(line_);
    if (packet.qos == 2) {
      if (!unreleased_) unreleased_ = std::make_unique<std::bitset<65536>>();
      if (unreleased_->test(packet.id)) return reply(ack);
      unreleased_->set(packet.id);
      reply.finish_first();  // A retransmission must not be acknowledged if this one fails.
    }
    reply.hold(2 * length);
    reply.reserve(length, 0, [this, reply, ack, message = std::move(*packet.message)]() mutable {
      gateway_.topics.publish(number_, std::move(message), [reply, ack, line = line_](const pubsub::PublishReply* done) {
        if (!done) line->hang_up();  // This version of MQTT has no other way to report a failure.
        reply(done ? ack : "");
      });
    });
  }

  void change_filters(const Packet& packet) {
    pubsub::Filters add;
    std::vector<std::string> remove;
    for (const auto& [filter, confirmed] : packet.filters) {
      if (packet.type == Type::subscribe) add[filter] = confirmed;
      else remove.push_back(filter);
    }
    const Reply reply(line_);
    reply.finish_first();
    feed_->change(add, remove, [reply, packet, line = line_](const pubsub::SubscriptionReply* done) {
      WireWriter body = WireWriter().i16(packet.id);
      if (packet.type == Type::subscribe) {
        for (const auto& one : packet.filters) body.i8(done ? one.second : 0x80);
        return reply(write_packet(Type::suback, body));
      }
      if (!done) line->hang_up();
      reply(done ? write_packet(Type::unsuback, body) : "");
    });
  }

  MqttGateway& gateway_;
  Relay& relay_;
  std::shared_ptr<Line> line_;
  core::Time heard_;
  std::uint64_t number_ = ++gateway_.last_session;
  int keep_alive_ = 10;  // Seconds; 0: no limit. The initial value applies until CONNECT.
  std::string client_;
  std::shared_ptr<TopicFeed> feed_;  // Null until CONNECT.
  std::optional<pubsub::Publish> will_;
  std::unique_ptr<std::bitset<65536>> unreleased_;  // Ids of QoS 2 messages whose PUBREL has not come.
};

MqttGateway::MqttGateway(const House& of, std::uint16_t port, const Limits& limits)
    : Gateway(of),
      connections_(
          of.world.loop(), port,
          [this](std::shared_ptr<Line> line) { return std::make_unique<MqttSession>(*this, std::move(line)); }, limits) {
  expire_sessions();
}

void MqttGateway::expire_sessions() {
  for (MqttSession* session : sessions) session->expire();
  asker.after(std::chrono::milliseconds(250), [this] { expire_sessions(); });
}

}  // namespace
}  // namespace mqtt

std::unique_ptr<Gateway> open_mqtt(const House& house, std::uint16_t port, const Limits& limits) {
  return std::make_unique<mqtt::MqttGateway>(house, port, limits);
}

}  // namespace gateways
