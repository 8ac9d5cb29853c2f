#include "mechanisms/security/oauth/server.h"

namespace oauth {
namespace {

using security::Algorithm;

constexpr core::Duration kExpireEvery = std::chrono::seconds(1);
constexpr core::Duration kRsaSigningTime =
    std::chrono::microseconds(700);  // `openssl speed rsa2048`
constexpr std::size_t kMaxKeys = 16, kMaxRevocations = 1000;

// Deletes the entries of a durable table that `is_over` selects.
template <class Deletion>
void delete_entries(core::Step& step, Durable& disk, const auto& table, const auto& is_over) {
  std::vector<Deletion> deletions;
  for (const auto& [key, entry] : table)
    if (is_over(entry)) deletions.push_back({key});
  for (const Deletion& deletion : deletions) disk.save(step, deletion);
}

}  // namespace

void Server::start(Step& step) {
  if (!disk_.keys.empty()) leaked_below_ = disk_.keys.begin()->first;  // Perhaps by a predecessor.
  on_settings(step, settings_);
  on_timer(step, {});
}

void Server::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  if (disk_.keys.empty() || signing_key().published.algorithm != settings.algorithm) add_key(step);
}

void Server::on_message(Step& step, core::NodeId from, const OAuthRequest& m) {
  const Json body = serve(step, m);
  ++(body["error"].text.empty() ? granted_ : refused_);
  step.send(from, OAuthReply{.id = m.id, .body = body.dump()});
}

void Server::on_message(Step& step, core::NodeId from, const FetchKeys& m) {
  step.send(from, KeySet{.id = m.id, .issuer = published_state()});
}

void Server::on_timer(Step& step, core::Timer<ServerTimer>) {
  withdraw_old_keys(step);
  delete_entries<EndSession>(step, disk_, disk_.sessions,
                             [&](const Session& session) { return session.expires <= step.now; });
  delete_entries<ForgetRevocation>(step, disk_, disk_.revocations, [&](const Revocation& entry) {
    return entry.needed_until <= step.now;
  });
  step.set_timer(ServerTimer::expire, kExpireEvery);
}

std::string Server::on_admin_command(Step& step, std::string_view line) {
  const std::vector<std::string> words = core::split_words(line);
  if (words.size() == 2 && words[0] == "revoke") {
    revoke(step, words[1]);
  } else if (words.size() == 1 && words[0] == "rotate") {
    if (disk_.keys.size() >= kMaxKeys)
      return "too many keys are in use. Wait until their tokens expire, or `withdraw` them";
    add_key(step);
    step.log("signs with the new key " + signing_key().published.id);
  } else if (words.size() == 1 && words[0] == "withdraw") {
    leaked_below_ = signing_key().number;
  } else {
    return "expected one of: rotate, withdraw, revoke NAME";
  }
  withdraw_old_keys(step);
  return "";
}

// --- Keys.

void Server::add_key(Step& step) {
  SigningKey key{.number = disk_.new_number(step), .secret = security::random_secret(*step.rng)};
  key.published = {.id = "k" + std::to_string(key.number),
                   .algorithm = settings_.algorithm,
                   .material = key.secret};
  if (settings_.algorithm == Algorithm::rs256)
    key.published.material =
        security::to_base64url(step.crypto->derive_rsa_key(key.secret).modulus);
  step.report_secret("signing key", key.secret);
  disk_.save(step, key);
}

void Server::withdraw_old_keys(Step& step) {
  keys_checked_at_ = step.now;
  delete_entries<WithdrawKey>(step, disk_, disk_.keys, [&](const SigningKey& key) {
    if (key.number == signing_key().number) return false;
    if (settings_.flaws.drop_old_key) return true;
    return key.needed_until <= step.now || key.number < leaked_below_;
  });
  step.gauge(kSigningKeys, static_cast<double>(disk_.keys.size()));
}

security::IssuerState Server::published_state() const {
  security::IssuerState state{.name = name_};
  for (const auto& [number, key] : disk_.keys) state.keys.push_back(key.published);
  for (const auto& [name, revocation] : disk_.revocations) state.revoked[name] = revocation.session;
  return state;
}

std::string Server::Invariants::after(std::span<const Server* const> servers, std::size_t stepped) {
  const auto before = std::exchange(needed_until_, {});
  const Server* const server = servers[stepped];
  if (server == nullptr) return "";
  for (const auto& [number, key] : server->disk_.keys) needed_until_[number] = key.needed_until;
  for (const auto& [number, until] : before)
    if (!needed_until_.contains(number) && number >= server->leaked_below_ &&
        until > server->keys_checked_at_)
      return "A key outlives its tokens: k" + std::to_string(number) +
             " was withdrawn while they were valid";
  return "";
}

// --- Tokens.

Json Server::issue_access_token(Step& step, const Session& session) {
  const std::string group = security::group_of(session.subject);
  security::Claims claims{.issuer = name_,
                          .subject = session.subject,
                          .audiences = {session.audience},
                          .not_before = step.now,
                          .expires = step.now + settings_.token_lifetime,
                          .session = session.number};
  for (const std::string& word : core::split_words(settings_.roles))
    if (word.starts_with(group + ":")) claims.roles.push_back(word.substr(group.size() + 1));
  claims.roles.push_back(group);

  SigningKey key = signing_key();
  if (key.needed_until < claims.expires) {
    key.needed_until = claims.expires + kExpireEvery;  // The next tokens need no write.
    disk_.save(step, key);
  }
  const core::Crypto& crypto = *step.crypto;
  const bool uses_rsa = key.published.algorithm == Algorithm::rs256;
  const std::string token =
      uses_rsa ? security::sign_rs256(crypto, key.published.id, crypto.derive_rsa_key(key.secret),
                                      claims.to_json())
               : security::sign_hs256(crypto, key.published.id, key.secret, claims.to_json());
  if (uses_rsa) step.compute(kRsaSigningTime);
  step.report_secret("access token", token);
  step.count(kIssued);
  const std::string seconds = std::to_string(settings_.token_lifetime / std::chrono::seconds(1));
  return Json()
      .add("access_token", token)
      .add("token_type", "Bearer")
      .add("expires_in", Json::literal(seconds));
}

void Server::revoke(Step& step, const std::string& name) {
  // To forget a revocation would bring its tokens back, unless their keys go with it.
  if (disk_.revocations.size() >= kMaxRevocations) {
    add_key(step);
    leaked_below_ = signing_key().number;
    withdraw_old_keys(step);
    delete_entries<ForgetRevocation>(step, disk_, disk_.revocations,
                                     [](const Revocation&) { return true; });
  }
  core::Time last_expiry = step.now;
  for (const auto& [number, key] : disk_.keys)
    last_expiry = std::max(last_expiry, key.needed_until);
  disk_.save(step, Revocation{.name = name,
                              .session = disk_.new_number(step),
                              .needed_until = last_expiry + security::kMaxLeeway});
  step.log("revokes the tokens of " + name);
}

}  // namespace oauth
