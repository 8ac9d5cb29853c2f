// Who may make a request: `public` (anybody), `token` (anybody with a valid token), or `role A B` (a
// valid token with one of these roles).
#pragma once
#include <string>
#include <vector>

#include "mechanisms/core/contract.h"
#include "mechanisms/core/settings.h"

namespace serving {

struct AccessPolicy {
  bool is_public = false;
  std::vector<std::string> roles{};  // Empty: any.
  friend bool operator==(const AccessPolicy&, const AccessPolicy&) = default;
};
// Returns what is wrong, or an empty string. An empty text means `token`.
std::string parse_access_policy(std::string_view text, AccessPolicy& policy);

struct AccessSettings {
  static constexpr bool kFlattenSettings = true;
  core::SettingTable<std::string> allow;  // By endpoint, or `read`, `write` or `publish`.
  FIELDS(AccessSettings, allow)
  static constexpr std::array kDeclared{core::Setting{
      "allow", "", "", "",
      "Who may make this request: `public`, any valid `token`, or `role` and a list of roles."}};

  // For a group that guards what the contract offers.
  void add_to_contract(core::Contract& contract, const core::GroupContext& group) const;
};

// For any group that may be connected to an identity provider.
void allow_one_identity_provider(core::Contract& contract, const core::GroupContext& group);

}  // namespace serving
