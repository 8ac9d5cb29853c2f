// The settings of an authorization server, and the known bugs that can be switched on.
#pragma once
#include <algorithm>

#include "mechanisms/core/settings.h"
#include "mechanisms/interfaces/token/jwt.h"

namespace oauth {

// Each is read at exactly one `if`.
struct Flaws {
  bool skip_pkce{}, drop_old_key{};
  FIELDS(Flaws, skip_pkce, drop_old_key)
  static constexpr std::array kDeclared{
      core::Setting{"skip_pkce", "", "", "",
                    "Redeems an authorization code without checking who asked for it."},
      core::Setting{
          "drop_old_key", "", "", "",
          "Withdraws a signing key as soon as it has a new one, while tokens still need it."}};
};

struct Settings {
  static constexpr bool kFlattenSettings = true;  // Also as a replicated shard.
  core::Duration token_lifetime = std::chrono::minutes(5);
  bool rotate_refresh = true;
  security::Algorithm algorithm = security::Algorithm::rs256;
  std::string roles;
  Flaws flaws;
  FIELDS(Settings, token_lifetime, rotate_refresh, algorithm, roles, flaws)
  static constexpr std::array kDeclared{
      core::as_period(core::Setting{"token_lifetime", "1s", "12h", "",
                                    "How long a new access token is valid."}),
      core::Setting{"rotate_refresh", "", "", "",
                    "A refresh token works once. Using it again signs its user out."},
      core::Setting{
          "algorithm", "", "", "",
          "Sign with a private key (RS256), or with a secret that all verifiers share (HS256)."},
      core::Setting{"roles", "", "", "",
                    "Roles besides each group's own name, such as `staff:admin staff:support`."}};
  std::string conflict() const {
    for (const std::string& word : core::split_words(roles))
      if (std::ranges::count(word, ':') != 1 || word.starts_with(':') || word.ends_with(':'))
        return "roles: expected words of the form GROUP:ROLE, such as `staff:admin`";
    return "";
  }
  std::string check_node_count(std::size_t nodes) const {
    return nodes == 1 ? ""
                      : "one authorization server must see every use of a refresh token. For "
                        "several nodes, set `replicated = true`";
  }
};

}  // namespace oauth
