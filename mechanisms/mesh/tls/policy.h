// The settings of a certificate authority. It hands them to every node with its certificate, as the
// control plane of a mesh does.
#pragma once
#include "mechanisms/core/fields.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"
#include "mechanisms/core/timing/distribution.h"

namespace tls {

enum class Mode : std::uint8_t { off, server, mutual };
constexpr auto names(Mode) { return std::array<std::string_view, 3>{"off", "server", "mutual"}; }

enum class Version : std::uint8_t { tls12, tls13 };
constexpr auto names(Version) { return std::array<std::string_view, 2>{"tls12", "tls13"}; }

// Known bugs. The first two are from Georgiev et al., The Most
// Dangerous Code in the World, 2012.
struct Flaws {
  bool trust_any_issuer{}, skip_name_check{}, resume_after_expiry{};
  FIELDS(Flaws, trust_any_issuer, skip_name_check, resume_after_expiry)
  static constexpr std::array kDeclared{
      core::Setting{"trust_any_issuer", "", "", "", "A self-signed certificate is accepted."},
      core::Setting{"skip_name_check", "", "", "",
                    "A valid certificate is accepted, whoever it was issued to."},
      core::Setting{"resume_after_expiry", "", "", "",
                    "A session is resumed after the certificate that it began with has expired."}};
};

struct Policy {
  Mode tls = Mode::mutual;
  core::Duration lifetime = std::chrono::minutes(1);
  bool rotate = true;
  core::Duration keep_alive = std::chrono::seconds(30);
  bool resumption = true;
  Version version = Version::tls13;
  std::uint32_t connections = 1;
  core::Distribution handshake_cpu = std::chrono::milliseconds(1);
  Flaws flaws;
  FIELDS(Policy, tls, lifetime, rotate, keep_alive, resumption, version, connections, handshake_cpu,
         flaws)
  static constexpr std::uint32_t kMaxConnections = 1000;
  static constexpr std::array kDeclared{
      core::Setting{"tls", "", "", "",
                    "No TLS, a certificate from the server only, or from both ends."},
      core::as_period(
          core::Setting{"lifetime", "1s", "24h", "", "How long a new certificate is valid."}),
      core::Setting{"rotate", "", "", "", "Nodes renew their certificates halfway through."},
      core::as_period(core::Setting{"keep_alive", "0", "24h", "",
                                    "How long a connection is used before a new one replaces it."}),
      core::Setting{"resumption", "", "", "",
                    "A new connection resumes an earlier session, for a quarter of the CPU."},
      core::Setting{"version", "", "", "",
                    "A full handshake of TLS 1.2 takes one more round trip."},
      core::Setting{"connections", "1", "1000", "connections",
                    "How many a caller opens to each node. A crowd of users has many."},
      core::Setting{"handshake_cpu", "0", "1s", "",
                    "The CPU time in which a node proves its identity."}};
};

}  // namespace tls
