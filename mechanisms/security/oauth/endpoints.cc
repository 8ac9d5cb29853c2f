// The endpoints of an authorization server. Sections are those of RFC 6749.
#include <algorithm>

#include "mechanisms/security/oauth/server.h"

namespace oauth {
namespace {

constexpr core::Duration kCodeLifetime = std::chrono::minutes(1);
constexpr core::Duration kRefreshLifetime = std::chrono::hours(24);
constexpr std::size_t kMaxSessions = 10'000, kMaxSessionsOfUser = 8, kMaxParameter = 256;
constexpr std::size_t kChallengeSize = 43;

// Section 5.2.
Json refusal(const std::string& error, const std::string& description) {
  return Json().add("error", error).add("error_description", description);
}

bool is_plain_word(std::string_view text) {
  return text.size() <= kMaxParameter &&
         std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
}

// No client is registered, so a code may only go to the user's own machine (RFC 8252, 7.3).
bool is_loopback_uri(std::string_view uri) {
  for (const std::string_view origin : {"http://127.0.0.1", "http://localhost"}) {
    if (!uri.starts_with(origin) || uri.find('#') != uri.npos) continue;
    const std::string_view rest = uri.substr(origin.size());
    const std::string_view port = rest.substr(0, rest.find('/'));
    return port.empty() || (port[0] == ':' && port.find_first_not_of("0123456789", 1) == port.npos);
  }
  return false;
}

std::string audience_of(const OAuthRequest& request) {
  return request["audience"].empty() ? security::kDefaultAudience : request["audience"];
}

// SESSION.GRANT.TAG
std::string format_grant(const core::Crypto& crypto, const Session& session, std::uint64_t grant) {
  const std::string numbers = std::to_string(session.number) + "." + std::to_string(grant);
  return numbers + "." + security::to_base64url(crypto.hmac_sha256(session.secret, numbers));
}

}  // namespace

Json Server::serve(Step& step, const OAuthRequest& request) {
  if (request.endpoint == Endpoint::jwks) return security::to_jwks(published_state().keys);
  for (const std::string name : {"client_id", "username", "audience", "redirect_uri"})
    if (!is_plain_word(request[name]))
      return refusal("invalid_request", name + " must be one word of at most " +
                                            std::to_string(kMaxParameter) + " ASCII characters");
  if (request.endpoint == Endpoint::revoke) return revoke_token(step, request);
  if (request["client_id"].empty()) return refusal("invalid_request", "client_id is missing");
  if (request.endpoint == Endpoint::authorize) return authorize(step, request);
  const std::string type = request["grant_type"];
  if (type == "authorization_code") return redeem_code(step, request);
  if (type == "refresh_token") return redeem_refresh_token(step, request);
  if (type == "client_credentials") return grant_to_client(step, request);
  return refusal("unsupported_grant_type",
                 "grant_type must be authorization_code, refresh_token or client_credentials");
}

// Section 4.1.1. The user's name and password come with the request, in place of a login page.
Json Server::authorize(Step& step, const OAuthRequest& request) {
  if (request["response_type"] != "code")
    return refusal("unsupported_response_type", "response_type must be code");
  if (!is_loopback_uri(request["redirect_uri"]))
    return refusal("invalid_request",
                   "redirect_uri must be on http://127.0.0.1 or http://localhost");
  if (request["code_challenge_method"] != "S256" ||
      request["code_challenge"].size() != kChallengeSize)
    return refusal("invalid_request",
                   "PKCE is required: send a code_challenge, with code_challenge_method=S256");
  const std::string user = request["username"];
  if (user.empty() || request["password"] != password_of(user))
    return refusal("access_denied", "the user's name or password is wrong");
  make_room_for_session(step, user);
  const Session session{.number = disk_.new_number(step),
                        .subject = user,
                        .client = request["client_id"],
                        .audience = audience_of(request),
                        .redirect_uri = request["redirect_uri"],
                        .challenge = request["code_challenge"],
                        .secret = security::random_secret(*step.rng),
                        .expires = step.now + kCodeLifetime};
  disk_.save(step, session);
  return Json().add("code", format_grant(*step.crypto, session, 0));
}

// The oldest one ends, so its user has to sign in again.
void Server::make_room_for_session(Step& step, const std::string& subject) {
  std::vector<std::uint64_t> own;
  for (const auto& [number, session] : disk_.sessions)
    if (session.subject == subject) own.push_back(number);
  if (own.size() >= kMaxSessionsOfUser) disk_.save(step, EndSession{.number = own.front()});
  if (disk_.sessions.size() >= kMaxSessions)
    disk_.save(step, EndSession{.number = disk_.sessions.begin()->first});
}

std::optional<Server::Grant> Server::find_grant(const Step& step, const std::string& text) const {
  const std::size_t first = text.find('.'), last = text.rfind('.');
  std::uint64_t number = 0, grant = 0;
  if (first == last || !core::parse(text.substr(0, first), number) ||
      !core::parse(text.substr(first + 1, last - first - 1), grant))
    return std::nullopt;
  const auto session = disk_.sessions.find(number);
  if (session == disk_.sessions.end() || text != format_grant(*step.crypto, session->second, grant))
    return std::nullopt;
  return Grant{.session = session->second, .number = grant};
}

// Section 4.1.3.
Json Server::redeem_code(Step& step, const OAuthRequest& request) {
  const std::optional<Grant> code = find_grant(step, request["code"]);
  if (!code || code->number != 0)
    return refusal("invalid_grant", "the code is unknown, expired or revoked");
  if (request["redirect_uri"] != code->session.redirect_uri)
    return refusal("invalid_grant", "the code was issued for another redirect_uri");
  // The code has passed through the browser, where others may have seen it. The verifier has not.
  if (code_challenge(*step.crypto, request["code_verifier"]) != code->session.challenge &&
      !settings_.flaws.skip_pkce)
    return refusal("invalid_grant", "the code_verifier does not match the code_challenge");
  return redeem(step, request, *code);
}

// Section 6.
Json Server::redeem_refresh_token(Step& step, const OAuthRequest& request) {
  const std::optional<Grant> token = find_grant(step, request["refresh_token"]);
  if (!token || token->number == 0)
    return refusal("invalid_grant", "the refresh token is unknown, expired or revoked");
  return redeem(step, request, *token);
}

Json Server::redeem(Step& step, const OAuthRequest& request, Grant grant) {
  Session& session = grant.session;
  if (request["client_id"] != session.client)
    return refusal("invalid_grant", "it was issued to another client");
  if (grant.number == session.grant) {
    if (grant.number == 0 || settings_.rotate_refresh) ++session.grant;
    session.request = request.id;
    session.expires = step.now + kRefreshLifetime;
    disk_.save(step, session);
  } else if (request.id != session.request || grant.number + 1 != session.grant) {
    // Either of the two may be the thief. Only the user can sign in again (RFC 9700, 4.14.2).
    step.count(kReuses);
    revoke(step, session.subject);
    return refusal("invalid_grant", "it was used before, so the user's tokens are revoked");
  }
  const std::string refresh_token = format_grant(*step.crypto, session, session.grant);
  step.report_secret("refresh token", refresh_token);
  return issue_access_token(step, session).add("refresh_token", refresh_token);
}

// Section 4.4. The client can ask again at any time, so it needs no refresh token.
Json Server::grant_to_client(Step& step, const OAuthRequest& request) {
  const std::string client = request["client_id"];
  if (request["client_secret"] != password_of(client))
    return refusal("invalid_client", "the client's secret is wrong");
  return issue_access_token(
      step, {.number = disk_.last_number + 1, .subject = client, .audience = audience_of(request)});
}

// RFC 7009. A token that is invalid anyway is no error.
Json Server::revoke_token(Step& step, const OAuthRequest& request) {
  const std::string text = request["token"];
  if (const std::optional<Grant> grant = find_grant(step, text))
    revoke(step, grant->session.subject);
  security::Token token;
  if (!security::parse_token(text, token).empty() || token.claims.audiences.empty()) return {};
  security::Verifier verifier;
  verifier.configure({.audience = token.claims.audiences.front(), .leeway = security::kMaxLeeway});
  verifier.update(published_state());
  if (verifier.check(*step.crypto, text, step.now).error.empty())
    revoke(step, token.claims.subject);
  return {};
}

}  // namespace oauth
