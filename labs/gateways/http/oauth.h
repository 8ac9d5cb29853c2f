// The endpoints of the authorization server that the gateway's client node is connected to.
//
//   GET /oauth/authorize   302 to the client, with a code. The user signs in by Basic authentication
//   POST /oauth/token      tokens for a code, a refresh token or a client's credentials (RFC 6749)
//   POST /oauth/revoke     RFC 7009
//   GET /oauth/jwks        the public keys (RFC 7517)
#pragma once
#include "labs/gateways/http/http_site.h"
#include "mechanisms/security/oauth/messages.h"

namespace gateways {

inline constexpr std::string_view kOAuthPath = "/oauth/";

// For a path that begins with kOAuthPath. Throws BadHttp.
oauth::OAuthRequest parse_oauth_request(const HttpRequest& request);
void serve_oauth(Gateway& gateway, const HttpRequest& request, const HttpResponder& say);

}  // namespace gateways
