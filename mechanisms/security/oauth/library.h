// The client library of an authorization server (interfaces/identity.h). For users, it signs each one
// in and renews the tokens. For a proxy or a service, it checks tokens against its copy of the
// server's keys and revocations, which it fetches periodically, and when a token names a new key.
#pragma once
#include <set>

#include "mechanisms/interfaces/store/kv_operation.h"
#include "mechanisms/security/oauth/metrics.h"
#include "mechanisms/security/oauth/thief.h"

namespace oauth {

struct LibrarySettings {
  security::VerifierSettings verifier;
  core::Duration fetch_every = std::chrono::seconds(1);
  core::Duration attempt_timeout = std::chrono::milliseconds(500);
  FIELDS(LibrarySettings, verifier, fetch_every, attempt_timeout)
  static constexpr std::array kDeclared{
      core::as_period(core::Setting{
          "fetch_every", "100ms", "24h", "",
          "How often a node that checks tokens fetches the keys and the revocations."}),
      core::Setting{"attempt_timeout", "1ms", "1h", "",
                    "How long it waits for the authorization server.", "1500ms"}};
};

enum class LibraryTimer : std::uint8_t {
  oauth_timeout,  // Per OAuthRequest.
  fetch_keys,     // The next fetch is due, or the last one has timed out.
  own_token,
  thief,
};
constexpr auto names(LibraryTimer) {
  return std::array<std::string_view, 4>{"oauth_timeout", "fetch_keys", "own_token", "thief"};
}

class Library {
 public:
  using Messages =
      core::Types<interfaces::StartChecking, interfaces::CheckToken, interfaces::GetToken,
                  interfaces::DiscardToken, interfaces::ThiefResult, OAuthReply, KeySet>;
  using Requests =
      core::Types<OAuthRequest>;  // Those of real clients: see interfaces/native_request.h.
  using Timers = core::Types<LibraryTimer>;
  using Durable = core::NoDurableState;
  using Settings = LibrarySettings;
  using Step = core::Step;
  struct Insides {
    std::uint64_t accounts{};
    FIELDS(Insides, accounts)
  };
  struct Invariants {
    std::string after(std::span<const Library* const> all, std::size_t stepped) {
      return all[stepped] == nullptr ? "" : all[stepped]->thief_.violation();
    }
  };
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"steal token", "A thief makes requests with a user's access token."},
      core::AdminCommand{"steal refresh-token", "A thief also renews that token."},
      core::AdminCommand{"steal code", "A thief intercepts an authorization code."},
      core::AdminCommand{"steal alg-none", "A thief forges a token without a signature."},
      core::AdminCommand{"steal key-confusion", "A thief signs a token with the public key."},
      core::AdminCommand{"steal audience", "A thief uses a token for another application."},
      core::AdminCommand{"steal off", "The thief stops."}};
  static constexpr std::array kMetrics{&kInvalid, &kThiefServed, &kThiefRefused};

  Library(const core::Roster& roster, const Settings& settings, Durable);
  void start(Step&) {}
  void on_message(Step& step, core::NodeId, const interfaces::StartChecking& m);
  void on_message(Step& step, core::NodeId, const interfaces::CheckToken& m);
  void on_message(Step& step, core::NodeId from, const KeySet& m);
  void on_message(Step& step, core::NodeId, const interfaces::GetToken& m);
  void on_message(Step& step, core::NodeId, const interfaces::DiscardToken& m);
  void on_message(Step& step, core::NodeId from, const OAuthReply& m);
  void on_message(Step& step, core::NodeId, const interfaces::ThiefResult& m) {
    thief_.on_result(step, m);
  }
  void on_timer(Step& step, core::Timer<LibraryTimer> timer);
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view line);
  std::uint64_t on_operation(Step& step, const clients::KvOperation& operation);
  Insides insides() const { return {.accounts = users_.size()}; }
  core::RoleInfo role_info() const { return {"client", 0}; }

 private:
  static constexpr std::uint64_t kNodeItself = 0;  // In place of a user.
  struct User {
    Login login;
    bool is_asking = false;
    core::NodeId asked = core::kNobody;
    std::vector<std::uint64_t> waiting{};  // The IDs of GetToken.
  };

  // Getting tokens (library.cc).
  User& find_or_add_user(std::uint64_t number);
  void ask_server(Step& step, std::uint64_t number);
  void answer_waiting(Step& step, User& user, const std::string& error);
  void on_timeout(Step& step, std::uint64_t request);
  void renew_own_token(Step& step);
  void try_next_server(core::NodeId silent);
  std::string silence() const { return "`" + issuer_ + "` does not answer"; }

  // Checking them (checking.cc).
  security::Verifier::Verdict check(const Step& step, std::string_view authorization);
  void answer_check(Step& step, std::uint64_t id, const security::Verifier::Verdict& verdict) const;
  void fetch_keys(Step& step);
  void on_fetch_timer(Step& step);
  void finish_fetch(Step& step);

  core::NodeId self_;
  std::vector<core::NodeId> servers_;
  core::NodeId server_;  // The one that has last answered, or the next to try.
  std::string name_, group_, issuer_;
  Settings settings_;
  std::map<std::uint64_t, User> users_;
  std::map<std::uint64_t, std::uint64_t> asked_for_;  // By open request: its user.
  std::map<std::uint64_t, std::uint64_t>
      relayed_;  // By open request of a real client: its operation.
  Thief thief_;

  security::Verifier verifier_;
  bool is_checking_ = false;
  std::optional<std::uint64_t> fetch_;         // The open FetchKeys,
  core::NodeId fetches_from_ = core::kNobody;  // and where it went.
  bool is_server_silent_ = false;
  // Tokens with unknown keys. A fetch that began before a token came may be too old to have its key.
  std::vector<interfaces::CheckToken> awaiting_this_fetch_, awaiting_next_fetch_;
};

}  // namespace oauth
