#include "mechanisms/security/oauth/thief.h"

#include <algorithm>

#include "mechanisms/security/oauth/metrics.h"

namespace oauth {

using interfaces::Theft;

static std::string_view describe_loot(Theft theft) {
  constexpr std::array<std::string_view, names(Theft{}).size()> kLoot{
      "nothing",
      "stolen access token",
      "stolen refresh token",
      "stolen code",
      "unsigned token",
      "token signed with the public key",
      "token for another app"};
  return kLoot[static_cast<std::size_t>(theft)];
}

void Thief::plan(Theft theft) {
  theft_ = theft;
  login_.reset();
  keys_request_.reset();
  token_.clear();
  outcome_.clear();
}

void Thief::watch(core::Step& step, const Login& user) {
  if (!is_active() || login_) return;
  if (theft_ == Theft::code || theft_ == Theft::audience) {  // It lures the user into signing in.
    Account account = user.account();
    if (theft_ == Theft::audience) account.audience = "other-" + account.audience;
    login_.emplace(account);
    return;
  }
  if (user.refresh_token().empty()) return;
  login_ = user.stolen_copy();
  if (theft_ == Theft::alg_none) return forge(step, {});
  if (theft_ == Theft::key_confusion) {
    keys_request_ = step.rng->next();
    return;
  }
  token_ = user.access_token();
  step.report_stolen("access token", token_);
  if (theft_ == Theft::refresh_token) step.report_stolen("refresh token", user.refresh_token());
}

// It has no password, so the server's first refusal is final.
bool Thief::needs_grant(core::Time now) const {
  const bool has_grant =
      theft_ == Theft::refresh_token || theft_ == Theft::code || theft_ == Theft::audience;
  return has_grant && login_->error().empty() && login_->should_renew(now);
}

void Thief::attempt(core::Step& step, core::NodeId server) {
  if (!login_) return;
  if (keys_request_)
    step.send(server, OAuthRequest{.id = *keys_request_, .endpoint = Endpoint::jwks});
  if (needs_grant(step.now)) step.send(server, login_->next_request(step));
  if (!token_.empty())
    step.send(self_, interfaces::ThiefRequest{.theft = theft_,
                                              .authorization = std::string(kBearer) + token_});
}

void Thief::on_reply(core::Step& step, const OAuthReply& reply) {
  if (keys_request_ == reply.id) return forge(step, Json::parse(reply.body).value_or(Json()));
  if (!login_ || !login_->awaits(reply.id)) return;
  login_->on_reply(reply);
  if (!login_->error().empty())
    return on_result(step, {.theft = theft_, .reason = login_->error()});
  if (login_->code().empty()) {
    token_ = login_->access_token();
    step.report_stolen("access token", token_);
  } else if (theft_ == Theft::code) {
    login_ = login_->stolen_copy();
    step.report_stolen("authorization code", login_->code());
  }
}

void Thief::forge(core::Step& step, const Json& public_keys) {
  keys_request_.reset();
  security::Token model;
  security::parse_token(login_->access_token(), model);
  model.claims.subject = "mallory";
  if (std::ranges::count(model.claims.roles, "admin") == 0)
    model.claims.roles.emplace_back("admin");
  model.claims.expires = step.now + std::chrono::hours(24);
  std::string public_key;
  for (const Json& key : public_keys["keys"].items)
    if (key["kid"].text == model.key_id) public_key = key["n"].text;
  const std::string claims = model.claims.to_json();
  const bool is_unsigned = theft_ == Theft::alg_none;
  token_ = is_unsigned ? security::unsecured_token(model.key_id, claims)
                       : security::sign_hs256(*step.crypto, model.key_id, public_key, claims);
}

void Thief::on_result(core::Step& step, const interfaces::ThiefResult& result) {
  std::string answer = result.is_served ? "request served" : result.reason;
  std::erase(answer, '`');
  step.report_attack(describe_loot(result.theft), answer, result.is_served);
  step.count(kThiefServed, result.is_served ? 1 : 0);
  step.count(kThiefRefused, result.is_served ? 0 : 1);
  const std::string outcome =
      result.is_served ? "the thief is served" : "the thief fails: " + answer;
  if (std::exchange(outcome_, outcome) != outcome) step.log(outcome);
  if (result.is_served && result.theft != Theft::token && result.theft != Theft::refresh_token)
    violation_ = "No forged request is served: the thief's " +
                 std::string(describe_loot(result.theft)) + " was accepted";
}

}  // namespace oauth
