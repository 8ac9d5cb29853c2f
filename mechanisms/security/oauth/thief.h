// An attacker who has got at one user's tokens (interfaces::Theft), and keeps making requests.
//
// A stolen token is genuine, and works until it expires or is revoked. Every other theft needs a bug
// in a server, or a path on which nothing checks tokens, so its success breaks an invariant.
#pragma once
#include "mechanisms/interfaces/identity.h"
#include "mechanisms/security/oauth/login.h"

namespace oauth {

class Thief {
 public:
  static constexpr core::Duration kPace = std::chrono::milliseconds(100);

  explicit Thief(core::NodeId self) : self_(self) {}

  void plan(interfaces::Theft theft);
  bool is_active() const { return theft_ != interfaces::Theft::off; }
  // A user has just used its token. The first one after plan() is the victim.
  void watch(core::Step& step, const Login& user);
  void attempt(core::Step& step, core::NodeId server);  // Once in each kPace.
  void on_reply(core::Step& step, const OAuthReply& reply);
  void on_result(core::Step& step, const interfaces::ThiefResult& result);
  const std::string& violation() const { return violation_; }

 private:
  bool needs_grant(core::Time now) const;
  void forge(core::Step& step, const Json& public_keys);

  core::NodeId self_;
  interfaces::Theft theft_{};
  std::optional<Login> login_;  // Empty until there is a victim.
  std::optional<std::uint64_t> keys_request_;
  std::string token_;    // What it sends.
  std::string outcome_;  // As last logged.
  std::string violation_;
};

}  // namespace oauth
