// What an authorization server and its clients exchange. Requests and replies have the parameters
// and the JSON of RFC 6749, so a gateway only has to put them into HTTP.
#pragma once
#include "mechanisms/core/effects.h"
#include "mechanisms/interfaces/token/base64.h"
#include "mechanisms/security/jwt/verifier.h"

namespace oauth {

using security::Json;

inline constexpr std::string_view kBearer = "Bearer ";

// Stands in for a directory of accounts: every user and client exists, and has this password.
inline std::string password_of(const std::string& name) { return name + "-password"; }

// RFC 7636, section 4.2, with the method S256.
inline std::string code_challenge(const core::Crypto& crypto, std::string_view verifier) {
  return security::to_base64url(crypto.sha256(verifier));
}

enum class Endpoint : std::uint8_t { authorize, token, revoke, jwks };
constexpr auto names(Endpoint) {
  return std::array<std::string_view, 4>{"authorize", "token", "revoke", "jwks"};
}

struct OAuthRequest {
  std::uint64_t id{};  // Random, and the same in a retry.
  Endpoint endpoint{};
  std::map<std::string, std::string> parameters{};
  FIELDS(OAuthRequest, id, endpoint, parameters)
  // Empty if it is missing.
  std::string operator[](const std::string& name) const {
    return parameters.contains(name) ? parameters.at(name) : "";
  }
};
struct OAuthReply {
  std::uint64_t id{};
  std::string body{};  // A JSON object. A refusal has `error` and `error_description`.
  static constexpr bool kReply = true;
  FIELDS(OAuthReply, id, body)
};

// From a node that checks tokens. Unlike the endpoint `jwks`, it also gets shared secrets and revocations.
struct FetchKeys {
  std::uint64_t id{};
  FIELDS(FetchKeys, id)
};
struct KeySet {
  std::uint64_t id{};
  security::IssuerState issuer{};
  static constexpr bool kReply = true;
  FIELDS(KeySet, id, issuer)
};

}  // namespace oauth
