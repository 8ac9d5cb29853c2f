// The flights of a handshake (RFC 8446, 2; RFC 5246, 7.3), after those of TCP:
//
//   Syn, SynAck, ClientHello, ServerHello, Finished, and in a full handshake of TLS 1.2, ServerFinished
//
// Padding gives each flight its real size.
#pragma once
#include <optional>

#include "mechanisms/core/codec.h"
#include "mechanisms/mesh/tls/certificate.h"

namespace tls {

// In bytes, measured with OpenSSL 3.0 and one P-256 certificate.
struct FlightSizes {
  std::size_t client_hello, server_hello, finished, server_finished = 0;
};
constexpr FlightSizes flight_sizes(const Policy& policy, bool is_resumed) {
  const bool is_mutual = policy.tls == Mode::mutual;
  if (policy.version == Version::tls13) {
    if (is_resumed) return {593, 306, 80};
    return is_mutual ? FlightSizes{517, 866, 586} : FlightSizes{517, 804, 80};
  }
  if (is_resumed) return {521, 141, 51};
  return is_mutual ? FlightSizes{517, 707, 643, 626} : FlightSizes{517, 665, 158, 242};
}

template <class Flight>
Flight padded(Flight flight, std::size_t size) {
  flight.padding.resize(size - std::min(size, core::encode(flight).size()));
  if (flight.padding.size() > 0x80) flight.padding.pop_back();  // Its length takes a second byte.
  return flight;
}

// What a server needs to resume a session. The client keeps it (RFC 8446, 4.6.1).
struct Ticket {
  std::uint64_t key{};  // The server's, which a restart replaces.
  Certificate server{}, client{};
  FIELDS(Ticket, key, server, client)
};

struct Syn {
  std::uint64_t handshake{};
  FIELDS(Syn, handshake)
};
struct SynAck {
  std::uint64_t handshake{};
  static constexpr bool kReply = true;
  FIELDS(SynAck, handshake)
};
struct ClientHello {
  std::uint64_t handshake{};
  std::optional<Ticket> ticket{};
  core::Bytes padding{};
  FIELDS(ClientHello, handshake, ticket, padding)
};
struct ServerHello {
  std::uint64_t handshake{};
  bool is_resumed{};
  Certificate certificate{};  // If it is resumed: the ticket's.
  std::uint64_t ticket_key{};
  core::Bytes padding{};
  static constexpr bool kReply = true;
  FIELDS(ServerHello, handshake, is_resumed, certificate, ticket_key, padding)
};
struct Finished {
  std::uint64_t handshake{};
  bool is_resumed{};
  Certificate certificate{};
  core::Bytes padding{};
  FIELDS(Finished, handshake, is_resumed, certificate, padding)
};
struct ServerFinished {
  std::uint64_t handshake{};
  core::Bytes padding{};
  static constexpr bool kReply = true;
  FIELDS(ServerFinished, handshake, padding)
};

enum class AlertReason : std::uint8_t { no_session, bad_certificate, tls_required };
constexpr auto names(AlertReason) {
  return std::array<std::string_view, 3>{"no_session", "bad_certificate", "tls_required"};
}
// Closes the connections between two nodes.
struct TlsAlert {
  AlertReason reason{};
  FIELDS(TlsAlert, reason)
};

// Between a node and the authority, over a channel that is taken to be secure.
struct RequestCertificate {
  FIELDS(RequestCertificate)
};
struct Credentials {
  Policy policy{};
  std::optional<Certificate> certificate{};  // None: only the policy has changed.
  FIELDS(Credentials, policy, certificate)
};

}  // namespace tls
