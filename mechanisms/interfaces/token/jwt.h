// JSON Web Tokens (RFC 7519): HEADER.CLAIMS.SIGNATURE, each in base64url (RFC 7515). Anybody can read
// the claims. The signature lets a server trust them without asking their issuer.
#pragma once
#include <array>

#include "mechanisms/core/crypto.h"
#include "mechanisms/core/fields.h"
#include "mechanisms/core/time.h"
#include "mechanisms/interfaces/token/json.h"

namespace security {

// With HS256, every node that can check a token can also make one.
enum class Algorithm : std::uint8_t { rs256, hs256 };
constexpr auto names(Algorithm) { return std::array<std::string_view, 2>{"RS256", "HS256"}; }

struct VerificationKey {
  std::string id{};
  Algorithm algorithm{};
  std::string material{};  // An RSA modulus in base64url, or the shared secret.
  FIELDS(VerificationKey, id, algorithm, material)
};
// The public ones among them, as in RFC 7517.
Json to_jwks(const std::vector<VerificationKey>& keys);

struct Claims {
  std::string issuer{}, subject{};
  std::vector<std::string> audiences{}, roles{};
  core::Time not_before{}, expires{};  // By the issuer's clock, to the millisecond.
  std::uint64_t session{};             // Later sign-ins have higher numbers.

  std::string to_json() const;
};

std::string sign_rs256(const core::Crypto& crypto, const std::string& key_id,
                       const core::RsaKey& key, std::string_view payload);
std::string sign_hs256(const core::Crypto& crypto, const std::string& key_id,
                       std::string_view secret, std::string_view payload);
// With `alg: none` (RFC 7519, section 6).
std::string unsecured_token(const std::string& key_id, std::string_view payload);

// Nothing in it can be trusted until its signature has been checked.
struct Token {
  std::string algorithm{}, key_id{};
  Claims claims{};
  std::string signed_text{}, signature{};

  bool is_signed_by(const core::Crypto& crypto, const VerificationKey& key) const;
};
// Returns what is wrong, or an empty string.
std::string parse_token(std::string_view text, Token& token);

}  // namespace security
