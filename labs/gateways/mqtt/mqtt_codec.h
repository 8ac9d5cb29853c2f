// The packets of MQTT 3.1.1. Section numbers are those of the OASIS standard.
#pragma once
#include "labs/gateways/wire.h"
#include "mechanisms/messaging/pubsub/messages.h"

namespace gateways::mqtt {

// Version 3.1.1 has one way to refuse a longer one: the connection is closed (section 4.8).
inline constexpr std::size_t kMaxPacket = 1u << 20;

enum class PacketType : std::uint8_t {
  connect = 1,
  connack,
  publish,
  puback,
  pubrec,
  pubrel,
  pubcomp,
  subscribe,
  suback,
  unsubscribe,
  unsuback,
  pingreq,
  pingresp,
  disconnect
};

struct Connect {
  bool supported = false;  // The client requested version 3.1.1.
  bool clean = false;
  std::uint16_t keep_alive = 0;  // Seconds.
  std::string client;
};
struct Packet {
  PacketType type{};
  std::uint16_t id = 0;
  int qos = 0;
  Connect connect;
  std::optional<pubsub::Publish> message;  // In CONNECT, the will.
  // Each with whether it asks for more than QoS 0.
  std::vector<std::pair<std::string, bool>> filters;
};

// Returns the length of the first packet; 0: it is incomplete. Throws BadWire.
std::size_t read_packet(std::string_view bytes, Packet& packet);
std::string encode_packet(PacketType type, const WireWriter& body, int flags = 0);
std::string encode_publish(const pubsub::Publication& message, std::uint16_t id);

}  // namespace gateways::mqtt
