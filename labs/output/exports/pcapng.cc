// Messages as packets for Wireshark: pcapng (draft-ietf-opsawg-pcapng) with raw IP/UDP packets
// between addresses 10.0.x.y derived from the node ids, nanosecond timestamps, the message as
// readable JSON, and a comment on each packet's fate. A packet is written when a message is sent; a
// drop adds a second one, with the reason in its comment.
#include "labs/output/exports/writers.h"

namespace exports {
namespace {

using record::Event;
using Kind = record::EventKind;

constexpr std::uint16_t kPort = 7000;
constexpr std::size_t kLargest = 65'535 - 28;  // The payload after the IP and UDP headers.

void put_u8(std::string& out, std::uint8_t v) { out += static_cast<char>(v); }
// Blocks use the byte order given by their magic number: always little-endian here.
void put_little_endian(std::string& out, std::uint64_t v, int bytes) {
  for (int i = 0; i < bytes; ++i) put_u8(out, static_cast<std::uint8_t>(v >> (8 * i)));
}
// Packet contents are big-endian.
void put_big_endian(std::string& out, std::uint64_t v, int bytes) {
  for (int i = bytes; i-- > 0;) put_u8(out, static_cast<std::uint8_t>(v >> (8 * i)));
}
void pad_to_four_bytes(std::string& out) {
  while (out.size() % 4 != 0) put_u8(out, 0);
}
void put_option(std::string& out, std::uint16_t code, std::string_view value) {
  put_little_endian(out, code, 2);
  put_little_endian(out, value.size(), 2);
  out += value;
  pad_to_four_bytes(out);
}
void put_block(std::string& out, std::uint32_t type, std::string body) {
  pad_to_four_bytes(body);
  const auto size = static_cast<std::uint32_t>(body.size() + 12);
  put_little_endian(out, type, 4);
  put_little_endian(out, size, 4);
  out += body;
  put_little_endian(out, size, 4);
}

// The internet checksum, RFC 1071.
std::uint16_t checksum(std::string_view bytes, std::uint32_t sum = 0) {
  for (std::size_t i = 0; i < bytes.size(); ++i)
    sum += static_cast<std::uint32_t>(static_cast<unsigned char>(bytes[i])) << (i % 2 == 0 ? 8 : 0);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >> 16);
  return static_cast<std::uint16_t>(~sum);
}

std::uint32_t node_ip_address(core::NodeId node) { return 10u << 24 | (node & 0xffffffu); }

std::string make_udp_packet(core::NodeId from, core::NodeId to, std::string_view payload) {
  payload = payload.substr(0, kLargest);
  std::string addresses;
  put_big_endian(addresses, node_ip_address(from), 4);
  put_big_endian(addresses, node_ip_address(to), 4);
  std::string udp;
  const std::size_t length = payload.size() + 8;
  put_big_endian(udp, kPort, 2);
  put_big_endian(udp, kPort, 2);
  put_big_endian(udp, length, 2);
  std::string summed = addresses;
  put_big_endian(summed, 17, 2);
  put_big_endian(summed, length, 2);
  summed += udp;
  put_big_endian(summed, 0, 2);
  summed += payload;
  const std::uint16_t sum = checksum(summed);
  put_big_endian(udp, sum == 0 ? 0xffff : sum, 2);
  std::string ip;
  put_u8(ip, 0x45);
  put_u8(ip, 0);
  put_big_endian(ip, length + 20, 2);
  put_big_endian(ip, 0, 4);  // No fragments.
  put_u8(ip, 64);
  put_u8(ip, 17);
  const std::string end = addresses;
  put_big_endian(ip, checksum(ip + std::string(2, '\0') + end), 2);
  return ip + end + udp + std::string(payload);
}

}  // namespace

void write_pcapng(ExportContext& e) {
  std::string head, section, interface;
  put_little_endian(section, 0x1a2b3c4d, 4);
  put_little_endian(section, 1, 2);
  put_little_endian(section, 0, 2);
  put_little_endian(section, ~std::uint64_t{0}, 8);
  put_option(section, 4, e.run.header().program);  // shb_userappl
  put_option(section, 1,
             "lab " + e.run.header().lab + ", seed " + std::to_string(e.run.header().seed));
  put_little_endian(section, 0, 4);
  put_block(head, 0x0a0d0d0a, section);
  put_little_endian(interface, 101, 2);
  put_little_endian(interface, 0, 2);
  put_little_endian(interface, 0, 4);                // LINKTYPE_RAW, packets of any length.
  put_option(interface, 2, e.run.header().world);    // if_name
  put_option(interface, 9, std::string(1, '\x09'));  // if_tsresol: nanoseconds.
  put_little_endian(interface, 0, 4);
  put_block(head, 1, interface);
  e.out.write(head);
  const std::int64_t began =
      e.run.wall_start() ? e.run.wall_start()->time_since_epoch().count() : 0;
  const EscapedNames named(e.run, put_json_string);
  InFlightMessages underway;
  e.for_each_event([&](std::string& out, const Event& event, core::BytesView body) {
    const auto dropped = underway.match_send(event);
    const bool sent = event.kind == Kind::send;
    if (!sent && (event.kind != Kind::drop || !dropped)) return;
    const Event& message = sent ? event : *dropped;
    std::string payload = sent ? "{\"type\":" : "{\"dropped\":";
    payload += named.name(event.type);
    put_number(payload += sent ? ",\"event\":" : ",\"message\":", sent ? event.id : event.ref);
    if (sent) put_json_string(payload += ",\"body\":", e.format_body(event, body));
    payload += '}';
    const std::string bytes = make_udp_packet(message.node, message.peer, payload);
    const auto at = static_cast<std::uint64_t>(began + event.at.time_since_epoch().count());
    std::string block;
    put_little_endian(block, 0, 4);
    put_little_endian(block, at >> 32, 4);
    put_little_endian(block, at & 0xffffffffu, 4);
    put_little_endian(block, bytes.size(), 4);
    put_little_endian(block, bytes.size(), 4);
    block += bytes;
    pad_to_four_bytes(block);
    const std::string name = e.run.name(event.type);
    put_option(block, 1, sent ? name : "dropped: " + name);  // opt_comment
    put_little_endian(block, 0, 4);
    put_block(out, 6, block);
  });
}

}  // namespace exports
