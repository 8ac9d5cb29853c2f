// How a node gets and checks tokens without knowing what they are. It exchanges these messages with
// the client library (call.h) of the identity provider that it is connected to. An `authorization`
// is the value of that HTTP header.
#pragma once
#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "mechanisms/core/fields.h"

namespace interfaces {

inline constexpr char kAuthorization[] = "authorization";

// --- For a node that serves requests.

struct StartChecking {
  bool needs_own_token{};  // It also makes calls of its own.
  FIELDS(StartChecking, needs_own_token)
};
// Whenever it has been renewed.
struct OwnToken {
  std::string authorization{};
  FIELDS(OwnToken, authorization)
};

struct CheckToken {
  std::uint64_t id{};
  std::string authorization{};
  FIELDS(CheckToken, id, authorization)
};
// Exactly one for each CheckToken.
struct TokenChecked {
  std::uint64_t id{};
  std::vector<std::string> roles{};
  std::string error{};  // `the token has expired`; empty: it is valid.
  bool is_undecided{};  // The error is the provider's, and the token may be valid.
  FIELDS(TokenChecked, id, roles, error, is_undecided)
};

// --- For users.

struct GetToken {
  std::uint64_t id{}, user{};
  FIELDS(GetToken, id, user)
};
// Exactly one for each GetToken. It has either a token or an error.
struct UserToken {
  std::uint64_t id{};
  std::string authorization{}, error{};
  FIELDS(UserToken, id, authorization, error)
};
// A server has called this user's token invalid.
struct DiscardToken {
  std::uint64_t user{};
  FIELDS(DiscardToken, user)
};

// --- For a thief among them.

enum class Theft : std::uint8_t {
  off,
  token,          // Uses a copy of an access token.
  refresh_token,  // Also renews it.
  code,           // Intercepts an authorization code, and tries to redeem it.
  alg_none,       // Rewrites a token, and leaves it unsigned.
  key_confusion,  // Rewrites it, and signs it with the public key as an HMAC secret.
  audience,       // Uses a token that the user has given to another application.
};
constexpr auto names(Theft) {
  return std::array<std::string_view, 7>{"off",      "token",         "refresh-token", "code",
                                         "alg-none", "key-confusion", "audience"};
}

// The node is to make one of its usual requests with this token, and say how it went.
struct ThiefRequest {
  Theft theft{};
  std::string authorization{};
  FIELDS(ThiefRequest, theft, authorization)
};
struct ThiefResult {
  Theft theft{};
  bool is_served{};
  std::string reason{};
  FIELDS(ThiefResult, theft, is_served, reason)
};

}  // namespace interfaces
