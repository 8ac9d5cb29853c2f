// The client's side of OAuth 2.0 for one account: the tokens that it has, and the request that gets
// it the next one. Its owner does the sending.
#pragma once
#include "mechanisms/core/step.h"
#include "mechanisms/security/oauth/messages.h"

namespace oauth {

struct Account {
  std::string client{};
  std::string user{};  // Empty: the client acts for itself, with its own credentials.
  std::string audience{};
};

class Login {
 public:
  explicit Login(Account account = {}) : account_(std::move(account)) {}

  // The same one until it is answered, so that the server does not take a retry for a theft.
  OAuthRequest next_request(core::Step& step);
  bool awaits(std::uint64_t request) const { return request_ == request; }
  // Returns whether another request should follow at once.
  bool on_reply(const OAuthReply& reply);

  bool has_usable_token(core::Time now) const { return now < usable_until_; }
  bool should_renew(core::Time now) const { return now >= renew_at_; }
  void discard_token() { renew_at_ = usable_until_ = core::Time::min(); }
  // What can be stolen from it: all but the PKCE verifier.
  Login stolen_copy() const;

  const Account& account() const { return account_; }
  const std::string& code() const { return code_; }
  const std::string& access_token() const { return access_token_; }
  const std::string& refresh_token() const { return refresh_token_; }
  const std::string& error() const { return error_; }  // Of the last reply.

 private:
  Account account_;
  std::string verifier_, code_, access_token_, refresh_token_, error_;
  std::optional<std::uint64_t> request_;
  // By this node's clock, which need not agree with the server's.
  core::Time asked_at_{}, renew_at_ = core::Time::min(), usable_until_ = core::Time::min();
};

}  // namespace oauth
