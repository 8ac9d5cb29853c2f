#include "mechanisms/security/oauth/library.h"

#include <algorithm>

#include "mechanisms/interfaces/native_request.h"

namespace oauth {
namespace {

constexpr std::size_t kMaxUsers = 10'000;
constexpr core::Duration kCheckOwnTokenEvery = std::chrono::milliseconds(250);
constexpr core::Duration kRelayTimeout = std::chrono::seconds(10);

}  // namespace

Library::Library(const core::Roster& roster, const Settings& settings, Durable)
    : self_(roster.self),
      servers_(roster.servers()),
      server_(servers_.front()),
      name_(roster.names.display_name(roster.self)),
      group_(roster.group),
      issuer_(roster.upstream.front().group),
      settings_(settings),
      thief_(self_) {
  verifier_.configure(settings.verifier);
}

void Library::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  verifier_.configure(settings.verifier);
  if (is_checking_ && !fetch_) fetch_keys(step);
}

void Library::on_timer(Step& step, core::Timer<LibraryTimer> timer) {
  switch (timer.kind) {
    case LibraryTimer::oauth_timeout:
      return on_timeout(step, timer.key);
    case LibraryTimer::fetch_keys:
      return on_fetch_timer(step);
    case LibraryTimer::own_token:
      return renew_own_token(step);
    case LibraryTimer::thief:
      thief_.attempt(step, server_);
      if (thief_.is_active()) step.set_timer(LibraryTimer::thief, Thief::kPace);
  }
}

std::string Library::on_admin_command(Step& step, std::string_view line) {
  const std::vector<std::string> words = core::split_words(line);
  interfaces::Theft theft{};
  if (words.size() != 2 || !core::parse(words[1], theft))
    return "expected `steal` and one of: token, refresh-token, code, alg-none, key-confusion, "
           "audience, off";
  if (is_checking_) return "no user signs in here. Steal from a node of users";
  thief_.plan(theft);
  step.set_timer(LibraryTimer::thief, Thief::kPace);
  return "";
}

// A user who has been forgotten signs in again.
Library::User& Library::find_or_add_user(std::uint64_t number) {
  if (users_.size() >= kMaxUsers && !users_.contains(number))
    std::erase_if(users_, [](const auto& entry) { return !entry.second.is_asking; });
  const auto [entry, is_new] = users_.try_emplace(number, User{Login()});
  User& user = entry->second;
  const std::string& audience = settings_.verifier.audience;
  if (is_new || (!user.is_asking && user.login.account().audience != audience)) {
    const std::string name = name_ + "." + std::to_string(number) + "@" + group_;
    user.login =
        Login({.client = group_, .user = number == kNodeItself ? "" : name, .audience = audience});
  }
  return user;
}

void Library::on_message(Step& step, core::NodeId, const interfaces::GetToken& m) {
  User& user = find_or_add_user(m.user);
  user.waiting.push_back(m.id);
  if (user.login.has_usable_token(step.now)) answer_waiting(step, user, "");
  if (user.login.should_renew(step.now)) ask_server(step, m.user);
}

void Library::on_message(Step&, core::NodeId, const interfaces::DiscardToken& m) {
  find_or_add_user(m.user).login.discard_token();
}

// It checks the token as its callees will, and so notices a revocation or a withdrawn key.
void Library::renew_own_token(Step& step) {
  const Login& login = find_or_add_user(kNodeItself).login;
  const auto verdict = verifier_.check(*step.crypto, login.access_token(), step.now);
  if (verdict.is_key_unknown && !fetch_) fetch_keys(step);
  if (login.should_renew(step.now) || !verdict.error.empty()) ask_server(step, kNodeItself);
  step.set_timer(LibraryTimer::own_token, kCheckOwnTokenEvery);
}

// One request at a time: two with the same refresh token would look like a theft.
void Library::ask_server(Step& step, std::uint64_t number) {
  User& user = users_.at(number);
  if (std::exchange(user.is_asking, true)) return;
  const OAuthRequest request = user.login.next_request(step);
  asked_for_[request.id] = number;
  user.asked = server_;
  step.send(server_, request);
  step.set_timer(LibraryTimer::oauth_timeout, request.id, settings_.attempt_timeout);
}

// Unless it has moved on already, because of another request.
void Library::try_next_server(core::NodeId silent) {
  if (silent != server_) return;
  const auto next = std::ranges::upper_bound(servers_, silent);
  server_ = next == servers_.end() ? servers_.front() : *next;
}

void Library::on_message(Step& step, core::NodeId from, const OAuthReply& m) {
  server_ = from;
  step.cancel_timer(LibraryTimer::oauth_timeout, m.id);
  if (const auto relayed = relayed_.extract(m.id))
    return step.complete({.id = relayed.mapped(), .outcome = core::Outcome::ok, .value = m.body});
  const auto asked = asked_for_.extract(m.id);
  if (!asked) return thief_.on_reply(step, m);
  User& user = users_.at(asked.mapped());
  user.is_asking = false;
  if (user.login.on_reply(m)) return ask_server(step, asked.mapped());
  answer_waiting(step, user, user.login.error());
  if (asked.mapped() == kNodeItself && user.login.error().empty())
    step.send(self_, interfaces::OwnToken{.authorization =
                                              std::string(kBearer) + user.login.access_token()});
}

void Library::on_timeout(Step& step, std::uint64_t request) {
  if (const auto relayed = relayed_.extract(request)) {
    try_next_server(server_);
    return step.complete(
        {.id = relayed.mapped(), .outcome = core::Outcome::unknown, .reason = silence()});
  }
  const auto asked = asked_for_.extract(request);
  if (!asked) return;
  User& user = users_.at(asked.mapped());
  user.is_asking = false;
  try_next_server(user.asked);
  answer_waiting(step, user, silence());
}

void Library::answer_waiting(Step& step, User& user, const std::string& error) {
  interfaces::UserToken answer{.error = error};
  if (error.empty()) {
    answer.authorization = std::string(kBearer) + user.login.access_token();
    thief_.watch(step, user.login);
  }
  for (const std::uint64_t id : user.waiting) {
    answer.id = id;
    step.send(self_, answer);
  }
  user.waiting.clear();
}

std::uint64_t Library::on_operation(Step& step, const clients::KvOperation& operation) {
  auto request = interfaces::unwrap_request<OAuthRequest>(operation);
  if (!request) return 0;
  const std::uint64_t id = static_cast<std::uint64_t>(self_) << 40 | step.numbers->take();
  step.invoke({.id = id,
               .process = id,
               .function = core::Function::call,
               .key = issuer_,
               .value = core::text(request->endpoint),
               .expected = ""});
  request->id = step.rng->next();
  relayed_[request->id] = id;
  step.send(server_, *request);
  step.set_timer(LibraryTimer::oauth_timeout, request->id, kRelayTimeout);
  return id;
}

}  // namespace oauth
