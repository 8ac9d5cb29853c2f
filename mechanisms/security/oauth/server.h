// An authorization server for OAuth 2.0 (RFC 6749), following its current best practice (RFC 9700).
// A user signs in and gets a code, which the user's app redeems for an access token and a refresh
// token. A service gets an access token for its own credentials. Access tokens are JWTs, which
// proxies and services check by themselves (library.h), even while this server is down.
//
// Guarantees
//   1. Only the app that asked for a code can redeem it (PKCE, RFC 7636).
//   2. A code works once, and with `rotate_refresh` so does a refresh token. A second use means that
//      two parties have it, so all of that user's tokens are revoked. A retry is no second use.
//   3. A signing key stays published until its tokens have expired, unless it is withdrawn by hand.
//   4. A revocation stays published until the tokens that it covers have expired.
#pragma once
#include "mechanisms/core/picture.h"
#include "mechanisms/security/oauth/durable.h"
#include "mechanisms/security/oauth/messages.h"
#include "mechanisms/security/oauth/metrics.h"
#include "mechanisms/security/oauth/settings.h"

namespace oauth {

enum class ServerTimer : std::uint8_t { expire };
constexpr auto names(ServerTimer) { return std::array<std::string_view, 1>{"expire"}; }

// Of each list, only the first few.
struct Insides {
  std::uint64_t granted{}, refused{};
  std::vector<std::string> keys{};                // The newest first.
  std::map<std::string, std::uint64_t> grants{};  // By subject, of the latest sessions.
  std::vector<std::string> revoked{};
  FIELDS(Insides, granted, refused, keys, grants, revoked)
};
core::Picture picture(const Insides& shown);

class Server {
 public:
  using Messages = core::Types<OAuthRequest, FetchKeys>;
  using Timers = core::Types<ServerTimer>;
  using Durable = oauth::Durable;
  using Settings = oauth::Settings;
  using Insides = oauth::Insides;
  using Step = core::Step;
  // Guarantee 3. The thief (thief.h) judges the first.
  class Invariants {
   public:
    std::string after(std::span<const Server* const> servers, std::size_t stepped);

   private:
    std::map<std::uint64_t, core::Time> needed_until_;  // By key, after the previous step.
  };
  static constexpr std::array kAdminCommands{
      core::AdminCommand{
          "rotate", "Sign with a new key. The old one stays valid until its tokens have expired."},
      core::AdminCommand{
          "withdraw",
          "Withdraw all keys but the newest now, as after a leak. Their tokens become invalid."},
      core::AdminCommand{"revoke NAME",
                         "Revoke all tokens of a group, or of a user such as U1.1@users."}};
  static constexpr std::array kMetrics{&kIssued, &kReuses, &kSigningKeys};

  Server(const core::Roster& roster, const Settings& settings, Durable durable)
      : name_(roster.group), settings_(settings), disk_(std::move(durable)) {}
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const OAuthRequest& m);
  void on_message(Step& step, core::NodeId from, const FetchKeys& m);
  void on_timer(Step& step, core::Timer<ServerTimer>);
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view line);
  Insides insides() const;
  core::RoleInfo role_info() const { return {"issuer", 0}; }

 private:
  // A code or a refresh token that this server has issued, for a session that still exists.
  struct Grant {
    Session session;
    std::uint64_t number = 0;
  };

  // The endpoints (endpoints.cc).
  Json serve(Step& step, const OAuthRequest& request);
  Json authorize(Step& step, const OAuthRequest& request);
  Json redeem_code(Step& step, const OAuthRequest& request);
  Json redeem_refresh_token(Step& step, const OAuthRequest& request);
  Json redeem(Step& step, const OAuthRequest& request, Grant grant);
  Json grant_to_client(Step& step, const OAuthRequest& request);
  Json revoke_token(Step& step, const OAuthRequest& request);
  std::optional<Grant> find_grant(const Step& step, const std::string& text) const;
  void make_room_for_session(Step& step, const std::string& subject);

  // Keys and tokens (server.cc).
  const SigningKey& signing_key() const { return disk_.keys.rbegin()->second; }
  void add_key(Step& step);
  void withdraw_old_keys(Step& step);
  Json issue_access_token(Step& step, const Session& session);
  void revoke(Step& step, const std::string& name);
  security::IssuerState published_state() const;

  std::string name_;
  Settings settings_;
  Durable disk_;
  std::uint64_t leaked_below_ = 0;  // Keys with lower numbers were withdrawn by hand.
  core::Time keys_checked_at_{};
  std::uint64_t granted_ = 0, refused_ = 0;
};

}  // namespace oauth
