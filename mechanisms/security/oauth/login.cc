#include "mechanisms/security/oauth/login.h"

namespace oauth {

constexpr char kRedirectUri[] = "http://127.0.0.1/callback";

OAuthRequest Login::next_request(core::Step& step) {
  if (!request_) request_ = step.rng->next();
  asked_at_ = step.now;
  OAuthRequest request{.id = *request_, .endpoint = Endpoint::token};
  if (account_.user.empty()) {
    request.parameters = {{"grant_type", "client_credentials"},
                          {"client_secret", password_of(account_.client)},
                          {"audience", account_.audience}};
    step.report_secret("client secret", request["client_secret"]);
  } else if (!refresh_token_.empty()) {
    request.parameters = {{"grant_type", "refresh_token"}, {"refresh_token", refresh_token_}};
  } else if (!code_.empty()) {
    request.parameters = {{"grant_type", "authorization_code"},
                          {"code", code_},
                          {"code_verifier", verifier_},
                          {"redirect_uri", kRedirectUri}};
  } else {
    if (verifier_.empty()) verifier_ = security::random_secret(*step.rng);
    request.endpoint = Endpoint::authorize;
    request.parameters = {{"response_type", "code"},
                          {"redirect_uri", kRedirectUri},
                          {"audience", account_.audience},
                          {"code_challenge", code_challenge(*step.crypto, verifier_)},
                          {"code_challenge_method", "S256"},
                          {"username", account_.user},
                          {"password", password_of(account_.user)}};
    step.report_secret("password", request["password"]);
  }
  request.parameters["client_id"] = account_.client;
  return request;
}

bool Login::on_reply(const OAuthReply& reply) {
  const Json body = Json::parse(reply.body).value_or(Json());
  const bool was_refresh = !refresh_token_.empty();
  request_.reset();
  error_ = body["error_description"].text;
  code_ = body["code"].text;
  refresh_token_ = body["refresh_token"].text;
  if (!code_.empty()) return true;
  verifier_.clear();
  std::uint32_t seconds = 0;
  if (!core::parse(body["expires_in"].text, seconds)) return was_refresh;  // It signs in again.
  access_token_ = body["access_token"].text;
  // It is renewed while it still works, and not sent if it might expire on its way.
  const core::Duration lifetime = std::chrono::seconds(seconds);
  renew_at_ = asked_at_ + lifetime / 3 * 2;
  usable_until_ = asked_at_ + lifetime / 10 * 9;
  return false;
}

Login Login::stolen_copy() const {
  Login copy = *this;
  copy.verifier_.clear();
  copy.request_.reset();
  return copy;
}

}  // namespace oauth
