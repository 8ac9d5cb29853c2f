#include "labs/gateways/dns/dns.h"

#include <asio/io_context.hpp>
#include <asio/ip/udp.hpp>

#include "labs/engine/world/loopback/os_error.h"
#include "labs/text/strings.h"

namespace gateways {
namespace dns {

constexpr std::size_t kHeader = 12, kMaxName = 255, kMaxLabel = 63, kDatagram = 512;
constexpr std::size_t kResponse = 0x8000, kOpcode = 0x7800, kAuthoritative = 0x400,
                      kTruncated = 0x200, kRecursionDesired = 0x100;
constexpr std::size_t kFormatError = 1, kServerFailure = 2, kNoSuchName = 3, kNotImplemented = 4,
                      kNotOurs = 5;
constexpr std::size_t kA = 1, kTxt = 16, kInternet = 1, kNameOfQuestion = 0xc000 | kHeader;

std::size_t byte_at(std::string_view bytes, std::size_t at) {
  return static_cast<unsigned char>(bytes[at]);
}
std::size_t u16_at(std::string_view bytes, std::size_t at) {
  return byte_at(bytes, at) << 8 | byte_at(bytes, at + 1);
}
std::string encode_u16s(std::initializer_list<std::size_t> values) {
  std::string bytes;
  for (const std::size_t value : values)
    bytes += {static_cast<char>(value >> 8), static_cast<char>(value)};
  return bytes;
}
struct Question {
  std::string name;  // `servers.faultline.`
  std::size_t type = 0;
  std::string_view bytes;
};

std::optional<Question> read_question(std::string_view query) {
  std::string name;
  std::size_t at = kHeader;
  for (; at < query.size() && query[at] != 0; at += 1 + byte_at(query, at)) {
    if (byte_at(query, at) > kMaxLabel || name.size() > kMaxName) return std::nullopt;
    name.append(query.substr(at + 1, byte_at(query, at))) += '.';
  }
  if (u16_at(query, 4) != 1 || at + 5 > query.size()) return std::nullopt;
  return Question{strings::to_lower(name), u16_at(query, at + 1),
                  query.substr(kHeader, at + 5 - kHeader)};
}

std::string encode_answer_records(const discovery::ServiceListing& listing, std::size_t type,
                                  const core::NodeNames& names) {
  const auto ttl =
      static_cast<std::size_t>(std::chrono::ceil<std::chrono::seconds>(listing.ttl).count());
  std::string records;
  for (const core::NodeId node : listing.healthy) {
    const std::string name = names.of(node).substr(0, kMaxName);
    const std::string data =
        type == kA ? encode_u16s({127 << 8 | 1, node}) : static_cast<char>(name.size()) + name;
    records += encode_u16s({kNameOfQuestion, type, kInternet, ttl >> 16, ttl, data.size()}) + data;
  }
  return records;
}

DnsZone zone_of(const world::World& world) {
  DnsZone zone;
  std::vector<std::string> names;
  for (const auto& node : world.nodes()) {
    names.push_back(node.name);
    if (!world.kind(node.id).has_insides(core::type_id<discovery::ServiceListing>)) continue;
    core::Bytes insides;
    if (const world::AnyNode* const registry = world.node(node.id);
        registry != nullptr && registry->insides("", insides))
      zone.listings.push_back(core::decode<discovery::ServiceListing>(insides));
    else zone.complete = false;
  }
  zone.names = core::NodeNames(std::move(names));
  return zone;
}

// Over TCP, each message is prefixed with its length.
class DnsTcpHandler final : public ProtocolHandler {
 public:
  DnsTcpHandler(const world::World& world, std::shared_ptr<ReplyChannel> line)
      : world_(world), line_(std::move(line)) {}
  std::size_t consume(std::string_view bytes) override {
    if (bytes.size() < 2) return 0;
    const std::size_t length = u16_at(bytes, 0);
    if (length <= kDatagram && bytes.size() < 2 + length) return 0;
    const std::string answer =
        length > kDatagram ? "" : answer_dns(bytes.substr(2, length), zone_of(world_), 0xffff);
    if (answer.empty()) {
      line_->close_after_replies();
      return 0;
    }
    line_->send_reply(encode_u16s({answer.size()}) + answer);
    return 2 + length;
  }

 private:
  const world::World& world_;
  std::shared_ptr<ReplyChannel> line_;
};

class NameServer final : public Gateway {
 public:
  NameServer(const GatewayContext& of, std::uint16_t port, const Limits& limits)
      : Gateway(of),
        socket_(of.world.event_loop()),
        streams_(
            of.world.event_loop(), port,
            [this](std::shared_ptr<ReplyChannel> line) {
              return std::make_unique<DnsTcpHandler>(house.world, std::move(line));
            },
            limits) {
    std::error_code failed;
    socket_.open(asio::ip::udp::v4(), failed);
    if (!failed) socket_.bind({asio::ip::address_v4::loopback(), streams_.port()}, failed);
    if (!failed) socket_.non_blocking(true, failed);
    if (failed)
      throw world::OsError("cannot listen on UDP port " + std::to_string(streams_.port()) + ": " +
                           failed.message());
    receive();
  }
  std::vector<std::uint16_t> ports() const override { return {streams_.port()}; }
  std::size_t clients() const override { return streams_.clients(); }
  std::uint64_t dropped_count() const override {
    return streams_.dropped_count() + streams_.rejected_count();
  }

 private:
  void receive() {
    socket_.async_receive_from(
        asio::buffer(query_), sender_,
        [this, alive = std::weak_ptr(alive_)](std::error_code failed, std::size_t size) {
          if (alive.expired()) return;
          const std::string answer =
              answer_dns({query_.data(), size}, zone_of(house.world), kDatagram);
          if (!answer.empty()) socket_.send_to(asio::buffer(answer), sender_, 0, failed);
          receive();
        });
  }

  std::array<char, kDatagram> query_{};
  asio::ip::udp::endpoint sender_;
  // A handler may be in the loop when the gateway closes.
  std::shared_ptr<bool> alive_ = std::make_shared<bool>();
  asio::ip::udp::socket socket_;
  ConnectionServer streams_;
};

}  // namespace dns

std::string answer_dns(std::string_view query, const DnsZone& zone, std::size_t limit) {
  if (query.size() < dns::kHeader || (dns::u16_at(query, 2) & dns::kResponse) != 0) return "";
  const auto question = dns::read_question(query);
  const std::size_t asked = dns::u16_at(query, 2) & (dns::kOpcode | dns::kRecursionDesired);
  const auto head = [&](std::size_t flags, std::size_t records = 0) {
    return dns::encode_u16s({dns::u16_at(query, 0), dns::kResponse | asked | flags,
                             question ? 1u : 0u, records, 0, 0})
        .append(question ? question->bytes : "");
  };
  if ((asked & dns::kOpcode) != 0) return head(dns::kNotImplemented);
  if (!question) return head(dns::kFormatError);
  if (!question->name.ends_with(".faultline.")) return head(dns::kNotOurs);
  for (const discovery::ServiceListing& listing : zone.listings) {
    if (question->name != strings::to_lower(listing.service) + ".faultline.") continue;
    if (question->type != dns::kA && question->type != dns::kTxt) return head(dns::kAuthoritative);
    const std::string answer = head(dns::kAuthoritative, listing.healthy.size()) +
                               dns::encode_answer_records(listing, question->type, zone.names);
    return answer.size() <= limit ? answer : head(dns::kAuthoritative | dns::kTruncated);
  }
  return head(zone.complete ? dns::kAuthoritative | dns::kNoSuchName : dns::kServerFailure);
}

std::unique_ptr<Gateway> open_dns(const GatewayContext& house, std::uint16_t port,
                                  const Limits& limits) {
  if (const DnsZone zone = dns::zone_of(house.world); zone.listings.empty() && zone.complete)
    throw world::BadCommand(
        "DNS needs a registry, and this lab has none; try the lab address-that-was-gone");
  return std::make_unique<dns::NameServer>(house, port, limits);
}

}  // namespace gateways
