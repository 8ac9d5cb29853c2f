#include "labs/gateways/mqtt/mqtt_codec.h"

#include <bit>

#include "labs/gateways/message_escaping.h"

namespace gateways::mqtt {
namespace {

void require(bool condition, const char* otherwise) {
  if (!condition) throw BadWire(otherwise);
}

// Section 1.5.3. Subscribers would disconnect on a malformed topic.
bool is_valid_utf8(std::string_view text) {
  for (WireReader in(text); !in.rest().empty();) {
    const auto first = in.read<std::uint8_t>();
    const int length = std::countl_one(first);
    if (length == 1 || length > 4) return false;
    std::uint32_t point = first & (127 >> length);
    for (int i = 1; i < length; ++i) {
      const auto next = in.read<std::uint8_t>();
      if (next >> 6 != 2) return false;
      point = point << 6 | (next & 63);
    }
    constexpr std::array<std::uint32_t, 5> kLowest{0x20, 0, 0xa0, 0x800, 0x10000};
    if (point < kLowest[length] || point == 0x7f || point > 0x10ffff ||
        (point >= 0xd800 && point <= 0xdfff))
      return false;
  }
  return true;
}

std::string read_name(WireReader& in) {
  const std::string_view name = in.length_prefixed<std::uint16_t>();
  require(name.size() <= kMaxName && is_valid_utf8(name), "a name is too long or not UTF-8");
  return std::string(name);
}

pubsub::Publish make_publish_request(std::string topic, std::string_view payload, int qos,
                                     bool retain) {
  require(!topic.empty() && topic.find('+') == topic.npos && topic.find('#') == topic.npos,
          "invalid topic");
  require(qos < 3, "invalid QoS");
  return {0, 0, 0, std::move(topic), {escape_message(payload)}, retain, qos > 0};
}

void read_connect(WireReader& in, Packet& packet) {
  const std::string protocol = read_name(in);
  require(protocol == "MQTT" || protocol == "MQIsdp", "this is not MQTT");
  if (in.read<std::uint8_t>() != 4) return;
  const auto flags = in.read<std::uint8_t>();
  require((flags & 1) == 0, "a reserved flag is set");
  packet.connect = {true, (flags & 2) != 0, in.read<std::uint16_t>(), read_name(in)};
  if ((flags & 4) == 0) return;
  const std::string topic = read_name(in);
  packet.message =
      make_publish_request(topic, in.length_prefixed<std::uint16_t>(), flags >> 3 & 3, flags & 32);
}

void read_topic_filters(WireReader& in, Packet& packet) {
  do {
    const std::string filter = read_name(in), padded = "/" + filter + "/";
    for (std::size_t i = 1; i <= filter.size(); ++i)
      if (padded[i] == '+' || padded[i] == '#')
        require(padded[i - 1] == '/' && padded[i + 1] == '/' &&
                    (padded[i] == '+' || i == filter.size()),
                "misplaced wildcard");
    const int qos = packet.type == PacketType::subscribe ? in.read<std::uint8_t>() : 0;
    require(!filter.empty() && qos < 3 && packet.filters.size() < 256, "invalid filters");
    packet.filters.emplace_back(filter, qos > 0);
  } while (!in.rest().empty());
}

void read_body(WireReader in, int flags, Packet& packet) {
  if (packet.type == PacketType::connect) return read_connect(in, packet);
  if (packet.type == PacketType::pingreq || packet.type == PacketType::disconnect) return;
  if (packet.type == PacketType::publish) {
    std::string topic = read_name(in);
    packet.qos = flags >> 1 & 3;
    if (packet.qos > 0) packet.id = in.read<std::uint16_t>();
    packet.message = make_publish_request(std::move(topic), in.rest(), packet.qos, flags & 1);
    return;
  }
  packet.id = in.read<std::uint16_t>();
  if (packet.type == PacketType::subscribe || packet.type == PacketType::unsubscribe)
    read_topic_filters(in, packet);
  else
    require(packet.type == PacketType::puback || packet.type == PacketType::pubrel,
            "unexpected packet");
}

}  // namespace

std::size_t read_packet(std::string_view bytes, Packet& packet) {
  std::size_t header = 1, length = 0;
  do {
    if (header >= bytes.size()) return 0;
    length |= static_cast<std::size_t>(bytes[header] & 127) << 7 * (header - 1);
    require(header <= 4 && length <= kMaxPacket, "the packet is too long");
  } while (bytes[header++] & 128);
  if (bytes.size() - header < length) return 0;
  packet.type = static_cast<PacketType>(bytes[0] >> 4 & 15);
  const bool flagged = packet.type == PacketType::pubrel || packet.type == PacketType::subscribe ||
                       packet.type == PacketType::unsubscribe;
  require(packet.type == PacketType::publish || (bytes[0] & 15) == (flagged ? 2 : 0),
          "invalid flags");
  read_body(WireReader(bytes.substr(header, length)), bytes[0] & 15, packet);
  return header + length;
}

std::string encode_packet(PacketType type, const WireWriter& body, int flags) {
  return WireWriter()
      .i8(static_cast<int>(type) << 4 | flags)
      .varint(body.out.size())
      .raw(body.out)
      .out;
}

std::string encode_publish(const pubsub::Publication& message, std::uint16_t id) {
  WireWriter body;
  body.text(message.topic);
  if (message.confirmed) body.i16(id);
  return encode_packet(PacketType::publish, body.raw(unescape_message(message.value)),
                       message.confirmed << 1 | message.retained);
}

}  // namespace gateways::mqtt
