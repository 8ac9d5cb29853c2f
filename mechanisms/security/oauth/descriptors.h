// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/design/remedies.h"

namespace descriptors {

inline constexpr std::array kAuthServerRemedies{remedies::kReplicate};
inline constexpr core::Descriptor kAuthServer{
    .name = "auth-server",
    .title = "Authorization server",
    .summary =
        "Signs users in with OAuth 2.0, and issues the JWTs that proxies and services check.",
    .products = "login, authentication, Keycloak, Auth0, Okta",
    .purpose = core::NodeCategory::security,
    .guarantees = {"No forged request is served",
                   "A refresh token that is used twice signs its user out",
                   "A key stays published until its tokens have expired"},
    .usual_role = "issuer",
    .main_settings = {"token_lifetime", "rotate_refresh", "algorithm"},
    .provides = {core::Interface::identity},
    .remedies = kAuthServerRemedies,
};

}  // namespace descriptors
